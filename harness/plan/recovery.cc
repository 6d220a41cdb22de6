#include "harness/plan/recovery.h"

#include <algorithm>

#include "checkers/claims/claims.h"
#include "checkers/cluster/recovery_time.h"
#include "harness/plan/plan.h"

namespace assay {

RecoveryTimes recovery_times(const ClusterPlan& plan, Nanos origin) {
  const TestSpec& spec = plan.spec;
  const Claims claims = plan.target->claims();
  RecoveryTimes times{.stated = spec.recovery_time.value_or(claims.recovery_time)};
  if (const auto given = spec.thresholds.find("gap_ms_max"); given != spec.thresholds.end()) {
    times.gap_max = milliseconds(given->second);
  } else if (times.stated > Nanos{}) {
    times.gap_max = times.stated + spec.op_timeout;  // see gap_allowed()
  } else {
    const Timing timing{claims.election_timeout_min, spec.op_timeout};
    times.gap_max = std::max(kDefaultGapMax, gap_allowed(timing)) + plan.fill.extra_time();
  }
  times.outage_limit = outage_limit(std::max(times.gap_max, times.stated));
  times.latest = origin + spec.deadline - std::min(spec.deadline / 2, seconds(60));
  times.audit = {audit_time(times.gap_max, spec.op_timeout, claims.rejoin_time) + seconds(1),
                 times.latest};
  return times;
}

}  // namespace assay
