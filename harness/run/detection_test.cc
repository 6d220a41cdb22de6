#include "harness/testing/testing_detection.h"
#include "harness/testing/testing_property.h"
#include "workloads/registry.h"

namespace assay::testing_detection {
namespace {

TEST_F(Detection, NoErrorPassesInAWorkloadOfTheBundledStore) {
  const auto [first, last] = seeds_to_run(1);
  std::set<std::string> names, left_out;
  for (const Workload* workload : all_workloads())
    if (!workload->follows_script()) names.emplace(workload->name());
  for (const OwnWorkloadDesign& stock : stock_workloads()) names.insert(stock.name);
  for (seed_ = first; seed_ <= last; ++seed_)
    for (const std::string& name : names)
      if (!test("raft", name)) left_out.insert(name);
  // harness/testing/oracle has logs and queues. No simulated store has leases or keys that expire,
  // so lease_test.cc and ttl_test.cc have those.
  EXPECT_EQ(left_out, (std::set<std::string>{"lease", "log", "queue", "ttl"}));
  EXPECT_EQ(kinds_.size(), std::size(kPlantedKindNames));
}

}  // namespace
}  // namespace assay::testing_detection
