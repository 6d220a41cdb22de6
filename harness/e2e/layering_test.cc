// The house's arrows (CONTRIBUTING.md): greps every include of our own files, and the places at
// which outside libraries may enter.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "checkers/testing/testing_paths.h"
#include "nemesis/nemesis.h"
#include "targets/api/target.h"

namespace {

namespace fs = std::filesystem;

struct Rule {
  std::string room;                  // prefix of the file's path
  std::vector<std::string> may_use;  // prefixes of what it may include, besides itself
};

// Adds all that concerns histories, but no checker.
std::vector<std::string> above_histories(std::vector<std::string> prefixes) {
  for (const char* folder : {"base", "history", "claims", "timeline", "formats"})
    prefixes.push_back(std::string("checkers/") + folder + "/");
  return prefixes;
}

// The first rule whose room is a prefix decides: the most specific stand first.
const std::vector<Rule>& rules() {
  static const std::vector<Rule> rules = {
      {"checkers/base/", {}},
      {"checkers/history/", {"checkers/base/"}},
      {"checkers/claims/", {"checkers/base/", "checkers/history/"}},
      {"checkers/timeline/", {"checkers/base/", "checkers/history/", "checkers/claims/"}},
      {"checkers/formats/", {"checkers/base/", "checkers/history/", "checkers/claims/"}},
      {"checkers/", {"checkers/"}},
      {"workloads/gen/", above_histories({})},
      {"workloads/", {"workloads/", "checkers/"}},
      {"targets/api/", above_histories({})},
      {"targets/encoding/", {}},
      {"targets/digest/", {"checkers/base/error.h", "checkers/base/formatting.h"}},
      {"targets/asio/", {"targets/api/loop.h"}},
      {"targets/stores/raft/core/", {}},
      {"targets/stores/kv/service/", {}},
      {"targets/stores/raft/storage/", {"targets/stores/raft/core/", "targets/stores/kv/service/"}},
      {"targets/stores/raft/disk/", {"targets/stores/raft/storage/"}},
      {"targets/stores/raft/replica/",
       {"targets/stores/raft/core/", "targets/stores/raft/storage/", "targets/stores/kv/service/"}},
      {"targets/stores/raft/sim/",
       {"targets/stores/raft/core/", "targets/stores/raft/storage/", "targets/stores/raft/replica/",
        "targets/stores/kv/service/"}},
      {"targets/stores/kv/http/",
       {"targets/encoding/", "targets/stores/kv/service/", "targets/asio/", "checkers/base/"}},
      {"targets/stores/raft/",
       {"targets/stores/kv/", "targets/asio/", "targets/api/skewed_clock.h", "checkers/base/"}},
      {"targets/stores/naive/server/",
       {"targets/stores/naive/", "targets/stores/raft/server/", "targets/stores/raft/disk/", "targets/stores/raft/core/types.h",
        "targets/stores/kv/", "targets/asio/", "targets/api/skewed_clock.h", "checkers/base/"}},
      {"targets/stores/naive/",
       {"targets/stores/kv/service/", "targets/stores/kv/http/error_table.h",
        "targets/stores/raft/core/types.h"}},
      {"targets/agent/",
       {"targets/encoding/", "checkers/base/error.h", "checkers/base/time.h", "checkers/base/rng.h",
        "checkers/claims/disk_loss.h", "checkers/history/code_events.h",
        "checkers/claims/damage.h", "targets/api/file_view.h", "targets/api/link_delay.h", "targets/api/link_fault.h", "targets/api/log_pattern.h",
        "targets/api/skewed_clock.h"}},
      {"targets/backends/sim/", above_histories({"targets/api/", "targets/backends/cluster/", "targets/stores/"})},
      {"targets/backends/", above_histories({"targets/encoding/", "targets/digest/", "targets/api/", "targets/agent/", "targets/asio/"})},
      {"targets/adapters/", above_histories({"targets/encoding/", "targets/api/", "targets/asio/", "targets/stores/kv/", "targets/agent/process/child.h",
        "targets/agent/process/account.h", "targets/agent/process/image_roots.h", "targets/agent/fd.h",
        "targets/agent/process/send_signal.h", "targets/agent/process/proc_fs.h", "targets/agent/files.h", "targets/digest/"})},
      {"targets/registry.cc", above_histories({"targets/api/", "targets/adapters/"})},
      {"nemesis/", above_histories({"targets/api/", "workloads/gen/"})},
      {"results/files/", {"checkers/"}},
      {"results/measure/", {"results/files/", "results/assessment/assess.h", "results/report/document.h", "results/report/markup.h", "checkers/"}},
      {"results/assessment/",
       {"results/files/", "results/measure/requirement.h", "results/report/failure_story.h", "results/report/markup.h", "checkers/"}},
      {"results/stored/", {"results/files/", "results/measure/", "results/assessment/", "results/spec/", "checkers/"}},
      {"results/", {"results/", "checkers/"}},
      {"harness/", {"harness/", "nemesis/", "workloads/", "targets/", "results/", "checkers/"}},
  };
  return rules;
}

// Where an outside library may be included.
const std::vector<Rule>& libraries() {
  static const std::vector<Rule> libraries = {
      {"nlohmann/",
       {"checkers/base/json_", "results/",
        "targets/agent/", "targets/backends/process/", "targets/backends/cluster/sdk_output.cc",
        "targets/stores/kv/http/", "targets/adapters/exec/"}},
      {"boost/process/", {"targets/backends/process/child_carrier", "targets/asio/"}},
      {"boost/asio",
       {"harness/run/real_loop", "targets/backends/process/", "targets/stores/kv/http/",
        "targets/stores/raft/server/", "targets/stores/naive/server/", "targets/asio/",
        "targets/adapters/exec/", "targets/adapters/kv/",
        "targets/adapters/redis/redis_connection"}},
      {"fuse", {"targets/agent/disk/file_system.cc"}},
      {"gelf.h", {"targets/agent/code/program_code.cc", "targets/agent/code/debug_file.cc"}},
      {"capstone/", {"targets/agent/trace/lock_sites.cc"}},
      {"sys/ptrace.h", {"targets/agent/trace/", "targets/testing/testing_prerequisites.h"}},
      {"libssh2", {"targets/backends/process/ssh/ssh_shell.cc"}},
      {"zlib.h", {"checkers/formats/compressed.cc", "targets/agent/pack.cc"}},
      {"zstd.h", {"checkers/formats/compressed.cc"}},
      {"hiredis/", {"targets/adapters/redis/redis_connection"}},
      {"grpc/", {"targets/adapters/kv/grpc_call.cc"}},
      {"google/protobuf/", {"targets/adapters/kv/etcd_messages.cc"}},
      {"boost/beast", {"targets/stores/kv/http/", "targets/stores/raft/server/", "targets/asio/", "targets/encoding/"}},
      {"fmt/", {"checkers/base/formatting."}},
      {"CLI/", {"harness/cli/", "targets/stores/raft/server/command_line.cc"}},
  };
  return libraries;
}

bool starts_with_any(const std::string& path, const std::vector<std::string>& prefixes) {
  return std::any_of(prefixes.begin(), prefixes.end(),
                     [&](const auto& p) { return path.starts_with(p); });
}

struct Include {
  std::string file;
  std::string target;
};

// Relative to the root of the repository.
std::vector<std::string> source_files() {
  std::vector<std::string> files;
  const fs::path root = assay::source_dir();
  for (const char* folder : {"checkers", "workloads", "targets", "nemesis", "results", "harness"})
    for (const auto& entry : fs::recursive_directory_iterator(root / folder))
      if (entry.path().extension() == ".h" || entry.path().extension() == ".cc")
        files.push_back(fs::relative(entry.path(), root));
  return files;
}

std::vector<Include> includes_of_the_house() {
  std::vector<Include> includes;
  const std::regex pattern("^\\s*#\\s*include\\s*[<\"]([^>\"]+)[>\"]");
  for (const std::string& path : source_files()) {
    std::ifstream file(fs::path(assay::source_dir()) / path);
    std::smatch match;
    for (std::string line; std::getline(file, line);)
      if (std::regex_search(line, match, pattern, std::regex_constants::match_continuous))
        includes.push_back({path, match[1]});
  }
  return includes;
}

bool is_test(const std::string& file) {
  return std::regex_search(file,
                           std::regex("(_(test|bench|fuzz)\\.cc|/(test|testing)_[a-z_]*\\.(h|cc)|/testing/\\w+\\.(h|cc)|/rehearsal/main\\.cc)$"));
}

TEST(Layering, EveryIncludeFollowsAnArrow) {
  const auto includes = includes_of_the_house();
  ASSERT_GT(includes.size(), 100u);
  for (const Include& include : includes) {
    const bool ours = starts_with_any(include.target, {"checkers/", "workloads/", "targets/",
                                                       "nemesis/", "results/", "harness/"});
    if (!ours || is_test(include.file)) continue;
    const auto rule = std::find_if(rules().begin(), rules().end(),
                                   [&](const Rule& r) { return include.file.starts_with(r.room); });
    ASSERT_NE(rule, rules().end()) << include.file;
    const bool allowed =
        include.target.starts_with(rule->room) || starts_with_any(include.target, rule->may_use);
    EXPECT_TRUE(allowed) << include.file << " may not include " << include.target;
  }
}

// The linker would silently give both types the inline functions of one, such as its destructor.
TEST(Layering, NoTwoFilesDefineTheSameType) {
  const std::regex opens(R"(namespace ?([\w:]*) \{)");
  const std::regex defines(R"((?:class|struct|enum class|enum) (\w+) (?:final|:(?! \w+;)|\{).*)");
  std::map<std::string, std::string> defined_in;
  for (const std::string& path : source_files()) {
    std::ifstream file(fs::path(assay::source_dir()) / path);
    std::vector<std::string> scopes{""};
    std::smatch match;
    for (std::string line; std::getline(file, line);) {
      if (std::regex_match(line, match, opens)) {
        const std::string name = match.length(1) > 0 ? match.str(1) : path;
        scopes.push_back((name.starts_with("assay") ? "" : scopes.back()) + name + "::");
      }
      if (line.starts_with("}  // namespace") && scopes.size() > 1) scopes.pop_back();
      if (!std::regex_match(line, match, defines)) continue;
      const auto first = defined_in.emplace(scopes.back() + match.str(1), path).first;
      EXPECT_EQ(first->second, path) << first->first;
    }
  }
  EXPECT_EQ(defined_in["assay::Attempt"], "checkers/events/attempts.h");
}

TEST(Layering, OutsideLibrariesEnterInTheirPlaces) {
  for (const Include& include : includes_of_the_house()) {
    for (const Rule& library : libraries()) {
      if (!include.target.starts_with(library.room)) continue;
      EXPECT_TRUE(starts_with_any(include.file, library.may_use) || is_test(include.file))
          << include.file << " may not include " << include.target;
    }
  }
}

TEST(Layering, OnlyTheCommandLineUsesCertify) {
  const std::string certify = "harness/suite/certify/";
  for (const Include& include : includes_of_the_house())
    EXPECT_TRUE(!include.target.starts_with(certify) || starts_with_any(include.file, {certify, "harness/cli/"}) || is_test(include.file))
        << include.file << " includes " << include.target << ": what suites share belongs in harness/suite/";
}

TEST(Layering, TheStoresDoNotKnowThePlantedBugs) {
  const std::string planted = "targets/stores/raft/planted/";
  for (const Include& include : includes_of_the_house())
    if (include.file.starts_with("targets/stores/") && !include.file.starts_with(planted)) {
      EXPECT_FALSE(include.target.starts_with(planted)) << include.file;
    }
}

TEST(Layering, ThePureRoomsUseTheStandardLibraryAlone) {
  for (const Include& include : includes_of_the_house()) {
    if (!starts_with_any(include.file,
                         {"targets/stores/raft/core/", "targets/stores/kv/service/", "targets/stores/raft/replica/",
                          "targets/stores/raft/storage/", "targets/stores/raft/sim/"}))
      continue;
    if (is_test(include.file)) continue;
    const bool standard =
        include.target.find('/') == std::string::npos && !include.target.ends_with(".h");
    const bool ours = include.target.starts_with("targets/");
    const bool cpu = include.target == "nmmintrin.h";  // CRC32C
    EXPECT_TRUE(standard || ours || cpu) << include.file << " includes " << include.target;
  }
}

// Methods named kill are declared void, and are called on an object or with a node. A pidfd and
// raise() can reach only one process.
bool sends_a_signal(const std::string& line) {
  static const std::regex call(R"((^|[^\w.>:])(::)?(kill|killpg|sigqueue)\((?!node,)|SYS_kill)");
  if (line.find("kill") == line.npos && line.find("sigqueue") == line.npos) return false;
  static const std::regex no_call(R"("[^"]*"|//.*|void kill)");
  return std::regex_search(std::regex_replace(line, no_call, ""), call);
}

TEST(Layering, OneFunctionSendsAllSignals) {
  EXPECT_TRUE(sends_a_signal("if (late) kill(-pid, number);"));
  EXPECT_TRUE(sends_a_signal("void kill() { ::kill(pid_, SIGKILL); }"));
  EXPECT_FALSE(sends_a_signal("void Link::kill() { carrier_->kill(); }  // not kill(2)"));
  std::set<std::string> senders;
  for (const std::string& path : source_files()) {
    std::ifstream file(fs::path(assay::source_dir()) / path);
    for (std::string line; std::getline(file, line);)
      if (sends_a_signal(line)) senders.insert(path);
  }
  EXPECT_EQ(senders, std::set<std::string>{"targets/agent/process/send_signal.h"});
}

// Debian 12's clang, which builds the fuzzers, cannot compile libstdc++'s views.
TEST(Layering, NoFileUsesAStandardView) {
  for (const std::string& path : source_files()) {
    std::ifstream file(fs::path(assay::source_dir()) / path);
    for (std::string line; std::getline(file, line);)
      EXPECT_EQ(line.find("views:" ":"), std::string::npos) << path << ": " << line;
  }
}

// The faults that a line of code names: in a literal ("kill", "start-kill", "kill.tree",
// "kill:all", "pause,kill"), through a constant, or through the registry's header.
std::set<std::string> fault_names_in(const std::string& line) {
  std::set<std::string> found;
  std::string code = line;
  for (size_t at = line.find("//"); at != line.npos && code == line; at = line.find("//", at + 2))
    if (std::count(line.begin(), line.begin() + at, '"') % 2 == 0) code.resize(at);
  for (const char* name : {"kMembershipFault", "kUpgradeFault", "kCorruptionFault", "kCorruptionFiles",
                           "kDiskDelayFault", "kMessagesFault", "kPacketFaults", "kProxyFaults",
                           "nemesis/registry.h"})
    if (code.find(name) != code.npos) found.insert(name);
  for (size_t open = code.find('"'); open != code.npos; open = code.find('"', open + 1)) {
    const size_t close = code.find_first_of("\" ", open + 1);
    if (close == code.npos || code[close] != '"') continue;
    if (code[close - 1] == '\\') continue;  // quoted within a message
    std::istringstream items(code.substr(open + 1, close - open - 1));
    for (std::string item; std::getline(items, item, ',');) {
      if (item.starts_with("start-") || item.starts_with("stop-")) item.erase(0, item.find('-') + 1);
      item = item.substr(0, item.find_first_of(".:"));
      if (assay::find_nemesis(item) != nullptr) found.insert(item);
    }
  }
  return found;
}

TEST(Layering, TheSearchForFaultNamesFindsThemInCodeOnly) {
  using Names = std::set<std::string>;
  EXPECT_EQ(fault_names_in(R"(if (kind == "kill" || f == "stop-pause"))"), (Names{"kill", "pause"}));
  EXPECT_EQ(fault_names_in(R"(use("http://a", "loss,clock:one", "disk-error.call");)"),
            (Names{"clock", "disk-error", "loss"}));
  EXPECT_EQ(fault_names_in("return kind == kUpgradeFault;"), Names{"kUpgradeFault"});
  EXPECT_EQ(fault_names_in(R"(say("kill the store");  // as "pause" does)"), Names{});
}

// File -> words in it that are spelled like a fault, but are not compared with one.
std::map<std::string, std::set<std::string>> words_that_name_no_fault() {
  const std::set<std::string> effects = {"partition",  "pause",      "power-loss", "delay",
                                         "messages",   "clock",      "disk-error", "disk-full",
                                         "disk-delay", "corruption", "membership", "upgrade", "restart"};
  auto all_effects = effects;
  all_effects.insert("thread-stall");  // no custom fault can have it
  return {
      // Declarations for nemesis/, the agent and the backends, and those of installed headers.
      {"checkers/history/vocabulary.h",
       {"kMembershipFault", "kUpgradeFault", "kCorruptionFault", "kCorruptionFiles",
        "kDiskDelayFault", "membership", "upgrade", "corruption", "disk-delay"}},
      {"targets/api/link_fault.h",
       {"kPacketFaults", "kProxyFaults", "loss", "rate", "reset", "disconnect", "stall"}},
      {"targets/api/message_rule.h", {"kMessagesFault", "messages"}},
      // The names of effects.
      {"checkers/history/fault_effect.cc", all_effects},
      {"targets/adapters/exec/description_schema.cc", effects},
      // The words of scripts, with the fault that each starts or stops.
      {"workloads/gen/script_step.cc", {"partition", "kill", "pause", "delay", "messages"}},
      // A model divides a history into partitions.
      {"checkers/program/model_check.cc", {"partition"}},
      {"checkers/program/workload_program.cc", {"partition"}},
      // The names of hatchings.
      {"results/report/svg.cc",
       {"partition", "pause", "kill", "delay", "starve", "clock", "loss", "reset"}},
      // A class of error.
      {"checkers/cluster/requests.cc", {"reset"}},
      // The name of a checker of Jepsen's.
      {"checkers/formats/jepsen_run.cc", {"clock"}},
      // A figure, the rate of the load, and a host's pause.
      {"results/measure/figures.cc", {"restart"}},
      {"results/measure/compared_target.cc", {"rate"}},
      {"results/report/run_facts.cc", {"rate"}},
      {"results/report/text.cc", {"rate"}},
      {"harness/run/live_cluster.cc", {"stall"}},
      {"checkers/cluster/harness_failure.cc", {"stall"}},
      // What a queue holds.
      {"checkers/messaging/queue.cc", {"messages"}},
      // A finding in a log.
      {"checkers/history/finding_kinds.h", {"corruption"}},
      {"checkers/cluster/node_exits.cc", {"corruption", "restart"}},  // and a noun that is counted
      {"targets/adapters/bundled_target.cc", {"corruption"}},
      {"targets/adapters/etcd/etcd.cc", {"corruption"}},
      // The class of a client's error.
      {"targets/adapters/kv/kv_client.cc", {"reset"}},
      {"targets/adapters/redis/redis_client.cc", {"reset"}},
      {"targets/adapters/redis/redis_connection.cc", {"reset"}},
      {"targets/api/guarded_transactions.cc", {"reset"}},
      // Words for the reader.
      {"results/report/certificate_rows.cc", {"partition", "pause", "kill"}},
      {"harness/cli/glossary.cc", {"crash-point"}},
      // The option --rate.
      {"harness/cli/cli.cc", {"rate"}},
      {"harness/suite/planning/case_fitter.cc", {"rate"}},
      {"harness/compare/finished_runs.cc", {"rate"}},
      {"harness/compare/plan_comparison.cc", {"rate"}},
      {"results/measure/performance.cc", {"rate"}},
      {"harness/suite/recording/request_json.cc", {"rate"}},
      {"results/report/comparison_page.cc", {"rate"}},
      // The observer's lines of these names.
      {"results/stored/history_schema.cc", {"clock", "stall"}},
      // A stall of the driver's host.
      {"checkers/history/vocabulary.cc", {"stall"}},
      {"harness/testing/oracle/flawed_store.cc", {"stall"}},
      {"harness/run/host_monitor.cc", {"stall"}},
      {"results/report/run_strip.cc", {"stall"}},
      {"checkers/history/op.h", {"clock"}},                     // an observer's line
      {"harness/doctor.cc", {"clock"}},                         // a prerequisite
      {"harness/plan/notes.cc", {"membership"}},                // a topic in a sentence
      {"checkers/cluster/minority_silence.cc", {"partition"}},  // a noun that is counted
      {"checkers/program/step_source.cc", {"reset"}},           // a member of a request
      {"targets/api/session_end.h", {"reset"}},                 // a class of errors
      // Members of a description.
      {"targets/adapters/exec/described_groups.cc", {"membership"}},
      {"targets/adapters/exec/description.cc", {"membership"}},
      {"targets/adapters/exec/description_reader.cc", {"membership"}},
      {"targets/adapters/exec/read_faults.cc", {"membership"}},
      {"targets/adapters/exec/read_deployment.cc", {"delay"}},
      {"harness/plan/capabilities.cc", {"membership", "clock"}},
      {"harness/plan/upgrade.cc", {"membership"}},
      {"checkers/history/stalls.h", {"stall"}},  // of a thread
      {"results/report/witness_context.h", {"stall"}},
      {"workloads/lock.cc", {"pause"}},                 // an option of the workload
      {"harness/plan/faults.cc", {"delay"}},            // an action on a message
      {"results/files/trigger.cc", {"kill"}},  // what files call the effect of a crash
  };
}

// Whether a line of code compares with the name of a target, or with the beginning of such names.
bool compares_a_target_name(const std::string& line) {
  for (size_t open = line.find('"'); open != line.npos; open = line.find('"', open + 1)) {
    const size_t close = line.find('"', open + 1);
    if (close == line.npos) break;
    const std::string_view before(line.data(), open), after(line.data() + close + 1);
    const bool compared = before.ends_with("== ") || before.ends_with("!= ") || before.ends_with("starts_with(") ||
                          after.starts_with(" ==") || after.starts_with(" !=");
    const std::string text = line.substr(open + 1, close - open - 1);
    for (const assay::TargetInfo& target : assay::all_targets())
      if (compared && (target.name == text || (text.ends_with('-') && target.name.starts_with(text)))) return true;
    open = close;
  }
  return false;
}

TEST(Layering, OnlyTheTargetsCompareTheirNames) {
  EXPECT_TRUE(compares_a_target_name(R"(if (kind == "x" && name != "raft"))"));
  EXPECT_TRUE(compares_a_target_name(R"(return target.starts_with("naive-");)"));
  EXPECT_FALSE(compares_a_target_name(R"(std::string target = "raft";)"));
  for (const std::string& path : source_files()) {
    if (path.starts_with("targets/") || is_test(path)) continue;
    std::ifstream file(fs::path(assay::source_dir()) / path);
    for (std::string line; std::getline(file, line);)
      EXPECT_FALSE(compares_a_target_name(line)) << path << " must ask for a trait instead: " << line;
  }
}

TEST(Layering, OnlyTheirOwnersNameFaults) {
  const std::vector<std::string> owners = {
      "nemesis/", "targets/agent/", "targets/backends/",
      // The frozen tables for released histories and certificates.
      "checkers/claims/fault_traits.cc"};
  auto exempt = words_that_name_no_fault();
  auto unused = exempt;
  for (const std::string& path : source_files()) {
    if (starts_with_any(path, owners) || is_test(path)) continue;
    std::ifstream file(fs::path(assay::source_dir()) / path);
    int number = 0;
    for (std::string line; ++number, std::getline(file, line);) {
      for (const std::string& name : fault_names_in(line)) {
        EXPECT_TRUE(exempt[path].contains(name))
            << path << ":" << number << " names the fault " << name << ": ask for its traits instead";
        unused[path].erase(name);
      }
    }
  }
  for (const auto& [path, names] : unused)
    for (const std::string& name : names) ADD_FAILURE() << path << " no longer needs its exemption for " << name;
}

}  // namespace
