// The deck of partitions: for a cluster size, each distinct shape with the leader on each distinct
// side. Dealing the whole deck covers what random shapes reach only by luck.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "nemesis/schedule/steps.h"

namespace assay {

struct PartitionCard {
  std::string name;  // "5 nodes, 2|3, leader in the minority"; certificates count cards by it
  std::string_view shape;
  int leader_rank = 0;  // as in LeaderPlace
  int group = 0;
  bool tests_claim = false;
};

// Without a leader there is one card for each shape. Empty for a single node.
std::vector<PartitionCard> partition_deck(const SequenceMeans& means);
// That deck for the main group, and again for each group like it, such as the other shards.
std::vector<PartitionCard> partition_decks(const SequenceMeans& means, const Topology& topology);

// Cuts the card's links around the current leader, and keeps them cut until that has been tested.
void deal_partition(const PartitionCard& card, Steps& steps);

}  // namespace assay
