#include "harness/doctor.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <sstream>

#include "targets/backends/process/ssh/shell_words.h"
#include "results/files/text_map.h"

namespace assay {
namespace {

using Outcome = Prerequisite::Outcome;

constexpr int64_t kDiskNeededKb = 200 << 10;
constexpr int64_t kDiskWantedKb = 2 << 20;
constexpr int64_t kMemoryWantedKb = 1 << 20;
constexpr Nanos kSlowFsync = milliseconds(50);
constexpr Nanos kSlowShell = milliseconds(50);
constexpr Nanos kFarOff = seconds(1);

std::string rounded(double value, const char* unit) {
  char text[32];
  std::snprintf(text, sizeof text, value < 10 ? "%.1f %s" : "%.0f %s", value, unit);
  return text;
}
std::string in_ms(Nanos time) { return rounded(static_cast<double>(time.count) / 1e6, "ms"); }
std::string in_gb(int64_t kb) { return rounded(static_cast<double>(kb) / (1 << 20), "GB"); }

Prerequisite power(const char* what, bool have, const std::string& works, const std::string& why_not,
              const std::string& remedy, bool needed) {
  if (have) return {.what = what, .text = works, .needed = needed};
  return {.what = what, .outcome = Outcome::kFails, .text = why_not, .remedy = remedy, .needed = needed};
}

Prerequisite machine(const Facts& facts) {
  const int64_t cores = facts.number("cores"), memory = facts.number("memory_kb");
  Prerequisite found{.what = "machine",
                  .text = facts.one("system") + " " + facts.one("machine") + ", " +
                          std::to_string(cores) + (cores == 1 ? " core, " : " cores, ") +
                          in_gb(memory) + " of memory"};
  if (memory < kMemoryWantedKb || cores < 2) {
    found.outcome = Outcome::kNote;
    found.remedy = "this machine may cause timeouts: use fewer --nodes or a lower --rate";
  }
  return found;
}

Prerequisite disk(const Facts& facts, const std::optional<Nanos>& fsync) {
  const int64_t free_kb = facts.number("free_kb");
  Prerequisite found{.what = "disk",
                  .text = in_gb(free_kb) + " free in " + facts.one("folder"),
                  .needed = true};
  if (facts.number("writable") == 0) {
    found.outcome = Outcome::kFails;
    found.text = facts.one("folder") + " is not writable";
    found.remedy = "change to a writable directory, or pass one with --out";
    return found;
  }
  if (fsync) found.text += ", an fsync takes " + in_ms(*fsync);
  if (free_kb < kDiskWantedKb) {
    found.outcome = free_kb < kDiskNeededKb ? Outcome::kFails : Outcome::kNote;
    found.remedy = "free some space: a run's logs and data take hundreds of megabytes";
  } else if (facts.one("file_system") == "tmpfs") {
    found.outcome = Outcome::kNote;
    found.text += " (in-memory file system)";
    found.remedy = "use a real disk to measure durable writes";
  } else if (fsync && *fsync > kSlowFsync) {
    found.outcome = Outcome::kNote;
    found.remedy = "slow fsyncs may cause elections: use a lower --rate or a faster disk";
  }
  return found;
}

FacilityProbe probe_of(const NodePowers& powers, const char* facility) {
  const auto found = powers.facilities.find(facility);
  return found == powers.facilities.end() ? FacilityProbe{false, "it was not tried"} : found->second;
}

Prerequisite fuse(const NodePowers& powers, const Facts& facts) {
  const FacilityProbe probe = probe_of(powers, "fuse");
  const char* remedy = facts.number("fuse") == 0 ? "run `modprobe fuse`, or pass the device to the container"
                       : facts.number("fuse_opens") == 0
                           ? "run as root, or make /dev/fuse accessible (usually mode 666)"
                           : "run as root, outside a container or in a privileged one";
  return power("disk faults", probe.works, "FUSE: a mount succeeded", "FUSE: " + probe.text, remedy, false);
}

Prerequisite clocks(const Facts& facts) {
  const std::string library = facts.one("faketime");
  return power("clock faults", !library.empty(), "libfaketime: " + library,
               "libfaketime is not installed, or does not work", "install the package libfaketime", false);
}

Prerequisite tracing(const char* what, const char* works, const FacilityProbe& probe) {
  return power(what, probe.works, works, probe.text, "use an x86-64 machine that allows ptrace, and no debugger around Assay", false);
}

Prerequisite cgroups(const NodePowers& powers) {
  std::string have, missing, why;
  for (const char* controller : {"freezer", "cpu", "memory"}) {
    const FacilityProbe probe = probe_of(powers, controller);
    std::string& list = probe.works ? have : missing;
    list += (list.empty() ? "" : ", ") + std::string(controller) + (probe.works ? " (" + probe.text + ")" : "");
    if (!probe.works && why.empty()) why = probe.text;
  }
  if (missing.empty()) return {.what = "cgroups", .text = have};
  return {.what = "cgroups",
          .outcome = have.empty() ? Outcome::kFails : Outcome::kNote,
          .text = "no usable cgroup for " + missing + " (" + why + ")" + (have.empty() ? "" : "; available: " + have),
          .remedy = "run as root with cgroups mounted: CPU and memory faults require them"};
}

Prerequisite tools(const Facts& facts) {
  constexpr std::pair<const char*, const char*> kWanted[] = {
      {"ip", "iproute2"}, {"nft", "nftables"}, {"iptables", "iptables"}, {"ss", "iproute2"}};
  std::string have, missing, packages;
  for (const auto& [tool, package] : kWanted) {
    const bool there = facts.has("have", tool);
    std::string& list = there ? have : missing;
    list += (list.empty() ? "" : ", ") + std::string(tool);
    if (!there && packages.find(package) == std::string::npos)
      packages += std::string(" ") + package;
  }
  if (missing.empty()) return {.what = "tools", .text = have};
  return {.what = "tools",
          .outcome = Outcome::kNote,
          .text = "not found: " + missing,
          .remedy = "apt-get install" + packages};
}

Prerequisite targets(const Facts& facts) {
  constexpr std::pair<const char*, const char*> kPrograms[] = {{"etcd", "etcd-server"},
                                                               {"redis-server", "redis-server"}};
  std::string have = "raft (demo store)", missing, packages;
  for (const auto& [program, package] : kPrograms) {
    const bool there = facts.has("have", program);
    (there ? have : missing) += (there || !missing.empty() ? ", " : "") + std::string(program);
    if (!there) packages += std::string(" ") + package;
  }
  if (missing.empty()) return {.what = "targets", .text = have};
  return {.what = "targets",
          .outcome = Outcome::kNote,
          .text = have + "; not installed: " + missing,
          .remedy = "to test these, apt-get install" + packages};
}

Prerequisite clock_difference(const HostClock& clock) {
  const Nanos size{std::abs(clock.offset.count)};
  Prerequisite found{.what = "clock",
                  .text = size < clock.error || size == clock.error
                              ? "matches this machine's, to within " + in_ms(clock.error)
                              : in_ms(size) + (clock.offset.count > 0 ? " ahead of" : " behind") +
                                    " this machine's, to within " + in_ms(clock.error)};
  if (size > kFarOff) {
    found.outcome = Outcome::kNote;
    found.remedy = "synchronise the clock (chrony, systemd-timesyncd): Assay uses only the control node's clock, "
                   "but the store may depend on this one";
  }
  return found;
}

Value to_value(const Prerequisite& found) {
  return Value::object({{Symbol("what"), Value(found.what)},
                        {Symbol("works"), Value(found.outcome != Outcome::kFails)},
                        {Symbol("note"), Value(found.outcome == Outcome::kNote)},
                        {Symbol("needed"), Value(found.needed)},
                        {Symbol("text"), Value(found.text)},
                        {Symbol("remedy"), Value(found.remedy)}});
}

}  // namespace

const Prerequisite* Diagnosis::obstacle() const {
  const auto found = std::find_if(prerequisites.begin(), prerequisites.end(), [](const Prerequisite& found) {
    return found.needed && found.outcome == Prerequisite::Outcome::kFails;
  });
  return found == prerequisites.end() ? nullptr : &*found;
}

std::string facts_script(const std::string& folder) {
  return "PATH=$PATH:/usr/sbin:/sbin; f=" + shell_word(folder) + R"sh(
say() { echo "fact:$1=$2"; }
say system "$(uname -s) $(uname -r)"
say machine "$(uname -m)"
say cores "$(nproc)"
say memory_kb "$(sed -n 's/^MemTotal: *\([0-9]*\).*/\1/p' /proc/meminfo)"
say folder "$f"
if t=$(mktemp "$f/.assay-doctor-XXXXXX" 2>/dev/null); then rm -f "$t"; say writable 1; fi
say free_kb "$(df -Pk "$f" 2>/dev/null | awk 'NR == 2 { print $4 }')"
say file_system "$(stat -f -c %T "$f" 2>/dev/null)"
for t in ip nft iptables ss etcd redis-server; do command -v $t >/dev/null 2>&1 && say have $t; done
[ -c /dev/fuse ] && say fuse 1
(: <>/dev/fuse) 2>/dev/null && say fuse_opens 1
for l in /usr/lib/*/faketime /usr/lib/faketime /usr/lib64/faketime /usr/local/lib/faketime; do
  l=$l/libfaketimeMT.so.1
  [ -e "$l" ] && [ "$(LD_PRELOAD=$l FAKETIME='@2001-06-01 00:00:00' date +%Y)" = 2001 ] && say faketime "$l"
done
exit 0
)sh";
}

Facts::Facts(const std::string& said) {
  std::istringstream lines(said);
  for (std::string line; std::getline(lines, line);) {
    const size_t equals = line.find('=');
    if (line.starts_with("fact:") && equals != std::string::npos)
      facts_.emplace_back(line.substr(5, equals - 5), line.substr(equals + 1));
  }
}

std::vector<std::string> Facts::all(const std::string& name) const {
  std::vector<std::string> values;
  for (const auto& [key, value] : facts_) {
    if (key == name) values.push_back(value);
  }
  return values;
}

std::string Facts::one(const std::string& name) const {
  const auto values = all(name);
  return values.empty() ? "" : values.front();
}

int64_t Facts::number(const std::string& name) const {
  return std::strtoll(one(name).c_str(), nullptr, 10);
}

bool Facts::has(const std::string& name, const std::string& value) const {
  const auto values = all(name);
  return std::find(values.begin(), values.end(), value) != values.end();
}

std::vector<Prerequisite> prerequisites_of(const Examined& examined) {
  const Facts& facts = examined.facts;
  const NodePowers& powers = examined.powers;
  std::vector<Prerequisite> prerequisites{
      machine(facts), {.what = "processes", .text = "the agent can start, kill and pause processes", .needed = true}};
  if (examined.own_links) {
    prerequisites.push_back(power("partitions", powers.cut, "nftables", powers.no_cut,
                             "log in as root, or enable passwordless sudo", true));
    prerequisites.push_back(power("slow links", powers.delay, "iptables and NFQUEUE", powers.no_delay,
                             "omit delay from --nemesis", false));
  }
  prerequisites.insert(prerequisites.end(), {fuse(powers, facts), clocks(facts),
                                   tracing(kVdsoPrerequisite, "clock faults for Go and static programs", probe_of(powers, "vdso")),
                                   tracing("breakpoints", "thread stalls and code coverage", probe_of(powers, "breakpoints")),
                                   cgroups(powers), tools(facts),
                                   targets(facts), disk(facts, examined.fsync)});
  if (examined.clock) prerequisites.push_back(clock_difference(*examined.clock));
  return prerequisites;
}

Prerequisite shell_start(Nanos took, Nanos round_trip) {
  const Nanos start_up = std::max(took - round_trip * 2, Nanos{});  // a channel is opened, then used
  Prerequisite found{.what = "shell", .text = "a command starts in " + in_ms(start_up)};
  if (start_up > kSlowShell) {
    found.outcome = Outcome::kNote;
    found.remedy =
        "the likely cause is ~/.bashrc, which bash reads for SSH commands: make it return early in "
        "non-interactive shells, or use an account whose shell is /bin/sh";
  }
  return found;
}

std::string diagnosis_text(const Diagnosis& diagnosis, size_t what_width) {
  constexpr const char* kWords[] = {"works", "note", "no"};
  std::string text = diagnosis.machine + "\n";
  for (const Prerequisite& found : diagnosis.prerequisites) {
    std::string word = kWords[static_cast<int>(found.outcome)];
    std::string what = found.what == "way in" ? "access" : found.what;  // JSON keeps the released name
    word.resize(7, ' ');
    what.resize(std::max(what_width, what.size()) + 2, ' ');
    text += "  " + word + what + found.text + (found.remedy.empty() ? "" : ": " + found.remedy) + "\n";
  }
  return text;
}

Value to_value(const Diagnosis& diagnosis) {
  Value::Array prerequisites;
  for (const Prerequisite& found : diagnosis.prerequisites) prerequisites.push_back(to_value(found));
  const auto& faults = diagnosis.unavailable_faults;
  return Value::object({{Symbol("machine"), Value(diagnosis.machine)},
                        {Symbol("unavailable_faults"), faults ? text_map_to_value(*faults) : Value()},
                        {Symbol("prerequisites"), Value::array(std::move(prerequisites))}});
}

std::optional<Diagnosis> diagnosis_from(const Value& value) {
  if (!value.is_object() || !value["prerequisites"].is_array()) return {};
  Diagnosis diagnosis{.machine = std::string(value.text_or("machine", ""))};
  if (const Value& faults = value["unavailable_faults"]; faults.is_object())
    diagnosis.unavailable_faults = text_map_from_value(faults);
  for (const Value& one : value["prerequisites"].as_array()) {
    diagnosis.prerequisites.push_back(
        {.what = std::string(one.text_or("what", "")),
         .outcome = !one.bool_or("works", false) ? Outcome::kFails
                 : one.bool_or("note", false) ? Outcome::kNote
                                              : Outcome::kWorks,
         .text = std::string(one.text_or("text", "")),
         .remedy = std::string(one.text_or("remedy", "")),
         .needed = one.bool_or("needed", false)});
  }
  return diagnosis;
}

}  // namespace assay
