// One side of a comparison: which of its runs make up a figure, and what they say about it.
#include <algorithm>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "results/files/run_info.h"
#include "results/measure/comparison.h"
#include "results/report/markup.h"

namespace assay {
namespace {

using ComparedRuns = std::vector<const ComparedRun*>;

const Performance& measured_in(const ComparedRun& run) {
  static const Performance nothing;
  return run.performance ? *run.performance : nothing;
}

void prefer_runs(ComparedRuns& runs, const auto& is_wanted) {
  const auto is_other = [&](const ComparedRun* run) { return !is_wanted(measured_in(*run)); };
  if (!std::ranges::all_of(runs, is_other)) std::erase_if(runs, is_other);
}

// The others have the simulated disk, which is slower.
bool has_real_disk(const Performance& run) {
  return std::ranges::count(run.faults, FaultEffect::kPowerLoss, &FaultInterval::effect) == 0;
}

// Then each sample must hold every scenario.
bool depends_on_faults(const FigureId& figure) {
  return figure.scope == kScopeFaults || figure.metric == Metric::kLostWrites ||
         figure.metric == Metric::kStaleness;
}

std::map<std::string, Repetition> runs_by_scenario(const ComparedTarget& target,
                                                   const FigureId& figure) {
  ComparedRuns runs;
  for (const ComparedRun& run : target.runs)
    if ((run.role == RunRole::kScenario ||
         (run.role == RunRole::kUnclaimed && names_fault_kind(figure))) &&
        !all_figure_samples(figure, {Repetition{&measured_in(run)}}).empty())
      runs.push_back(&run);
  const MetricInfo& info = metric_info(figure.metric);
  if (info.is_rate() || info.of_requests() || figure.metric == Metric::kRestart ||
      figure.metric == Metric::kCatchUp)
    prefer_runs(runs, has_real_disk);
  if (info.is_rate() || info.of_requests())
    prefer_runs(runs, [&](const Performance& run) { return run.saturated == info.is_rate(); });
  std::map<std::string, Repetition> all;
  for (const ComparedRun* run : runs) all[run->scenario].push_back(&measured_in(*run));
  return all;
}

}  // namespace

std::vector<Repetition> ComparedTarget::repetitions(const FigureId& figure) const {
  const auto scenarios = runs_by_scenario(*this, figure);
  size_t fewest = SIZE_MAX, most = 0;
  for (const auto& [name, measured] : scenarios) {
    fewest = std::min(fewest, measured.size());
    most = std::max(most, measured.size());
  }
  std::vector<Repetition> all(depends_on_faults(figure) ? std::min(fewest, most) : most);
  for (const auto& [name, measured] : scenarios)
    for (size_t i = 0; i < measured.size(); ++i) all[i % all.size()].push_back(measured[i]);
  return all;
}

std::set<std::string> ComparedTarget::scenarios_for(const FigureId& figure) const {
  const size_t count = repetitions(figure).size();
  std::set<std::string> names;
  for (const auto& [name, measured] : runs_by_scenario(*this, figure))
    if (measured.size() >= count) names.insert(name);
  return names;
}

std::map<std::string, int> ComparedTarget::runs_of_scenarios() const {
  std::map<std::string, int> counts;
  for (const ComparedRun& run : runs)
    if (run.performance && run.role != RunRole::kCurve) ++counts[run.scenario];
  return counts;
}

std::vector<LoadPoint> ComparedTarget::load_curve() const {
  std::map<int64_t, std::pair<RequestStats, Nanos>> by_rate;
  for (const ComparedRun& run : runs)
    if (const Performance& one = measured_in(run);
        one.rate > 0 && has_real_disk(one) && one.healthy.answered > 0) {
      by_rate[one.rate].first.merge(one.healthy);
      by_rate[one.rate].second += one.healthy_time;
    }
  std::vector<LoadPoint> points;
  for (const auto& [rate, total] : by_rate) {
    const auto& [requests, time] = total;
    points.push_back({rate, requests.answered / to_seconds(time), requests.latency.quantile(0.5),
                      requests.latency.quantile(0.99)});
  }
  return points;
}

const Value& ComparedTarget::header() const {
  static const Value none;
  for (const ComparedRun& run : runs)
    if (run.header.is_object()) return run.header;
  return none;
}

std::string ComparedTarget::load() const {
  std::set<std::string> loads, rates;
  for (const ComparedRun& run : runs) {
    if (!run.spec["workload"].is_string() || run.role == RunRole::kCurve) continue;
    const int64_t bytes = run.header.int_or("value_bytes", 0);
    if (run.header.is_object())
      loads.insert(fmt::format("{}, {} values, {} clients, {}",
                               run.header.text_or("load_shape", run.spec["workload"].as_text()),
                               bytes > 0 ? fmt::format("{}-byte", bytes)
                               : run.spec.bool_or("vary_values", false) ? "varied"
                                                                        : "tiny",
                               run.spec.int_or("concurrency", 0),
                               report::counted(run.spec.int_or("nodes", 0), "node", "nodes")));
    if (run.spec["rate"].is_int()) rates.insert(report::grouped(run.spec["rate"].as_int()) + "/s");
  }
  if (loads.size() != 1)
    return loads.empty() ? "not recorded" : fmt::format("{} different loads", loads.size());
  return *loads.begin() +
         (rates.empty() ? "" : fmt::format("; latency at {}", fmt::join(rates, " and ")));
}

const ComparedRun* ComparedTarget::deciding_run() const {
  const auto run = std::ranges::find_if(runs, [&](const ComparedRun& one) {
    return one.verdict == verdict &&
           (one.role != RunRole::kUnclaimed || verdict == to_string(Status::kFailed));
  });
  return verdict == "valid" || run == runs.end() ? nullptr : &*run;
}

std::string ComparedTarget::protocol() const {
  return std::string(header().text_or("protocol", "not recorded"));
}

std::string ComparedTarget::claims() const {
  const Value& header = this->header();
  if (!header["claims"].is_object()) return "not recorded";
  const std::string isolation = claimed::isolation(header);
  const Durability durable = claimed::durable(header);
  return fmt::format("{} reads{}{}{}", choice_name(claimed::read(header)),
                     claimed::guarded_write(header) ? ", conditional writes" : "",
                     isolation.empty() ? "" : fmt::format(", {} transactions", isolation),
                     durable == Durability::kSync      ? ", survives power loss"
                     : durable == Durability::kProcess ? ", survives crashes"
                                                       : "");
}

std::string ComparedTarget::version() const {
  if (!store_version.empty()) return store_version;
  std::set<std::string> programs;
  for (const ComparedRun& run : runs) {
    RunInfo info;
    take_spec(run.spec, info);
    for (const auto& [program, hash] : info.binaries)
      programs.insert(fmt::format("{} {:.8}", program, hash.substr(hash.find(':') + 1)));
  }
  return programs.empty() ? "not recorded" : fmt::to_string(fmt::join(programs, ", "));
}

std::string ComparedTarget::machine() const {
  std::set<std::string> machines;
  for (const ComparedRun& run : runs)
    if (const Value& origin = run.spec["run"]; origin["environment"].is_string())
      machines.insert(fmt::format("{} ({})", origin["host"].text_or("name", "unnamed"),
                                  origin["environment"].as_text()));
  return machines.empty() ? "not recorded" : fmt::to_string(fmt::join(machines, "; "));
}

std::string ComparedTarget::date() const {
  std::set<std::string_view> days;
  for (const ComparedRun& run : runs)
    if (const std::string_view started = run.spec["run"].text_or("started", ""); !started.empty())
      days.insert(started.substr(0, started.find('T')));
  if (days.empty()) return "not recorded";
  return days.size() == 1 ? std::string(*days.begin())
                          : fmt::format("{} to {}", *days.begin(), *days.rbegin());
}

}  // namespace assay
