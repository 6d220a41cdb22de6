// What one run contributes to an assessment.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "checkers/claims/item_id.h"
#include "checkers/cluster/incidents.h"
#include "checkers/cluster/power_losses.h"
#include "checkers/planted/planted_kind.h"
#include "results/assessment/findings.h"
#include "results/assessment/obligations.h"
#include "results/assessment/status.h"
#include "results/files/trigger.h"

namespace assay {

// What a control run changes about the failing test case that it repeats. Only the certificates of
// earlier releases have kNoFaults and kLowRate.
enum class Control : uint8_t { kNoFaults, kAgain, kExt4, kUntraced, kLowRate, kWithout };
inline constexpr const char* kControlNames[] = {"no-faults", "again",    "ext4",
                                                "untraced",  "low-rate", "without"};

// Of a failed test case that runs again, to reach its goals without the failure's trigger.
inline constexpr const char* kSecondChanceSuffix = ".steered";

struct ControlRun {
  Control control = Control::kAgain;
  std::string of;  // the test case
};

// What a test case was meant to do. It tells a vacuous guarantee from one that was not tested.
struct RunPurpose {
  std::set<std::string> checks;
  std::set<FaultEffect> faults;
  // Its power losses are harsher than the store claims to survive, so what they cause is a warning.
  bool beyond_claims = false;
  bool repeats_failure = false;  // of an earlier night or of this suite; only its findings count
  std::optional<ControlRun> control_run;
  // Of a run from before the suite found that tracing breaks the store, and began again: the
  // fingerprints of the crashes that showed only in traced runs.
  std::optional<std::set<std::string>> tracer_crashes;
  // Of a pack: the names of the test cases whose goals its cluster has.
  std::set<std::string> packed = {};  // NOLINT(readability-redundant-member-init): explicit
  // The ids of those with this workload; see ledger.h.
  std::set<std::string> stands_for = {};  // NOLINT(readability-redundant-member-init): explicit
  // The triggers that it leaves out, and what it therefore does not test.
  Triggers avoided = {};  // NOLINT(readability-redundant-member-init): explicit
  ItemSet left_out = {};  // NOLINT(readability-redundant-member-init): explicit
  // The operations and presets that it could do without.
  ItemSet optional = {};  // NOLINT(readability-redundant-member-init): explicit

  // A rerun without a trigger also tests the store. The other control runs only explain.
  bool is_diagnostic() const { return control_run && control_run->control != Control::kWithout; }
};

struct RunEvidence {
  Status completion = Status::kNotRun;  // the run's outcome apart from its findings
  std::string reason;                   // for a completion that is not valid
  // The checks that had something to check, each with the reason if it stayed undecided. Empty
  // for a run that exercised too little.
  std::map<std::string, std::string> checks;
  std::vector<FaultTally> faults;
  ItemSet exercised;
  PowerLosses power_losses;
  Incidents incidents;
  std::vector<RunFinding> findings;
  std::vector<Excuse> excuses;
  std::vector<Unchecked> unchecked;
  RunPurpose purpose;

  std::string name;  // of the test case, or else the run's folder
  std::string run_folder;
  int64_t operations = 0;                // that succeeded
  std::optional<Guarantee> control_for;  // of a negative control: what it must violate
  std::string token_kind;                // where the store has several
  std::string pair;                      // equal for runs that differ only in their token kind
  bool superseded = false;               // by a later attempt: only its findings count
  std::string workload;
  std::set<PlantedKind> undetected;  // in some history of its workload
  std::string pack;                  // equal for the workloads of one run of a pack, or empty

  Status outcome() const;
  std::string cluster() const { return pack.empty() ? name + " " + run_folder : pack; }
  // Those of `exercised` that count: none, unless the run was decided.
  ItemSet tested_items() const;
  int64_t took_effect(FaultEffect effect) const;
  // The findings that may depend on the disk model, without their consequences.
  std::vector<RunFinding> after_modelled_power_loss() const;
  bool precedes_all_faults(const RunFinding& finding) const;
  // Whether it is a negative control that violated its own guarantee.
  bool is_detected() const;
  // Whether a finding is no more than a portability warning.
  bool is_warning(const RunFinding& finding) const;
  // Whether it is a crash that the tracer caused, or an outage beside one. Never a wrong answer.
  bool is_due_to_tracer(const RunFinding& finding) const;
};

// The workloads of a pack have shared their cluster and its faults, so they count as one run.
class DistinctRuns {
 public:
  bool is_new(const RunEvidence& run) { return run.pack.empty() || packs_.insert(run.pack).second; }

 private:
  std::set<std::string> packs_;
};

// Fills in the members up to `unchecked`.
RunEvidence evidence_of(const Verdict& run);

// What one run says of one guarantee, whichever faults it had.
struct RunStatus {
  Status status = Status::kVacuous;  // it says nothing
  std::string check;                 // that decides
  std::string reason;                // unless it is valid
};
RunStatus status_in_run(const RunEvidence& run, const Obligations& obligations,
                        Guarantee guarantee);

}  // namespace assay
