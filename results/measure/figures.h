// Figures: the named numbers of `assay compare` and `--require`, such as p99 or write-gap@kill.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "results/measure/performance.h"

namespace assay {

enum class Metric {
  kThroughput,
  kP50,
  kP90,
  kP99,
  kP999,
  kErrors,
  kWriteGap,
  kLostWrites,
  kStaleness,
  kCpuPerOp,
  kMemory,
  kGrowth,
  kDisk,
  kRestart,
  kCatchUp
};
enum class MetricUnit { kPerSecond, kSeconds, kPercent, kCount, kBytes };

struct MetricInfo {
  Metric metric;
  std::string_view name, plain_name;
  MetricUnit unit;
  double resolution;    // smaller values and differences mean nothing
  double quantile = 0;  // of a latency

  bool of_requests() const { return quantile > 0 || metric == Metric::kErrors; }
  bool is_rate() const { return metric == Metric::kThroughput || metric == Metric::kCpuPerOp; }
};
std::span<const MetricInfo> all_metrics();
const MetricInfo& metric_info(Metric metric);

// Scopes besides the kinds of fault.
inline constexpr const char* kScopeFaults = "faults";        // any fault
inline constexpr const char* kScopeSaturated = "saturated";  // requests at --rate max
inline constexpr const char* kScopeLeader = "leader";        // write gaps of faults that hit it
inline constexpr const char* kScopeReads = "reads";          // requests while healthy
inline constexpr const char* kScopeWrites = "writes";

struct FigureId {
  Metric metric = Metric::kThroughput;
  std::string scope;  // empty: requests while healthy, write gaps of any fault

  std::string name() const;        // "write-gap@kill"
  std::string plain_name() const;  // "longest time without a write, under kill"
};
bool names_fault_kind(const FigureId& figure);

// Runs whose requests are pooled: one of each scenario.
using Repetition = std::vector<const Performance*>;
using Samples = std::vector<Measurement>;

RequestStats requests_in(const Repetition& runs, const std::string& scope);
// One sample per repetition, or per fault for gaps and restarts. Empty: not measured.
Samples all_figure_samples(const FigureId& figure, const std::vector<Repetition>& repetitions);
// For medians and differences, where upper bounds are of use only if there is nothing better.
Samples figure_samples(const FigureId& figure, const std::vector<Repetition>& repetitions);

std::string_view bound_name(ValueBound bound);                            // "at-least"
std::string measurement_text(const Measurement& value, MetricUnit unit);  // ">= 3.20 s"

}  // namespace assay
