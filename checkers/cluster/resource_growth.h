// Follows the nodes' memory, open descriptors and disk use, and the latency, through a run or a
// soak. Growth is a report and never a verdict: a store may rightly hold more as it is given more.
// Thread-safe.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history/history.h"

namespace assay {

// The name of the facts under which the `stats` checker reports it.
inline constexpr std::string_view kGrowthFact = "keeps growing";

// A process that was observed for less time may still be warming up.
inline constexpr Nanos kGrowthSpanMin = seconds(120);

enum Resource : uint8_t { kMemoryUse, kDescriptorUse, kDiskUse, kCalmLatency, kResourceCount };

struct ResourceInfo {
  Resource resource;
  const char* member;  // of a usage line
  const char* title;
  int64_t unit;
  const char* unit_name;
  int64_t units_min;  // less growth is noise
};

inline constexpr ResourceInfo kResources[] = {
    {kMemoryUse, "memory", "memory", 1 << 20, " MiB", 8},
    {kDescriptorUse, "descriptors", "open descriptors", 1, "", 8},
    {kDiskUse, "disk", "disk use", 1 << 20, " MiB", 16},
    {kCalmLatency, "", "median latency without faults", 1'000'000, " ms", 10}};

struct UsageSample {
  Symbol node;  // empty for the latency
  Nanos age;    // of the cluster
  int64_t pid = 0;
  std::array<int64_t, kResourceCount> amounts = {-1, -1, -1, -1};  // -1: not measured
};

// In order of time, and in a soak from its start.
std::vector<UsageSample> usage_samples(const History& history);

// One sample for each node and `step`, with the least amounts of its last process.
std::vector<UsageSample> thinned(const std::vector<UsageSample>& samples, Nanos step);

// One line for each node and resource: "memory of n1: from 40 to 95 MiB in 180 s". Nothing if the
// run was too short to tell.
std::optional<std::vector<std::string>> measured_growth(const History& history);
// The same, but empty if the run was too short to tell.
std::vector<std::string> growing_resources(const History& history);

}  // namespace assay
