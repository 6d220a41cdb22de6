// The limit that control groups, of version 1 or 2, put on the CPU time of this process.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "checkers/base/time.h"

namespace assay {

struct CpuQuota {
  double cores = 0;
  // Of the whole group, since some fixed time.
  std::optional<Nanos> used;
  int64_t periods = 0, throttled_periods = 0;
};

// The tightest one. `root` has proc and sys; empty: the real ones.
std::optional<CpuQuota> cpu_quota(const std::string& root = "");

// This process's group and those above it, outermost first. An empty controller means version 2.
std::vector<std::filesystem::path> own_control_groups(const std::string& controller,
                                                      const std::string& root);

// The number after `name` in a file of such lines; with an empty name, the first word.
std::optional<int64_t> kernel_number(const std::filesystem::path& file, std::string_view name);

}  // namespace assay
