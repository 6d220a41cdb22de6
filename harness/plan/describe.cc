#include "harness/plan/describe.h"

#include <sys/utsname.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <cstring>
#include <fstream>
#include <memory>
#include <thread>

#include "checkers/formats/compressed.h"
#include "harness/plan/upgrade.h"
#include "harness/run/value_sizes.h"
#include "targets/backends/process/ssh/shell_words.h"
#include "targets/digest/program_hash.h"

namespace assay {
namespace {

std::string utc_time(std::time_t now) {
  std::tm parts{};
  ::gmtime_r(&now, &parts);
  char text[32];
  std::strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", &parts);
  return text;
}

std::string last_part(const std::string& path) { return path.substr(path.rfind('/') + 1); }

struct Machine {
  std::string name;
  std::string kernel;
  int cores;
};

Machine this_machine() {
  utsname names{};
  ::uname(&names);
  return {names.nodename, std::string(names.sysname) + " " + names.release,
          static_cast<int>(std::thread::hardware_concurrency())};
}

std::string network_of(const Plan& plan) {
  if (plan.is_simulated()) return "simulator";
  if (plan.in_process) return "in Assay's own process";
  if (!plan.starts_nodes) return "existing cluster";
  if (!plan.hosts.empty()) return std::to_string(plan.hosts.size()) + " hosts from " + plan.spec.hosts;
  if (plan.spec.net == NetMode::kLoopback) return "127.0.0.1, a proxy on each link";
  return plan.spec.net == NetMode::kHost ? "host network (127.0.0.1)" : "private network";
}

// What the target picks by the seed is its default behaviour, and is left out.
std::map<std::string, std::string> replaced_defaults(const Plan& plan) {
  std::map<std::string, std::string> replaced;
  for (const auto& [path, value] : plan.spec.set) replaced[path] = "";
  const auto info = load_target(plan.spec.target);
  if (!info) return replaced;
  for (const auto& [option, value] : plan.target->drawn()) replaced.erase(info->name + "." + option);
  for (const SettingInfo& option : info->options) {
    const std::string path = info->name + "." + option.name;
    if (!replaced.contains(path)) continue;
    replaced[path] = option.fallback;
    if (plan.spec.set.at(path) == option.fallback) replaced.erase(path);
  }
  return replaced;
}

}  // namespace

std::string own_program() {
  char path[PATH_MAX];
  const ssize_t length = ::readlink("/proc/self/exe", path, sizeof path);
  return length <= 0 ? "./assay" : std::string(path, static_cast<size_t>(length));
}

std::string own_folder() {
  const std::string whole = own_program();
  return whole.substr(0, whole.rfind('/'));
}

Result<std::string> hash_history(const std::string& path) {
  auto source = open_source(path);
  if (source) source = unpacked(std::move(*source));
  if (!source) return source.error();
  Sha256 digest;
  while (true) {
    const auto block = read_head(**source, 1 << 16);
    if (!block) return Error{path + ": " + block.error().message, block.error().fault};
    if (block->empty()) return digest.labelled();
    digest.add({block->data(), block->size()});
  }
}

std::string describe_host() {
  const Machine machine = this_machine();
  return machine.name + ", " + machine.kernel + ", " + std::to_string(machine.cores) + " cores";
}

RunInfo describe(const Plan& plan, const RunFolder& folder, const std::string& command_line,
                 std::time_t now) {
  const Machine machine = this_machine();
  RunInfo info;
  info.command = command_line;
  info.assay_version = ASSAY_VERSION;
  info.started = utc_time(now);
  info.faults = plan.faults_name();
  for (const std::string& path : binaries_of(plan)) {
    auto hash = hash_program(path);
    info.binaries.push_back({last_part(path), hash ? *hash : "unreadable"});
  }
  info.environment =
      network_of(plan) + ", " + machine.kernel + ", " + std::to_string(machine.cores) + " cores";
  info.host = Value::object({{Symbol("name"), Value(machine.name)},
                             {Symbol("kernel"), Value(machine.kernel)},
                             {Symbol("cores"), Value(machine.cores)}});
  info.seed = plan.seed;
  describe_workload(plan, folder, info);
  return info;
}

void describe_workload(const Plan& plan, const RunFolder& folder, RunInfo& info) {
  info.spec = spec_to_value(plan.spec);
  info.not_claimed = plan.not_claimed;
  info.not_tested = plan.not_tested;
  if (auto sizes = untested_value_sizes(plan)) info.not_tested.push_back(std::move(*sizes));
  info.replaced_defaults = replaced_defaults(plan);
  info.folder = folder.path();
  info.rerun = "assay rerun " + shell_word(folder.path());
}

Value spec_file(const RunInfo& info) {
  Value::Object members = info.spec.as_object();
  Value::Object run = run_member(info).as_object();
  if (!info.test_case.empty()) run.emplace_back(Symbol("test_case"), info.test_case);
  members.emplace_back(Symbol("run"), Value::object(std::move(run)));
  return Value::object(std::move(members));
}

}  // namespace assay
