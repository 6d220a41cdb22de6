// The items of an inventory that a run is meant to test. checkers/cluster/exercised.h finds those
// that it did.
#pragma once

#include "checkers/claims/item_id.h"
#include "harness/plan/plan.h"

namespace assay {

ItemSet planned_items(const Plan& plan);
// Those of them that the run's settings decide.
ItemSet configured_items(const Plan& plan);

// By another run, so this one may leave out its audit or restore. A soak leaves out nothing.
bool is_covered(const Plan& plan, const ItemId& item);

ItemId item_of(const Nemesis& nemesis, const Plan& plan);

// The selector that is sure to hit a group's leader, such as "shard2.leader".
std::string selector_of_leader(const NodeGroup& group, const Claims& claims);

// The size of the messages that test value_bytes_max; 0 unless the load has a log or a queue.
int64_t largest_message_bytes(const Plan& plan);

}  // namespace assay
