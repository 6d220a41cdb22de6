#include "harness/suite/executing/machine_load.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>

#include "checkers/base/settings_reader.h"
#include "harness/run/cpu_quota.h"

namespace assay {
namespace {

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

void apply_memory_limit(const std::filesystem::path& group, MachineSample& sample) {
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
  if (const auto quota = cpu_quota(root); quota && quota->cores < sample.cores) {
    sample.cores = quota->cores;
    sample.cpu_used = quota->used.value_or(sample.cpu_used);
  }
  for (const auto& group : own_control_groups("", root)) apply_memory_limit(group, sample);
  return sample;
}

}  // namespace assay
