#include "harness/testing/oracle/model_target.h"
#include "harness/testing/testing_detection.h"
#include "harness/testing/testing_property.h"

namespace assay::testing_detection {
namespace {

TEST_F(Detection, NoErrorPassesInAWorkloadOfAStoreWithoutTokens) {
  using enum oracle::Data;
  const auto [first, last] = seeds_to_run(3);
  for (seed_ = first; seed_ <= last; ++seed_) {
    for (const auto& [data, workload] : {std::pair(kLog, "log"),
                                         {kQueue, "queue"},
                                         {kKeys, "register"},
                                         {kKeys, "set"},
                                         {kKeys, "counter"},
                                         {kKeys, "bank"}}) {
      oracle::Truth truth;
      const oracle::Design design{oracle::Shape::kQuorum, data, Durability::kSync};
      use_model(design, truth);
      EXPECT_TRUE(test(oracle::kModelTarget, workload)) << workload;
    }
  }
}

}  // namespace
}  // namespace assay::testing_detection
