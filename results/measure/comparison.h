// TargetComparison: the runs of several targets side by side. Plain data, and the forms it is
// written in.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "results/assessment/assess.h"
#include "results/measure/requirement.h"
#include "results/measure/significance.h"
#include "results/report/document.h"

namespace assay {

enum class RunRole : uint8_t {
  kScenario,
  kCurve,      // only a point of latency against load
  kUnclaimed,  // measures a fault that the store does not claim to survive, so it may fail
};

struct ComparedRun {
  std::string scenario;
  std::string verdict;  // "valid", ..., "failed"
  std::string witness;  // or the reason
  std::string folder;   // relative to the comparison's; empty if there is none
  RunEvidence evidence;
  Value spec;                              // spec.json
  Value header;                            // of the history
  std::optional<Performance> performance;  // empty: the run was cut short or has no history
  RunRole role = RunRole::kScenario;
  std::string missed_rate;
};

struct LoadPoint {
  int64_t offered = 0;  // per second
  double answered = 0;
  Nanos p50, p99;
};

struct ComparedTarget {
  std::string name;
  std::string verdict;
  std::vector<std::string> skipped;  // "partition: why"
  std::vector<ComparedRun> runs;
  RequirementResults requirements;
  std::vector<GuaranteeResult> certified;  // if read from a certificate under today's rules
  std::string store_version;               // as the store prints it; empty: not known
  int lost_hosts = 0;                      // runs that were repeated for that

  // The Nth holds the Nth run of each scenario that measures the figure. Points into `runs`.
  std::vector<Repetition> repetitions(const FigureId& figure) const;
  std::set<std::string> scenarios_for(const FigureId& figure) const;  // one more repetition of it
  std::map<std::string, int> runs_of_scenarios() const;
  std::vector<LoadPoint> load_curve() const;  // by rising rate
  const Value& header() const;                // of its first history
  std::string load() const;
  const ComparedRun* deciding_run() const;  // null for a valid target
  std::string protocol() const;
  std::string claims() const;   // whether or not these runs tested them
  std::string version() const;  // the store's own, or else the hashes of its programs
  std::string machine() const;
  std::string date() const;  // "2026-01-02", or the first and the last day
};

struct ComparedFigure {
  struct Cell {
    Samples samples;
    Difference difference = Difference::kUndetermined;  // from the first target
    std::optional<Ratio> ratio;
  };
  FigureId id;
  std::vector<Cell> cells;  // by target
};

struct ComparedGuarantee {
  struct Cell {
    std::string verdict = "not tested";
    std::string folder;  // of the run with the witness
  };
  std::string clause;  // a guarantee's id
  std::string label;
  std::vector<Cell> cells;  // by target
};

struct TargetComparison {
  std::vector<ComparedTarget> targets;          // the first is the baseline
  std::vector<std::string> spec_differences;    // sentences
  std::vector<std::string> unequal_conditions;  // those of them that are not about a store itself
  std::vector<std::string>
      unequal_settings;            // and those of options that several of the stores have
  std::vector<std::string> notes;  // on bottlenecks and what was skipped
  std::vector<ComparedGuarantee> guarantees;
  std::vector<ComparedFigure> figures;

  // Its runs are valid, but did not test every guarantee under its required faults.
  bool is_untested(size_t target) const;
};

TargetComparison make_comparison(std::vector<ComparedTarget> targets,
                                 const std::vector<std::string>& requirements);

Value comparison_to_value(const TargetComparison& comparison);
std::string_view comparison_schema();
std::string comparison_verdicts(const TargetComparison& comparison);  // "raft VALID, etcd INVALID"
std::string comparison_summary_text(const TargetComparison& comparison, const TextOptions& options);
std::string comparison_text(const TargetComparison& comparison, const TextOptions& options);
std::string comparison_markdown(const TargetComparison& comparison);
std::string comparison_html(const TargetComparison& comparison);

}  // namespace assay
