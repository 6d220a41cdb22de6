#include "harness/suite/choosing/next_run.h"

#include "harness/suite/choosing/checklist.h"
#include "harness/suite/choosing/diagnosis.h"
#include "harness/suite/choosing/search.h"
#include "harness/suite/choosing/tracer_trials.h"

namespace assay {
namespace {

bool has_seen_enough(const TestPlan& plan, const Records& records) {
  return records.failed_starts() > 1 || (plan.policy.fail_fast && records.has_new_failure());
}

}  // namespace

std::optional<PlannedRun> next_run(const TestPlan& plan, const Records& records, TimeLeft time) {
  const SuiteState suite{plan, records, time};
  if (has_seen_enough(plan, records)) return trial_that_decides(suite);
  for (const auto source : {trial_that_decides, rerun_within_claims,  // the verdict may change
                            next_on_checklist, make_up_for_open_goal,
                            rerun_that_explains,  // for a tenth of the time
                            next_in_search})      // for all that is left
    if (auto run = source(suite)) return run;
  return std::nullopt;
}

bool must_stop(const TestPlan& plan, const Records& records) {
  const TracerTrials trials = tracer_trials(plan, records);
  return !trials.holds_verdict && (trials.blamed || has_seen_enough(plan, records));
}

}  // namespace assay
