// How long the store of a run may be unavailable, and how long the run waits for it.
#pragma once

#include "checkers/timeline/cluster_view.h"

namespace assay {

struct ClusterPlan;

struct RecoveryTimes {
  Nanos stated;        // by --recovery-time, else by the target's claim; 0: by neither
  Nanos gap_max;       // a healthy majority that is silent for longer is unavailable
  Nanos outage_limit;  // an outage is measured for up to this long
  Nanos latest;        // but not past this time of the run, which leaves room before the deadline
  ProgressWait audit;  // a little longer than the checkers allow, so that they can decide
};

// The deadline counts from `origin`.
RecoveryTimes recovery_times(const ClusterPlan& plan, Nanos origin = {});

}  // namespace assay
