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
// earlier releases have kNoFaults, kLowRate and kWithout.
enum class Control : uint8_t { kNoFaults, kAgain, kExt4, kUntraced, kLowRate, kWithout };
inline constexpr const char* kControlNames[] = {"no-faults", "again",    "ext4",
                                                "untraced",  "low-rate", "without"};

// Why a suite has made a run.
enum class RunSource : uint8_t {
  kChecklist,  // the suite owes it
  kSoak,       // likewise, but it runs beside all others
  kMakeUp,     // for goals that those runs left open
  kWritten,    // the search, with a test case of the profile
  kDrawn,      // the search, with a run that nobody wrote
};
inline constexpr const char* kRunSourceNames[] = {"checklist", "soak", "make-up", "written",
                                                  "drawn"};

// Why only the violations of a run count.
enum class SetAside : uint8_t {
  kNo,
  kRetried,      // a later attempt has replaced it
  kRepeat,       // it looked for a failure that was seen before
  kDiagnosis,    // it was to explain a failure
  kTraced,       // tracing breaks the store
  kSearch,       // no goal depends on it
  kMissedGoals,  // it did not make up for them, so they are still open
};

struct ControlRun {
  Control control = Control::kAgain;
  std::string of;  // the test case
};

// What a test case was meant to do. It tells a vacuous guarantee from one that was not tested.
struct RunPurpose {
  RunSource source = RunSource::kChecklist;
  std::string origin;           // the profile's test case, if the run has another name
  std::set<std::string> goals;  // that a make-up is for
  bool is_traced = false;
  std::set<std::string> checks;
  std::set<FaultEffect> faults;
  // Its power losses are harsher than the store claims to survive, so what they cause is a warning.
  bool beyond_claims = false;
  bool repeats_failure = false;  // of an earlier night or of this suite; only its findings count
  std::optional<ControlRun> control_run;
  // Of a run from before the suite found that tracing breaks the store, and began again: the
  // fingerprints of the crashes that showed only in traced runs.
  std::optional<std::set<std::string>> tracer_crashes;
  // In the certificates of earlier releases, the test cases that shared its cluster.
  std::set<std::string> packed = {};  // NOLINT(readability-redundant-member-init): explicit
  // The triggers that it leaves out, and what it therefore does not test.
  Triggers avoided = {};  // NOLINT(readability-redundant-member-init): explicit
  ItemSet left_out = {};  // NOLINT(readability-redundant-member-init): explicit
  // The operations and presets that it could do without.
  ItemSet optional = {};  // NOLINT(readability-redundant-member-init): explicit

  bool is_search() const { return source == RunSource::kWritten || source == RunSource::kDrawn; }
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
  bool is_safety_undecided = false;
  RunPurpose purpose;

  std::string name;  // of the test case, or else the run's folder
  std::string run_folder;
  int64_t operations = 0;                // that succeeded
  std::optional<Guarantee> control_for;  // of a negative control: what it must violate
  std::string token_kind;                // where the store has several
  std::string pair;                      // equal for runs that differ only in their token kind
  SetAside set_aside = SetAside::kNo;
  std::string workload;
  std::set<PlantedKind> undetected;  // in some history of its workload

  Status outcome() const;
  bool counts() const { return set_aside == SetAside::kNo; }
  std::string cluster() const { return name + " " + run_folder; }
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

// Whether the last attempt of a test case counts. The scheduler and the certificate both ask here.
SetAside why_set_aside(const RunEvidence& run);

// Fills in the members up to `is_safety_undecided`.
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
