#include "harness/run/cpu_quota.h"

#include <fstream>

#include "checkers/base/settings_reader.h"

namespace assay {
namespace {

std::optional<CpuQuota> quota_of(const std::filesystem::path& group) {
  double time = 0, period = 0;
  std::ifstream(group / "cpu.max") >> time >> period;
  std::ifstream(group / "cpu.cfs_quota_us") >> time;
  std::ifstream(group / "cpu.cfs_period_us") >> period;
  if (time <= 0 || period <= 0) return std::nullopt;
  CpuQuota quota{
      .cores = time / period,
      .periods = kernel_number(group / "cpu.stat", "nr_periods").value_or(0),
      .throttled_periods = kernel_number(group / "cpu.stat", "nr_throttled").value_or(0)};
  if (const auto used = kernel_number(group / "cpu.stat", "usage_usec"))
    quota.used = microseconds(*used);
  if (const auto used = kernel_number(group / "cpuacct.usage", "")) quota.used = Nanos{*used};
  return quota;
}

}  // namespace

std::optional<int64_t> kernel_number(const std::filesystem::path& file, std::string_view name) {
  std::ifstream words(file);
  std::string word;
  while (!name.empty() && words >> word && word != name) continue;
  return words >> word ? parse_integer(word) : std::nullopt;
}

std::vector<std::filesystem::path> own_control_groups(const std::string& controller,
                                                      const std::string& root) {
  std::vector<std::filesystem::path> groups;
  std::ifstream lines(root + "/proc/self/cgroup");
  for (std::string id, controllers, path; std::getline(lines, id, ':') &&
                                          std::getline(lines, controllers, ':') &&
                                          std::getline(lines, path);) {
    if (("," + controllers + ",").find("," + controller + ",") == std::string::npos) continue;
    groups.push_back(std::filesystem::path(root + "/sys/fs/cgroup") / controller);
    for (const auto& name : std::filesystem::path(path).relative_path())
      groups.push_back(groups.back() / name);
  }
  return groups;
}

std::optional<CpuQuota> cpu_quota(const std::string& root) {
  std::optional<CpuQuota> tightest;
  for (const char* controller : {"", "cpu"})
    for (const auto& group : own_control_groups(controller, root))
      if (const auto quota = quota_of(group);
          quota && (!tightest || quota->cores <= tightest->cores))
        tightest = quota;
  return tightest;
}

}  // namespace assay
