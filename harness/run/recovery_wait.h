// The load between the last heal and the final reads. It lasts until the store serves again, so
// that an outage is measured to its end.
#pragma once

#include <functional>

#include "workloads/gen/generator.h"

namespace assay {

struct RecoveryWait {
  int nodes = 0;
  Nanos usual;            // the wait for every node to serve; some stores' followers never do
  Nanos limit;            // the wait for every node to answer, and for a write to be decided
  Nanos latest = kNever;  // the time of the run at which the second wait ends in any case
  // False if the second wait is pointless, such as for a node that has crashed.
  std::function<bool()> can_recover = [] { return true; };
  bool leader_only = false;  // it has recovered once one node serves and all others refuse
};

Gen until_recovered(RecoveryWait wait, Gen load);

}  // namespace assay
