// The house's arrows (CONTRIBUTING.md): greps every include of our own files, and the places at
// which outside libraries may enter.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>
#include <string>
#include <vector>

namespace {

namespace fs = std::filesystem;

struct Rule {
  std::string room;                  // prefix of the file's path
  std::vector<std::string> may_use;  // prefixes of what it may include, besides itself
};

// The first rule whose room is a prefix decides: the most specific stand first.
const std::vector<Rule>& rules() {
  static const std::vector<Rule> rules = {
      {"checkers/history/", {}},
      {"checkers/", {"checkers/"}},
      {"workloads/gen/", {"checkers/history/"}},
      {"workloads/", {"workloads/", "checkers/"}},
      {"targets/api/", {"checkers/history/"}},
      {"targets/encoding/", {}},
      {"targets/asio/", {"targets/api/loop.h"}},
      {"targets/stores/raft/core/", {"targets/stores/raft/planted/bug.h"}},
      {"targets/stores/kv/service/", {"targets/stores/raft/planted/bug.h"}},
      {"targets/stores/raft/storage/",
       {"targets/stores/raft/core/", "targets/stores/kv/service/",
        "targets/stores/raft/planted/bug.h"}},
      {"targets/stores/raft/replica/",
       {"targets/stores/raft/core/", "targets/stores/raft/storage/", "targets/stores/kv/service/",
        "targets/stores/raft/planted/bug.h"}},
      {"targets/stores/raft/sim/",
       {"targets/stores/raft/core/", "targets/stores/raft/storage/", "targets/stores/raft/replica/",
        "targets/stores/kv/service/"}},
      {"targets/stores/kv/http/",
       {"targets/encoding/", "targets/stores/kv/service/", "targets/asio/", "checkers/history/"}},
      {"targets/stores/raft/",
       {"targets/stores/kv/", "targets/asio/", "targets/api/skewed_clock.h", "checkers/history/"}},
      {"targets/stores/naive/server/",
       {"targets/stores/naive/", "targets/stores/raft/server/", "targets/stores/raft/core/types.h",
        "targets/stores/kv/", "targets/asio/", "targets/api/skewed_clock.h", "checkers/history/"}},
      {"targets/stores/naive/",
       {"targets/stores/kv/service/", "targets/stores/kv/http/error_table.h",
        "targets/stores/raft/core/types.h"}},
      {"targets/agent/",
       {"targets/encoding/", "checkers/history/error.h", "checkers/history/time.h", "checkers/history/rng.h",
        "targets/api/link_delay.h", "targets/api/link_fault.h", "targets/api/skewed_clock.h"}},
      {"targets/backends/sim/", {"targets/api/", "targets/backends/cluster/", "targets/stores/", "checkers/history/"}},
      {"targets/backends/", {"targets/encoding/", "targets/api/", "targets/agent/", "targets/asio/", "checkers/history/"}},
      {"targets/adapters/",
       {"targets/encoding/", "targets/api/", "targets/asio/", "targets/stores/kv/", "targets/agent/process/child.h",
        "checkers/history/"}},
      {"targets/registry.cc", {"targets/api/", "targets/adapters/", "checkers/history/"}},
      {"nemesis/", {"targets/api/", "workloads/gen/", "checkers/history/"}},
      {"results/", {"results/", "checkers/"}},
      {"harness/", {"harness/", "nemesis/", "workloads/", "targets/", "results/", "checkers/"}},
  };
  return rules;
}

// Where an outside library may be included.
const std::vector<Rule>& libraries() {
  static const std::vector<Rule> libraries = {
      {"nlohmann/",
       {"checkers/history/formats/history_io", "checkers/history/json_text", "results/",
        "targets/agent/", "targets/backends/process/", "targets/stores/kv/http/",
        "targets/adapters/exec/"}},
      {"boost/process/", {"targets/backends/process/child_carrier", "targets/asio/"}},
      {"boost/asio",
       {"harness/run/real_loop", "targets/backends/process/", "targets/stores/kv/http/",
        "targets/stores/raft/server/", "targets/stores/naive/server/", "targets/asio/",
        "targets/adapters/exec/", "targets/adapters/kv/", "targets/adapters/redis/redis_connection"}},
      {"fuse", {"targets/agent/disk/disk_program.cc"}},
      {"libssh2", {"targets/backends/process/ssh/ssh_shell.cc"}},
      {"zlib.h", {"checkers/history/formats/compressed.cc"}},
      {"zstd.h", {"checkers/history/formats/compressed.cc"}},
      {"hiredis/", {"targets/adapters/redis/redis_connection"}},
      {"boost/beast", {"targets/stores/kv/http/", "targets/stores/raft/server/", "targets/asio/"}},
      {"fmt/", {"checkers/history/formatting.h"}},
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
  const fs::path root = ASSAY_SOURCE_DIR;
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
    std::ifstream file(fs::path(ASSAY_SOURCE_DIR) / path);
    std::smatch match;
    for (std::string line; std::getline(file, line);)
      if (std::regex_search(line, match, pattern, std::regex_constants::match_continuous))
        includes.push_back({path, match[1]});
  }
  return includes;
}

bool is_test(const std::string& file) {
  return std::regex_search(file,
                           std::regex("(_(test|bench|fuzz)\\.cc|/(test|testing)_[a-z_]*\\.h)$"));
}

TEST(Layering, EveryIncludeFollowsAnArrow) {
  const auto includes = includes_of_the_house();
  ASSERT_GT(includes.size(), 100u);
  for (const Include& include : includes) {
    const bool ours = starts_with_any(include.target, {"checkers/", "workloads/", "targets/",
                                                       "nemesis/", "results/", "harness/"});
    if (!ours) continue;
    const auto rule = std::find_if(rules().begin(), rules().end(),
                                   [&](const Rule& r) { return include.file.starts_with(r.room); });
    ASSERT_NE(rule, rules().end()) << include.file;
    const bool allowed =
        include.target.starts_with(rule->room) || starts_with_any(include.target, rule->may_use);
    EXPECT_TRUE(allowed || is_test(include.file))
        << include.file << " may not include " << include.target;
  }
}

// The linker would silently give both types the inline functions of one, such as its destructor.
TEST(Layering, NoTwoFilesDefineTheSameType) {
  const std::regex opens(R"(namespace ?([\w:]*) \{)");
  const std::regex defines(R"((?:class|struct|enum class|enum) (\w+) (?:final|:|\{).*)");
  std::map<std::string, std::string> defined_in;
  for (const std::string& path : source_files()) {
    std::ifstream file(fs::path(ASSAY_SOURCE_DIR) / path);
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
  EXPECT_EQ(defined_in["assay::Attempt"], "checkers/attempts.h");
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

}  // namespace
