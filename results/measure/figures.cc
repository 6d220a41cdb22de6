#include "results/measure/figures.h"

#include <algorithm>
#include <cmath>

#include "checkers/base/formatting.h"
#include "results/report/markup.h"

namespace assay {
namespace {

constexpr MetricInfo kMetricTable[] = {
    {Metric::kThroughput, "throughput", "requests per second", MetricUnit::kPerSecond, 1},
    {Metric::kP50, "p50", "median latency", MetricUnit::kSeconds, 1e-5, 0.5},
    {Metric::kP90, "p90", "90th percentile latency", MetricUnit::kSeconds, 1e-5, 0.9},
    {Metric::kP99, "p99", "99th percentile latency", MetricUnit::kSeconds, 1e-5, 0.99},
    {Metric::kP999, "p99.9", "99.9th percentile latency", MetricUnit::kSeconds, 1e-5, 0.999},
    {Metric::kErrors, "errors", "failed requests", MetricUnit::kPercent, 0.5},
    {Metric::kWriteGap, "write-gap", "longest time without a write", MetricUnit::kSeconds, 0.025},
    {Metric::kLostWrites, "lost-writes", "lost writes", MetricUnit::kCount, 0.1},
    {Metric::kStaleness, "staleness", "age of stale reads", MetricUnit::kSeconds, 1e-3},
    {Metric::kCpuPerOp, "cpu-per-op", "CPU per request", MetricUnit::kSeconds, 1e-7},
    {Metric::kMemory, "memory", "memory", MetricUnit::kBytes, 1 << 20},
    {Metric::kGrowth, "growth", "resources that keep growing", MetricUnit::kCount, 0.1},
    {Metric::kDisk, "disk", "disk space", MetricUnit::kBytes, 1 << 16},
    {Metric::kRestart, "restart", "time to restart", MetricUnit::kSeconds, 0.01},
    {Metric::kCatchUp, "catch-up", "time to catch up", MetricUnit::kSeconds, 0.2}};

// Saturated and fixed-rate runs are never pooled.
Repetition prefer_saturation(Repetition runs, bool saturated) {
  const auto unwanted = [=](const Performance* run) { return run->saturated != saturated; };
  if (!std::ranges::all_of(runs, unwanted)) std::erase_if(runs, unwanted);
  return runs;
}

std::optional<Measurement> sample_of_run(Metric metric, const Performance& run) {
  if (metric == Metric::kLostWrites) return run.lost_writes;
  if (metric == Metric::kThroughput && run.healthy_time > Nanos{})
    return Measurement{run.healthy.answered / to_seconds(run.healthy_time)};
  if (metric == Metric::kStaleness && run.staleness) return Measurement{to_seconds(*run.staleness)};
  if (metric == Metric::kCpuPerOp && run.cpu_per_op) return Measurement{*run.cpu_per_op};
  if (metric == Metric::kGrowth && run.growing_resources)
    return Measurement{static_cast<double>(*run.growing_resources)};
  if (metric == Metric::kDisk && run.disk_bytes)
    return Measurement{static_cast<double>(*run.disk_bytes)};
  if (metric == Metric::kMemory && run.memory_bytes)
    return Measurement{static_cast<double>(*run.memory_bytes)};
  return std::nullopt;
}

void add_request_sample(const FigureId& figure, const Repetition& runs, Samples& samples) {
  const RequestStats stats = requests_in(runs, figure.scope);
  const double quantile = metric_info(figure.metric).quantile;
  if (quantile > 0 && stats.latency.count() > 0)
    samples.push_back({to_seconds(stats.latency.quantile(quantile))});
  if (quantile == 0 && stats.answered + stats.errors > 0)
    samples.push_back({100.0 * stats.errors / (stats.answered + stats.errors)});
}

void add_gap_samples(const std::string& scope, const Repetition& runs, Samples& samples) {
  for (const Performance* run : runs)
    for (const WriteGap& gap : run->write_gaps)
      if (scope.empty() || scope == kScopeFaults || scope == gap.fault ||
          (scope == kScopeLeader && gap.hit_leader))
        samples.push_back(gap.seconds);
}

// Rates are averaged over the runs, losses summed, and of the others the largest is taken.
void add_run_sample(const FigureId& figure, const Repetition& runs, Samples& samples) {
  const Metric metric = figure.metric;
  const bool is_rate = metric_info(metric).is_rate();
  Measurement total;
  int count = 0;
  for (const Performance* run : is_rate ? prefer_saturation(runs, true) : runs) {
    const auto sample = sample_of_run(metric, *run);
    if (!sample || (names_fault_kind(figure) &&
                    std::ranges::count(run->faults, figure.scope, &FaultInterval::kind) == 0))
      continue;
    ++count;
    total.value = is_rate || metric == Metric::kLostWrites ? total.value + sample->value
                                                           : std::max(total.value, sample->value);
    if (sample->bound != ValueBound::kExact) total.bound = sample->bound;
  }
  if (count > 0) samples.push_back({total.value / (is_rate ? count : 1), total.bound});
}

std::string quantity_text(double value, MetricUnit unit) {
  const auto digits = [](double x, const char* suffix) {
    return report::fixed(x, x >= 100 ? 0 : x >= 10 ? 1 : 2) + suffix;
  };
  if (value == 0) return "0";
  switch (unit) {
    case MetricUnit::kPerSecond:
      return report::grouped(std::llround(value)) + "/s";
    case MetricUnit::kCount:
      return report::grouped(std::llround(value));
    case MetricUnit::kPercent:
      return digits(value, "%");
    case MetricUnit::kBytes:
      return digits(value / (1 << 20), " MiB");
    case MetricUnit::kSeconds:
      break;
  }
  return value >= 1      ? digits(value, " s")
         : value >= 1e-3 ? digits(value * 1e3, " ms")
                         : digits(value * 1e6, " us");
}

}  // namespace

std::span<const MetricInfo> all_metrics() { return kMetricTable; }

const MetricInfo& metric_info(Metric metric) {
  return *std::ranges::find(kMetricTable, metric, &MetricInfo::metric);
}

std::string FigureId::name() const {
  return fmt::format("{}{}{}", metric_info(metric).name, scope.empty() ? "" : "@", scope);
}

std::string FigureId::plain_name() const {
  std::string text(metric_info(metric).plain_name);
  if (scope.empty()) return text;
  if (scope == kScopeReads || scope == kScopeWrites) return text + " of " + scope;
  if (scope == kScopeSaturated) return text + " at full load";
  return text + (scope == kScopeLeader ? ", leader hit" : " under " + scope);
}

bool names_fault_kind(const FigureId& figure) {
  const std::string& scope = figure.scope;
  if (scope.empty() || scope == kScopeFaults) return false;
  if (metric_info(figure.metric).of_requests())
    return scope != kScopeSaturated && scope != kScopeReads && scope != kScopeWrites;
  return figure.metric != Metric::kWriteGap || scope != kScopeLeader;
}

RequestStats requests_in(const Repetition& runs, const std::string& scope) {
  RequestStats stats;
  for (const Performance* run : prefer_saturation(runs, scope == kScopeSaturated)) {
    if (scope.empty() || (scope == kScopeSaturated && run->saturated)) stats.merge(run->healthy);
    if (scope == kScopeReads) stats.merge(run->reads);
    if (scope == kScopeWrites) stats.merge(run->writes);
    if (scope == kScopeFaults) stats.merge(run->under_faults);
    if (run->by_fault.contains(scope)) stats.merge(run->by_fault.at(scope));
  }
  return stats;
}

Samples all_figure_samples(const FigureId& figure, const std::vector<Repetition>& repetitions) {
  Samples samples;
  for (const Repetition& runs : repetitions) {
    if (metric_info(figure.metric).of_requests()) {
      add_request_sample(figure, runs, samples);
    } else if (figure.metric == Metric::kWriteGap) {
      add_gap_samples(figure.scope, runs, samples);
    } else if (figure.metric == Metric::kRestart || figure.metric == Metric::kCatchUp) {
      for (const Performance* run : runs)
        std::ranges::copy(figure.metric == Metric::kRestart ? run->restarts : run->catch_ups,
                          std::back_inserter(samples));
    } else {
      add_run_sample(figure, runs, samples);
    }
  }
  return samples;
}

Samples figure_samples(const FigureId& figure, const std::vector<Repetition>& repetitions) {
  Samples samples = all_figure_samples(figure, repetitions);
  if (std::ranges::count(samples, ValueBound::kExact, &Measurement::bound) > 0)
    std::erase_if(samples,
                  [](const Measurement& sample) { return sample.bound == ValueBound::kAtMost; });
  return samples;
}

std::string_view bound_name(ValueBound bound) {
  return bound == ValueBound::kExact     ? "exact"
         : bound == ValueBound::kAtLeast ? "at-least"
                                         : "at-most";
}

std::string measurement_text(const Measurement& value, MetricUnit unit) {
  const char* sign = value.bound == ValueBound::kExact     ? ""
                     : value.bound == ValueBound::kAtLeast ? ">= "
                                                           : "<= ";
  return sign + quantity_text(value.value, unit);
}

}  // namespace assay
