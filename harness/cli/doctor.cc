// assay doctor: what works here and on hosts, and what to do about the rest (harness/doctor.h).
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "checkers/base/json_text.h"
#include "harness/cli/verbs.h"
#include "harness/plan/describe.h"
#include "harness/run/examine.h"
#include "targets/backends/process/lab/lab.h"
#include "targets/backends/process/local/private_net.h"

namespace assay {
namespace {

namespace fs = std::filesystem;
using Outcome = Prerequisite::Outcome;

Prerequisite programs(const std::string& bin_dir) {
  std::string missing;
  for (const char* program : {"assay-agent", "assay-raft"}) {
    if (::access((bin_dir + "/" + program).c_str(), X_OK) != 0)
      missing += (missing.empty() ? "" : ", ") + std::string(program);
  }
  if (missing.empty()) return {.what = "programs", .text = "assay-agent and assay-raft in " + bin_dir, .needed = true};
  return {.what = "programs",
          .outcome = Outcome::kFails,
          .text = "missing from " + bin_dir + ": " + missing,
          .remedy = "reinstall or rebuild Assay, or pass their directory with --bin-dir",
          .needed = true};
}

Prerequisite lab() {
  if (const auto means = lab_means(); !means)
    return {.what = "lab", .outcome = Outcome::kFails, .text = means.error().message};
  return {.what = "lab", .text = "`assay lab up` can create emulated SSH hosts"};
}

// Types of the user's own keys. A hosts file may name others.
Prerequisite keys() {
  const char* home = std::getenv("HOME");
  std::string usable;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(fs::path(home ? home : "/") / ".ssh", ignored)) {
    if (entry.path().extension() != ".pub") continue;
    std::ifstream file(entry.path());
    std::string type;
    file >> type;
    if (type != "ssh-ed25519" && type != "ssh-rsa" && !type.starts_with("ecdsa-sha2-nistp")) continue;
    usable += (usable.empty() ? "" : ", ") + entry.path().stem().string();
  }
  if (!usable.empty()) return {.what = "SSH keys", .text = usable + " in ~/.ssh"};
  return {.what = "SSH keys",
          .outcome = Outcome::kNote,
          .text = "no key in ~/.ssh",
          .remedy = "to use SSH hosts, run `ssh-keygen -t ed25519` or set a key in the hosts file"};
}

// What a run on hosts needs of this machine is little.
constexpr std::string_view kNeededForHosts[] = {"programs", "disk"};

Diagnosis diagnose_here(const ExamineOptions& options, bool for_hosts) {
  auto in_private = examine_in_private_world(options);
  Diagnosis here = in_private ? std::move(*in_private) : examine_here(options, false);
  Prerequisite network{.what = "private network", .text = "each run gets its own namespace sandbox", .needed = true};
  if (!in_private) {
    network.outcome = Outcome::kFails;
    constexpr std::string_view kPrefix = "no private network: ";
    network.text = in_private.error().message;
    if (network.text.starts_with(kPrefix)) network.text.erase(0, kPrefix.size());
  }
  here.prerequisites.insert(here.prerequisites.begin(), network);
  here.prerequisites.insert(here.prerequisites.end(), {programs(options.bin_dir), lab(), keys()});
  for (Prerequisite& found : here.prerequisites) {
    if (for_hosts && std::find(std::begin(kNeededForHosts), std::end(kNeededForHosts), found.what) ==
                         std::end(kNeededForHosts))
      found.needed = false;
  }
  return here;
}

std::string verdict_of(const std::vector<Diagnosis>& diagnoses) {
  for (const Diagnosis& diagnosis : diagnoses) {
    if (const Prerequisite* obstacle = diagnosis.obstacle())
      return "not ready: " + diagnosis.machine + ": " + obstacle->what + ": " + obstacle->text;
  }
  return "";
}

void print_json(const std::vector<Diagnosis>& diagnoses, const std::string& obstacle) {
  Value::Array machines;
  for (const Diagnosis& diagnosis : diagnoses) machines.push_back(to_value(diagnosis));
  std::printf("%s\n", Value::object({{Symbol("ready"), Value(obstacle.empty())},
                                     {Symbol("reason"), Value(obstacle)},
                                     {Symbol("machines"), Value::array(std::move(machines))}})
                          .to_json()
                          .c_str());
}

void print_text(const std::vector<Diagnosis>& diagnoses) {
  size_t width = 0;
  for (const Diagnosis& diagnosis : diagnoses) {
    for (const Prerequisite& found : diagnosis.prerequisites) width = std::max(width, found.what.size());
  }
  for (const Diagnosis& diagnosis : diagnoses)
    std::printf("%s", diagnosis_text(diagnosis, width).c_str());
}

}  // namespace

int doctor_verb(const DoctorArgs& args) {
  std::vector<Host> hosts;
  if (!args.hosts.empty()) {
    auto read = read_hosts(args.hosts);
    if (!read) return fail(read.error());
    hosts = std::move(*read);
  }
  const std::string bin_dir = args.bin_dir.empty() ? own_folder() : args.bin_dir;
  const ExamineOptions options{.bin_dir = fs::absolute(bin_dir).lexically_normal(),
                               .run_id = "doctor-" + std::to_string(::getpid())};
  std::vector<Diagnosis> diagnoses{diagnose_here(options, !hosts.empty())};
  if (!hosts.empty()) {
    for (Diagnosis& diagnosis : examine_hosts(options, hosts)) diagnoses.push_back(std::move(diagnosis));
  }
  const std::string obstacle = verdict_of(diagnoses);
  args.voice.json ? print_json(diagnoses, obstacle) : print_text(diagnoses);
  if (!obstacle.empty()) return fail(environment_error(obstacle));
  if (!args.voice.json)
    std::printf("ready: `assay run%s`\n", args.hosts.empty() ? "" : (" --hosts " + args.hosts).c_str());
  return kExitValid;
}

}  // namespace assay
