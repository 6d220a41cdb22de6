#include "checkers/cluster/resource_growth.h"

#include <algorithm>
#include <map>
#include <span>

#include "checkers/base/formatting.h"
#include "checkers/cluster/latency.h"
#include "checkers/cluster/soak.h"
#include "checkers/history/vocabulary.h"

namespace assay {
namespace resource_growth {
namespace {

// The first period is the warm-up. Minima ignore the sawtooth of garbage collection and compaction.
constexpr int64_t kPeriods = 5;
using Minima = std::array<int64_t, kPeriods>;
using Samples = std::span<const UsageSample>;

// Every period has to contribute, so that one step, or growth that levels off, is not reported.
bool keeps_growing(const Minima& minima, const ResourceInfo& info) {
  if (std::count(minima.begin() + 1, minima.end(), INT64_MAX) > 0) return false;
  const int64_t growth = minima.back() - minima[1];
  if (growth < std::max(info.units_min * info.unit, minima[1] / 10)) return false;
  for (size_t i = 2; i < minima.size(); ++i)
    if (minima[i] - minima[i - 1] <= growth / 8) return false;
  return true;
}

std::string growth_in(Samples samples, const ResourceInfo& info) {
  const Nanos begin = samples.front().age, span = samples.back().age - begin;
  if (span < kGrowthSpanMin) return "";
  Minima minima;
  minima.fill(INT64_MAX);
  for (const UsageSample& sample : samples) {
    int64_t& least =
        minima[std::min<int64_t>((sample.age - begin) / (span / kPeriods), kPeriods - 1)];
    if (const int64_t amount = sample.amounts[info.resource]; amount >= 0)
      least = std::min(least, amount);
  }
  if (!keeps_growing(minima, info)) return "";
  const Symbol node = samples.front().node;
  return fmt::format("{}{}{}: from {} to {}{} in {} s", info.title, node.empty() ? "" : " of ",
                     node.text(), minima[1] / info.unit, minima.back() / info.unit, info.unit_name,
                     span / kPeriods * (kPeriods - 2) / seconds(1));
}

// Across restarts, or else within one process.
std::string growth_of_node(Samples samples, const ResourceInfo& info) {
  std::string line = growth_in(samples, info);
  for (auto first = samples.begin(); line.empty() && first != samples.end();) {
    const auto end = std::find_if(first, samples.end(),
                                  [&](const UsageSample& one) { return one.pid != first->pid; });
    line = growth_in({first, end}, info);
    first = end;
  }
  return line;
}

// Each restart hides a leak.
bool has_old_process(Samples samples) {
  std::map<int64_t, Nanos> first;
  return std::ranges::any_of(samples, [&](const UsageSample& sample) {
    return sample.age - first.try_emplace(sample.pid, sample.age).first->second >= kGrowthSpanMin;
  });
}

std::optional<Nanos> latency_between(const History& history, Nanos from, Nanos to,
                                     double quantile) {
  constexpr int kRequestsMin = 20;
  LatencyDistribution latency;
  for (size_t id = 0; id < history.size() && history[id].invoke_time() < to; ++id)
    if (const Operation op = history[id];
        op.type() == OpType::kOk && op.f() != f::watch && op.invoke_time() >= from)
      latency.add(op.return_time() - op.invoke_time());
  return latency.count() < kRequestsMin ? std::nullopt : std::optional(latency.quantile(quantile));
}

Nanos first_fault(const History& history) {
  return history.nemesis().empty() ? history.end_time() : history.nemesis().front().invocation.time;
}

// Even the faster requests must be far slower, because a busy machine or a catch-up slows the rest.
std::string slowdown_after_faults(const History& history) {
  std::map<std::string_view, Nanos> phases;
  for (const PhaseChange& change : phase_changes(history)) phases[change.phase] = change.begin;
  if (!phases.contains("recovery") || !phases.contains("final")) return "";
  const auto before = latency_between(history, {}, first_fault(history), 0.5);
  const auto after = [&](double quantile) {
    return latency_between(history, (phases["recovery"] + phases["final"]) / 2, phases["final"],
                           quantile)
        .value_or(Nanos{});
  };
  if (!before || after(0.25) < *before * 5 + milliseconds(10)) return "";
  return fmt::format("median latency: from {} before the first fault to {} after the last heal",
                     format_duration(*before), format_duration(after(0.5)));
}

}  // namespace
}  // namespace resource_growth

std::vector<UsageSample> usage_samples(const History& history) {
  const std::optional<SoakRecord> soak = soak_record(history.header());
  std::vector<UsageSample> samples = soak ? soak->usage : std::vector<UsageSample>();
  for (const auto& [line, position] : history.observations()) {
    if (line.f != f::usage || !line.value["node"].is_string()) continue;
    samples.push_back({line.value["node"].as_symbol(), line.time + (soak ? soak->age : Nanos{}),
                       line.value.int_or("pid", 0)});
    for (const ResourceInfo& info : kResources)
      samples.back().amounts[info.resource] = line.value.int_or(info.member, -1);
  }
  if (const Nanos calm = resource_growth::first_fault(history); soak)
    if (const auto median = resource_growth::latency_between(history, {}, calm, 0.5))
      samples.emplace_back(UsageSample{.age = soak->age + calm}).amounts[kCalmLatency] =
          median->count;
  std::ranges::stable_sort(samples, {}, &UsageSample::age);
  return samples;
}

std::vector<UsageSample> thinned(const std::vector<UsageSample>& samples, Nanos step) {
  std::vector<UsageSample> kept;
  std::map<std::pair<Symbol, int64_t>, size_t> places;
  for (const UsageSample& sample : samples) {
    const auto [place, is_new] = places.try_emplace({sample.node, sample.age / step}, kept.size());
    UsageSample& least = is_new ? kept.emplace_back(sample) : kept[place->second];
    const bool restarted = std::exchange(least.pid, sample.pid) != sample.pid;
    for (size_t i = 0; i < kResourceCount; ++i)
      if (const int64_t amount = sample.amounts[i];
          amount >= 0 && (restarted || least.amounts[i] < 0 || amount < least.amounts[i]))
        least.amounts[i] = amount;
  }
  return kept;
}

std::vector<std::string> growing_resources(const History& history) {
  return measured_growth(history).value_or(std::vector<std::string>());
}

std::optional<std::vector<std::string>> measured_growth(const History& history) {
  const Nanos steady = soak_record(history.header()).value_or(SoakRecord{}).steady_since;
  std::map<std::string_view, std::vector<UsageSample>> by_node;
  for (const UsageSample& sample : usage_samples(history))
    if (sample.age >= steady) by_node[sample.node.text()].push_back(sample);
  std::vector<std::string> lines{resource_growth::slowdown_after_faults(history)};
  bool can_tell = false, has_young_node = false;
  for (const auto& [node, samples] : by_node) {
    can_tell |= samples.back().age - samples.front().age >= kGrowthSpanMin;
    has_young_node |= !node.empty() && !resource_growth::has_old_process(samples);
    for (const ResourceInfo& info : kResources)
      lines.push_back(resource_growth::growth_of_node(samples, info));
  }
  std::erase(lines, "");
  if (has_young_node) can_tell = false;
  return can_tell || !lines.empty() ? std::optional(lines) : std::nullopt;
}

}  // namespace assay
