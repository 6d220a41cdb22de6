// From the evidence of runs to a status for each guarantee and one verdict. Every command and page
// gets its verdicts here. No I/O, and no names of targets, workloads or faults.
//
// Adding a finding or removing evidence never improves a status, except that a known crash
// or outage excuses its own run for being inconclusive.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "results/assessment/evidence.h"
#include "results/assessment/failure_summary.h"
#include "results/assessment/failures.h"
#include "results/assessment/inventory.h"
#include "results/assessment/obligations.h"
#include "results/files/known_failures.h"

namespace assay {

// The reason for the gaps that a trigger leaves.
inline constexpr const char* kAvoidsFailure = "left out to avoid a failure";

struct UntestableFaults {
  // Of the required faults that the machine or the deployment rules out.
  std::map<FaultEffect, std::string> reasons;
  // The faults, guarantees and declared items whose absence does not prevent a valid verdict.
  std::set<std::string> allowed;

  UntestableFaults with_left_out(std::span<const RunEvidence> runs) const;
};

struct RequiredFaultResult {
  FaultEffect fault = FaultEffect::kOther;
  int64_t took_effect = 0;
  bool untestable = false;
  int64_t runs = 0;     // in which it took effect; not stored
  bool is_met = false;  // it has hit the nodes that it must; not stored
};

struct GuaranteeResult {
  Guarantee guarantee = Guarantee::kSingleHistory;
  std::string level;
  Status status = Status::kVacuous;
  bool accepted = false;  // not tested, but only in ways that do not prevent a valid verdict
  std::string reason;     // the witness, or what is missing
  std::string check, test_case, run_folder;  // that decide
  // Of the runs that say something about it.
  int64_t runs = 0, operations = 0, faults_took_effect = 0, faults_healed = 0;
  std::vector<std::string> checks;
  std::vector<RequiredFaultResult> faults;
  std::set<std::string> gaps;  // the names that it lacks in `allowed`; not stored
};

struct Conclusion {
  Status verdict = Status::kVacuous;  // valid, vacuous, unknown, blocked, failed or invalid
  std::string reason;
  std::vector<GuaranteeResult> guarantees;  // as in the obligations
  Inventory inventory = {};                 // with the statuses that the runs give
  // The gaps, also the accepted ones: what the runs left open, and what the rows lack.
  std::vector<std::string> unchecked, untested;
  std::string caveats;  // those in `reason` that are no gaps, each after "; "

  std::vector<std::string> gaps() const;
};

struct RunExcuse {
  std::string test_case, run_folder;
  Excuse excuse;
  std::string fingerprint;  // of a finding that became a portability warning
};

struct Assessment {
  Conclusion actual;
  Conclusion apart_from_known;  // decides the exit code and JUnit
  FailureSummary failures;      // by fingerprint
  std::vector<Failure> new_failures;
  std::vector<RunExcuse> excuses;    // in the order of their causes
  std::vector<std::string> skipped;  // test cases; see counted_in_suite()
};

Assessment assess(const Obligations& obligations, std::span<const RunEvidence> runs,
                  const KnownFailures& known = {}, const UntestableFaults& untestable = {},
                  const Inventory& inventory = {});

// The run without the findings that `known` excuses or that are only warnings. Its outcome() is
// then the next worst, which may be vacuous.
RunEvidence without_excused(RunEvidence run, const KnownFailures& known);

// The same for a run of a suite. One that a known crash or outage may have left vacuous or
// undecided is skipped: it fails nothing, and is evidence for no guarantee.
RunEvidence counted_in_suite(const RunEvidence& run, const KnownFailures& known);

}  // namespace assay
