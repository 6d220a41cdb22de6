#include "results/measure/comparison.h"

#include <algorithm>
#include <set>

#include "checkers/base/formatting.h"
#include "results/report/markup.h"

namespace assay {
namespace {

using ComparedTargets = std::vector<ComparedTarget>;
using SpecValues = std::map<std::string, std::set<std::string>>;  // option -> its values in any run

void add_spec_values(const Value& object, SpecValues& values) {
  static const std::set<std::string_view> irrelevant = {"target",  "run",     "set",    "deadline",
                                                        "bin_dir", "require", "expect", "out"};
  if (!object.is_object()) return;
  for (const auto& [key, value] : object.as_object())
    if (!irrelevant.contains(key.text()))
      values[std::string(key.text())].insert(value.is_string() ? std::string(value.as_text())
                                                               : value.to_json());
}

SpecValues spec_values(const ComparedTarget& target) {
  SpecValues values;
  for (const ComparedRun& run : target.runs) {
    if (run.role == RunRole::kCurve) continue;
    add_spec_values(run.spec, values);
    add_spec_values(run.spec["set"], values);
    if (const Value& bytes = run.header["value_bytes"]; bytes.is_int())
      values["bytes in a value, up to claims.value_bytes_max"].insert(bytes.to_json());
    const Value& origin = run.spec["run"];
    if (!origin["host"].is_null()) values["host"].insert(origin["host"].to_json());
    if (!origin["binaries"].is_array()) continue;
    for (const Value& binary : origin["binaries"].as_array())
      values["programs"].insert(
          fmt::format("{} {:.15}", binary.text_or("name", ""), binary.text_or("hash", "")));
  }
  return values;
}

int64_t stores_with(const std::string& option, const ComparedTargets& targets) {
  return std::ranges::count_if(targets, [&](const ComparedTarget& target) {
    return option.starts_with(fmt::format("{}.", target.header().text_or("target", "")));
  });
}

void find_spec_differences(const ComparedTargets& targets, TargetComparison& comparison) {
  std::vector<SpecValues> values(targets.size());
  std::ranges::transform(targets, values.begin(), spec_values);
  SpecValues options;
  for (const SpecValues& one : values) options.insert(one.begin(), one.end());
  for (const auto& [option, first] : options) {
    bool differs = false;
    std::vector<std::string> parts;
    for (size_t i = 0; i < targets.size(); ++i) {
      const std::set<std::string>& own = values[i][option];
      differs |= own != first;
      if (own.empty()) continue;
      parts.push_back(fmt::format(
          "{} for {}",
          own.size() > 4 ? fmt::format("{} different values", own.size())
                         : report::shortened(fmt::to_string(fmt::join(own, " / ")), 160),
          targets[i].name));
    }
    if (!differs) continue;
    comparison.spec_differences.push_back(fmt::format(
        "{}: {}{}", option, fmt::join(parts, "; "), parts.size() < targets.size() ? " only" : ""));
    const int64_t stores = stores_with(option, targets);
    if (stores > 1) comparison.unequal_settings.push_back(comparison.spec_differences.back());
    if (stores == 0 && option != "programs")
      comparison.unequal_conditions.push_back(comparison.spec_differences.back());
  }
}

std::string bottleneck_note(const CpuLoad& cpu) {
  const double harness = cpu.driver + cpu.client_programs;
  const bool machine_busy = cpu.shared_cores > 0 && harness + cpu.servers > 0.75 * cpu.shared_cores;
  if (cpu.shared_cores > 0 && cpu.others > 0.4 * cpu.shared_cores)
    return fmt::format(
        "other programs took about {:.1f} of the {} cores, so the store may be faster", cpu.others,
        cpu.shared_cores);
  if (cpu.driver > 0.85)
    return fmt::format(
        "Assay was the bottleneck ({:.0f}% of its one core), so the store may be faster",
        100 * cpu.driver);
  if (cpu.client_programs > cpu.servers && (machine_busy || cpu.client_programs > 0.85))
    return fmt::format(
        "the client programs may have been the bottleneck ({:.1f} cores against the servers' "
        "{:.1f})",
        cpu.client_programs, cpu.servers);
  if (machine_busy && harness > cpu.servers / 4)
    return fmt::format(
        "Assay and its clients took {:.1f} of the {} cores that they shared with the servers, so "
        "the "
        "store may be faster with --hosts",
        harness, cpu.shared_cores);
  return "";
}

bool is_of_saturated_runs(const FigureId& figure, const ComparedTarget& target) {
  const std::vector<Repetition> repetitions = target.repetitions(figure);
  return !repetitions.empty() && repetitions.front().front()->saturated;
}

// The latency of a saturated store is mostly queueing.
bool has_same_load(const FigureId& figure, const ComparedTarget& one, const ComparedTarget& other) {
  return !metric_info(figure.metric).of_requests() ||
         is_of_saturated_runs(figure, one) == is_of_saturated_runs(figure, other);
}

void add_target_notes(const ComparedTarget& target, std::vector<std::string>& notes) {
  const auto note = [&](const std::string& text) { notes.push_back(target.name + ": " + text); };
  for (const ComparedRun& run : target.runs) {
    if (run.role != RunRole::kScenario || run.missed_rate.empty()) continue;
    note(fmt::format("reached only {}, so its latency is mostly queueing: lower --rate",
                     run.missed_rate));
    break;
  }
  for (const std::string& line : target.skipped) note("skipped " + line);
  if (target.lost_hosts > 0)
    note(report::counted(target.lost_hosts, "run", "runs") +
         " lost a host, and had to be repeated");
  RequestStats healthy;
  std::string bottleneck;
  size_t unmeasured = 0;
  int64_t leaderless = 0;
  bool saturated = false, fixed_rate = false;
  for (const ComparedRun& run : target.runs) {
    unmeasured += !run.performance;
    if (!run.performance) continue;
    leaderless += std::ranges::count_if(run.performance->faults, missed_its_leader);
    healthy.merge(run.performance->healthy);
    (run.performance->saturated ? saturated : fixed_rate) = true;
    if (bottleneck.empty() && run.performance->cpu)
      bottleneck = bottleneck_note(*run.performance->cpu);
  }
  if (leaderless > 0)
    note(report::counted(leaderless, "fault", "faults") +
         " hit a random node because no leader was known, and gave no write gap; report the leader "
         "in `status`, or name victims as in --nemesis kill:one");
  if (!bottleneck.empty()) note(bottleneck);
  if (fixed_rate && !saturated)
    note("no run used --rate max, so throughput shows the offered rate and not the capacity");
  if (is_of_saturated_runs({Metric::kP50}, target))
    note(fmt::format("no run {}had a fixed rate, so latency is that of a saturated store",
                     fixed_rate ? "on the real disk " : ""));
  if (healthy.redirected * 10 > healthy.answered)
    note(fmt::format(
        "followers refused {}% of the requests, because each client stays on one node; these cost "
        "CPU but do not count as throughput",
        100 * healthy.redirected / (healthy.redirected + healthy.answered + healthy.errors)));
  if (unmeasured > 0)
    note(fmt::format("{} of {} runs have no complete history and were not measured", unmeasured,
                     target.runs.size()));
  if (target.repetitions({}).size() == 1)
    note("one repetition cannot tell a difference from noise");
}

std::vector<FigureId> figures_to_compare(const ComparedTargets& targets) {
  std::set<std::string> faults, power_losses;
  bool saturated = false;
  for (const ComparedTarget& target : targets) {
    for (const ComparedRun& run : target.runs) {
      if (!run.performance) continue;
      saturated |= run.performance->saturated;
      for (const FaultInterval& fault : run.performance->faults) {
        faults.insert(fault.kind);
        if (fault.effect == FaultEffect::kPowerLoss) power_losses.insert(fault.kind);
      }
    }
  }
  std::vector<FigureId> ids{{Metric::kThroughput}, {Metric::kLostWrites}, {Metric::kStaleness},
                            {Metric::kCpuPerOp},   {Metric::kMemory},     {Metric::kDisk},
                            {Metric::kRestart},    {Metric::kCatchUp}};
  for (const std::string& fault : power_losses)
    ids.insert(ids.begin() + 2, {Metric::kLostWrites, fault});
  if (!faults.empty()) ids.push_back({Metric::kWriteGap, kScopeLeader});
  for (const std::string& fault : faults) ids.push_back({Metric::kWriteGap, fault});
  const auto add_requests = [&](const char* scope) {
    for (const MetricInfo& info : all_metrics())
      if (info.of_requests()) ids.push_back({info.metric, scope});
  };
  for (const char* scope : {"", kScopeReads, kScopeWrites}) add_requests(scope);
  if (!faults.empty()) add_requests(kScopeFaults);
  if (saturated) add_requests(kScopeSaturated);
  return ids;
}

ComparedFigure compare_figure(const FigureId& id, const ComparedTargets& targets) {
  ComparedFigure figure{id};
  const double resolution = metric_info(id.metric).resolution;
  const bool baseline_repeated = targets.front().repetitions(id).size() > 1;
  for (const ComparedTarget& target : targets) {
    const auto repetitions = target.repetitions(id);
    ComparedFigure::Cell cell{figure_samples(id, repetitions)};
    if (!figure.cells.empty() && baseline_repeated && repetitions.size() > 1 &&
        has_same_load(id, targets.front(), target)) {
      cell.difference = test_difference(figure.cells.front().samples, cell.samples, resolution);
      cell.ratio.emplace(figure.cells.front().samples, cell.samples, resolution);
    }
    figure.cells.push_back(std::move(cell));
  }
  return figure;
}

RequirementResult check_in(const Requirement& requirement, const ComparedTargets& targets,
                           size_t target) {
  if (!requirement.relative)
    return check_requirements({requirement.text}, targets[target].repetitions(requirement.figure))
        .front();
  const auto cells = compare_figure(requirement.figure, targets).cells;
  if (!has_same_load(requirement.figure, targets[0], targets[target])) return {requirement};
  RequirementResult result = check_ratio(requirement, cells[0].samples, cells[target].samples);
  result.is_baseline = target == 0;
  return result;
}

std::vector<GuaranteeResult> guarantees_of(const ComparedTarget& target) {
  std::vector<RunEvidence> runs;
  for (const ComparedRun& run : target.runs) {
    if (run.role == RunRole::kUnclaimed) continue;
    runs.push_back(run.evidence);
    runs.back().run_folder = run.folder;
  }
  // Only a certificate compares kinds of token, but a store that names its kind may have others.
  const Value& header = target.header();
  const std::vector<std::string> token_kinds(header["token_kind"].is_null() ? 0 : 2, "any");
  std::vector<GuaranteeResult> rows =
      assess(obligations_of(header, token_kinds), runs).actual.guarantees;
  for (GuaranteeResult& row : rows) {
    const auto certified = std::ranges::find(
        target.certified, row_id(row.guarantee, row.level),
        [](const GuaranteeResult& one) { return row_id(one.guarantee, one.level); });
    if (certified != target.certified.end()) row.status = certified->status;
  }
  return rows;
}

std::vector<ComparedGuarantee> compare_guarantees(const ComparedTargets& targets) {
  std::map<std::pair<Guarantee, std::string>, ComparedGuarantee> rows;
  for (size_t i = 0; i < targets.size(); ++i) {
    for (const GuaranteeResult& result : guarantees_of(targets[i])) {
      const std::string id = row_id(result.guarantee, result.level);
      ComparedGuarantee& row = rows[{result.guarantee, id}];
      row.clause = id;
      row.label = guarantee_label(result.guarantee,
                                  result.guarantee == Guarantee::kWorkload ? result.level : "");
      row.cells.resize(targets.size(), {std::string(to_string(Status::kNotClaimed))});
      row.cells[i] = {std::string(to_string(result.status)),
                      result.status >= Status::kUnknown ? result.run_folder : ""};
    }
  }
  std::vector<ComparedGuarantee> all;
  all.reserve(rows.size());
  for (auto& [guarantee, row] : rows) all.push_back(std::move(row));
  return all;
}

}  // namespace

bool TargetComparison::is_untested(size_t target) const {
  const std::string_view valid = to_string(Status::kValid);
  const auto any_is = [&](std::string_view verdict) {
    return std::ranges::any_of(
        guarantees, [&](const auto& row) { return row.cells[target].verdict == verdict; });
  };
  return targets[target].verdict == valid &&
         (!any_is(valid) || any_is(ComparedGuarantee::Cell().verdict));
}

TargetComparison make_comparison(std::vector<ComparedTarget> targets,
                                 const std::vector<std::string>& requirements) {
  TargetComparison comparison;
  find_spec_differences(targets, comparison);
  for (ComparedTarget& target : targets) {
    target.requirements.clear();
    for (const std::string& text : requirements)
      if (const auto requirement = parse_requirement(text))
        target.requirements.push_back(check_in(*requirement, targets, &target - targets.data()));
    add_target_notes(target, comparison.notes);
  }
  comparison.guarantees = compare_guarantees(targets);
  for (const FigureId& id : figures_to_compare(targets))
    comparison.figures.push_back(compare_figure(id, targets));
  comparison.targets = std::move(targets);
  return comparison;
}

}  // namespace assay
