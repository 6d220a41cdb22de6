// Which items of an inventory a history shows to have been tested.
#pragma once

#include "checkers/claims/item_id.h"
#include "checkers/timeline/cluster_view.h"

namespace assay {

// Empty for a history from elsewhere, or from a release without inventories.
ItemSet exercised_items(const History& history, const ClusterView& view);

}  // namespace assay
