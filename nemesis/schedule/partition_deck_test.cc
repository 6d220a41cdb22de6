#include "nemesis/schedule/partition_deck.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "nemesis/faults/partition.h"

namespace assay {
namespace {

// What a card looks like whatever the nodes are called: for each node, whether it leads and how
// many of its incoming and outgoing links are cut.
using CardOutline = std::multiset<std::tuple<bool, int64_t, int64_t>>;

CardOutline outline_of(const PartitionCard& card, int nodes, int seed) {
  Rng rng(seed);
  const int leader = seed % nodes;
  const auto cuts = placed_partition_cuts(card.shape, nodes, {leader, card.leader_rank}, rng);
  CardOutline outline;
  for (int node = 0; node < nodes; ++node)
    outline.emplace(node == leader, std::ranges::count(cuts, node, &Cut::to),
                    std::ranges::count(cuts, node, &Cut::from));
  return outline;
}

TEST(PartitionDeck, EachCardIsOneSituationWhateverTheSeedAndNoTwoAreAlike) {
  for (int nodes = 2; nodes <= 7; ++nodes) {
    std::set<CardOutline> outlines;
    const auto deck = partition_deck({.nodes = nodes, .has_leader = true});
    for (const PartitionCard& card : deck) {
      outlines.insert(outline_of(card, nodes, 0));
      for (int seed = 1; seed < 20; ++seed)
        EXPECT_EQ(outline_of(card, nodes, seed), outline_of(card, nodes, 0)) << card.name;
    }
    EXPECT_EQ(outlines.size(), deck.size()) << nodes;
  }
}

TEST(PartitionDeck, NamesSayWhereTheLeaderIs) {
  const auto leader_of = [](int nodes, const std::string& name) {
    const auto deck = partition_deck({.nodes = nodes, .has_leader = true});
    const PartitionCard& card =
        deck.at(std::ranges::find(deck, name, &PartitionCard::name) - deck.begin());
    return *outline_of(card, nodes, 1).rbegin();
  };
  using testing::FieldsAre;
  EXPECT_THAT(leader_of(4, "4 nodes, 2|2"), FieldsAre(true, 2, 2));
  EXPECT_THAT(leader_of(5, "5 nodes, 2|3, leader in the minority"), FieldsAre(true, 3, 3));
  EXPECT_THAT(leader_of(4, "4 nodes, bridge, leader as the bridge"), FieldsAre(true, 0, 0));
  EXPECT_THAT(leader_of(4, "4 nodes, bridge, leader on the smaller side"), FieldsAre(true, 2, 2));
  EXPECT_THAT(leader_of(3, "3 nodes, send-only node, leader as that node"), FieldsAre(true, 2, 0));
  EXPECT_THAT(leader_of(3, "3 nodes, receive-only node, leader as that node"),
              FieldsAre(true, 0, 2));
}

TEST(PartitionDeck, AStoreWithoutALeaderGetsEachShapeOnce) {
  EXPECT_THAT(partition_deck({.nodes = 5}), testing::SizeIs(6));
  EXPECT_THAT(partition_deck({.nodes = 1}), testing::IsEmpty());
}

}  // namespace
}  // namespace assay
