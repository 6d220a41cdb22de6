// Described stores with groups, against real servers.
#include <gmock/gmock.h>

#include "harness/e2e/program.h"
#include "targets/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class GroupedStores : public testing::Test {
 protected:
  Ended run_example(const std::string& name, std::vector<std::string> arguments) const {
    arguments.insert(
        arguments.begin(),
        {"run", "--target", source_dir() + "/targets/adapters/examples/groups/" + name + ".json",
         "--rate", "200"});
    Launch launch = assay(std::move(arguments));
    launch.folder = scratch_.path();
    return e2e::run(launch);
  }

  ScratchFolder scratch_;
};

TEST_F(GroupedStores, GatewaysDoNotCountAsVoters) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  const Ended ended =
      run_example("etcd-gateways",
                  {"--nemesis", "partition:n1+n2/n3+gateway,kill:n1+n2", "--time-limit", "6s"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(GroupedStores, AShardThatDoesNotFailOverIsBlocked) {
  ASSAY_SKIP_IF(prerequisites::missing_program("redis-server"));
  const Ended ended = run_example(
      "redis-cluster", {"--nemesis", "kill:shard2.leader", "--set", "redis-cluster.no-failover=yes",
                        "--workload", "churn", "--recovery-time", "3s", "--time-limit", "3s",
                        "--max-faults", "1", "--expect", "blocked:availability"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, testing::HasSubstr("on shard2"));
}

}  // namespace
}  // namespace assay::e2e
