#include "harness/suite/machine_load.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>

#include "checkers/history/settings_reader.h"

namespace assay {
namespace {

// The number after `name` in a file of such lines; with an empty name, the first word.
std::optional<int64_t> kernel_number(const std::filesystem::path& file, std::string_view name) {
  std::ifstream words(file);
  std::string word;
  while (!name.empty() && words >> word && word != name) continue;
  return words >> word ? parse_integer(word) : std::nullopt;
}

Nanos cpu_used_on(const std::set<int>& cpus, const std::string& root) {
  std::ifstream stat(root + "/proc/stat");
  int64_t ticks = 0;
  for (std::string line; std::getline(stat, line) && line.starts_with("cpu");) {
    std::istringstream fields(line);
    std::string name;
    int64_t user = 0, nice = 0, system = 0, idle = 0, iowait = 0, irq = 0, softirq = 0, steal = 0;
    fields >> name >> user >> nice >> system >> idle >> iowait >> irq >> softirq >> steal;
    if (cpus.contains(static_cast<int>(parse_integer(name.substr(3)).value_or(-1))))
      ticks += user + nice + system + irq + softirq + steal;
  }
  return seconds(1) / ::sysconf(_SC_CLK_TCK) * ticks;
}

void apply_quotas(const std::filesystem::path& group, MachineSample& sample) {
  double quota = 0, period = 0;
  if (std::ifstream(group / "cpu.max") >> quota >> period && quota < period * sample.cores) {
    sample.cores = quota / period;
    sample.cpu_used = microseconds(kernel_number(group / "cpu.stat", "usage_usec").value_or(0));
  }
  if (const auto limit = kernel_number(group / "memory.max", "")) {
    // Cached files make way when memory is needed.
    const int64_t used = kernel_number(group / "memory.current", "").value_or(0) -
                         kernel_number(group / "memory.stat", "active_file").value_or(0) -
                         kernel_number(group / "memory.stat", "inactive_file").value_or(0);
    sample.memory_available = std::min(sample.memory_available, *limit - used);
  }
}

}  // namespace

std::set<int> usable_cpus() {
  cpu_set_t mask;
  if (::sched_getaffinity(0, sizeof mask, &mask) != 0) return {0};
  std::set<int> cpus;
  for (int cpu = 0; cpu < CPU_SETSIZE; ++cpu)
    if (CPU_ISSET(cpu, &mask)) cpus.insert(cpu);
  return cpus;
}

MachineSample sample_machine(const std::set<int>& cpus, const std::string& root) {
  MachineSample sample{static_cast<double>(cpus.size()), cpu_used_on(cpus, root),
                       kernel_number(root + "/proc/meminfo", "MemAvailable:").value_or(0) * 1024};
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    if (!line.starts_with("0::/")) continue;
    std::filesystem::path group = root + "/sys/fs/cgroup";
    apply_quotas(group, sample);
    for (const auto& name : std::filesystem::path(line.substr(4)))
      apply_quotas(group /= name, sample);
  }
  return sample;
}

}  // namespace assay
