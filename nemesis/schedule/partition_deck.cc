#include "nemesis/schedule/partition_deck.h"

#include "checkers/base/formatting.h"
#include "nemesis/faults/partition.h"

namespace assay {

std::vector<PartitionCard> partition_deck(const SequenceMeans& means) {
  struct Side {
    const char* text;  // null: all places are alike
    int rank;
  };
  const int n = means.nodes, half = n / 2, last = n - 1;
  std::vector<PartitionCard> deck;
  const auto add = [&](std::string_view shape, std::string_view title, std::vector<Side> sides) {
    if (!means.has_leader || sides.empty()) sides = {{nullptr, 0}};
    for (const Side& side : sides) {
      std::string name = fmt::format("{} nodes, {}", n, title);
      if (side.text != nullptr) name += fmt::format(", leader {}", side.text);
      deck.push_back({std::move(name), shape, side.rank, 0,
                      means.tolerates_send_only && shape == "send-only"});
    }
  };
  const auto add_split = [&](std::string_view shape, int smaller) {
    std::vector<Side> sides;
    if (2 * smaller < n) sides = {{"in the minority", 0}, {"in the majority", last}};
    add(shape, fmt::format("{}|{}", smaller, n - smaller), std::move(sides));
  };
  if (n < 2) return deck;
  add_split("one", 1);
  if (n >= 4) {
    add_split("halves", half);
    add("majorities-ring", "ring", {});
  }
  if (n >= 3 && n % 2 == 1) add("bridge", "bridge", {{"as the bridge", half}, {"on one side", 0}});
  if (n >= 3 && n % 2 == 0)
    add("bridge", "bridge",
        {{"as the bridge", half}, {"on the larger side", 0}, {"on the smaller side", last}});
  const std::vector<Side> one_way{{"as that node", 0}, {"among the others", last}};
  add("send-only", "send-only node", one_way);
  // Of two nodes, one is receive-only just when the other is send-only.
  if (n >= 3) add("receive-only", "receive-only node", one_way);
  return deck;
}

std::vector<PartitionCard> partition_decks(const SequenceMeans& means, const Topology& topology) {
  std::vector<int> groups;
  for (int i = 0; i < topology.group_count(); ++i)
    if (i == topology.main_group() ||
        (topology[i].type == GroupType::kData && topology[i].size == means.nodes &&
         means.in(topology[i]).has_leader == means.has_leader))
      groups.push_back(i);
  std::vector<PartitionCard> decks;
  for (const int group : groups) {
    for (PartitionCard& card : partition_deck(means)) {
      card.group = group;
      if (groups.size() > 1) card.name.insert(0, topology[group].name + ", ");
      decks.push_back(std::move(card));
    }
  }
  return decks;
}

void deal_partition(const PartitionCard& card, Steps& steps) {
  if (steps.means().has_leader) steps.await_leader(steps.all_but({}));
  steps.then([&card](Steps& s) {
    const int nodes = s.means().nodes;
    const LeaderPlace leader{s.leader() - s.group().first, card.leader_rank};
    s.cut(in_group(placed_partition_cuts(card.shape, nodes, leader, s.rng()), s.group()),
          card.shape);
    s.aim_reads(s.all_but({}));
    // No failover ends the wait here, and a side that wrongly elects a leader needs time to use it.
    if (card.shape == "halves" && nodes % 2 == 0) s.hold(s.tick() * 2);
    s.add(step::Await{step::Condition::kExercised});
  });
}

}  // namespace assay
