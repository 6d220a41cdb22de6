#include "nemesis/aim.h"

#include <gmock/gmock.h>

#include "nemesis/faults/partition.h"
#include "nemesis/testing/testing_cluster.h"

namespace assay {
namespace {

class Aiming : public testing::Test {
 protected:
  std::set<std::string> aims(std::string_view shape, GroupType reach) {
    std::set<std::string> all;
    for (int i = 0; i < 100; ++i)
      all.insert(take_aim(shape, cluster_, {reach}, rng_).text(cluster_.topology()));
    return all;
  }
  std::set<std::pair<int, int>> cut_pairs(std::string_view shape) {
    std::set<std::pair<int, int>> pairs;
    for (const Cut& cut : links_of_fault(
             {}, take_aim(shape, cluster_, {GroupType::kExternal}, rng_), cluster_, rng_))
      pairs.insert(std::minmax(cut.from, cut.to));
    return pairs;
  }

  FakeCluster cluster_{6,
                       {{.name = "s1", .kind = "s", .size = 2, .shard = 1},
                        {.name = "s2", .kind = "s", .first = 2, .size = 2, .shard = 2},
                        {.name = "router",
                         .kind = "router",
                         .first = 4,
                         .size = 1,
                         .type = GroupType::kStateless,
                         .leads = false},
                        {.name = "blobs",
                         .kind = "blobs",
                         .first = 5,
                         .size = 1,
                         .type = GroupType::kExternal,
                         .leads = false}}};
  Rng rng_{1};
};

TEST_F(Aiming, DrawsAmongTheGroupsWithinReach) {
  using testing::ElementsAre;
  EXPECT_THAT(aims("one", GroupType::kData), ElementsAre("s1.one", "s2.one"));
  EXPECT_THAT(aims("one", GroupType::kStateless), ElementsAre("router.one", "s1.one", "s2.one"));
  EXPECT_THAT(aims("leader", GroupType::kExternal), ElementsAre("s1.leader", "s2.leader"));
  EXPECT_THAT(aims("s.all", GroupType::kExternal), ElementsAre("s1.all", "s2.all"));
  EXPECT_THAT(aims("s2.follower", GroupType::kData), ElementsAre("s2.follower"));
  for (const char* shape : {"blobs.one", "router.leader", "router.minority"})
    EXPECT_FALSE(shape_within_group(shape, cluster_.topology(), {GroupType::kStateless}).ok())
        << shape;
}

TEST_F(Aiming, AnIsolatedLeaderKeepsOnlyItsRouters) {
  using Pairs = std::set<std::pair<int, int>>;
  cluster_.leader_ = 2;
  EXPECT_EQ(cut_pairs("s2.leader"), (Pairs{{0, 2}, {1, 2}, {2, 3}, {2, 5}}));
  EXPECT_EQ(cut_pairs("router.one").size(), 5U);
  EXPECT_EQ(cut_pairs("router+n1/s2"), (Pairs{{0, 2}, {0, 3}, {2, 4}, {3, 4}}));
  for (const char* shape : {"s/s", "s/", "/s", "s/nobody", "s1/s2/router"})
    EXPECT_FALSE(links_between_sides(shape, cluster_.topology())) << shape;
}

}  // namespace
}  // namespace assay
