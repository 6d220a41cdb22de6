#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class ZooKeeperRun : public testing::Test {
 protected:
  static std::string missing_packages() {
    const bool installed = std::filesystem::exists("/usr/share/java/zookeeper.jar") &&
                           std::filesystem::exists("/usr/lib/python3/dist-packages/kazoo");
    return installed ? "" : "requires zookeeper and python3-kazoo";
  }
  Ended run_with(std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), {"run", "--target", "zookeeper", "--out", scratch_.path()});
    return e2e::run(assay(std::move(arguments)));
  }

  ScratchFolder scratch_;
};

TEST_F(ZooKeeperRun, AMissingServerIsOneLineOnHowToGetIt) {
  ASSAY_SKIP_IF(missing_packages());
  const Ended ended = run_with({"--set", "zookeeper.jar=/nonexistent.jar"});
  EXPECT_EQ(ended.code, 255);
  EXPECT_THAT(ended.err,
              testing::HasSubstr("/nonexistent.jar not found: apt-get install zookeeper"));
}

TEST_F(ZooKeeperRun, TransactionsAndListsAreValid) {
  ASSAY_SKIP_IF(missing_packages());
  const Ended ended = run_with({"--nodes", "3", "--workload", "bank", "--concurrency", "6",
                                "--nemesis", "none", "--time-limit", "4s", "--seed", "1"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

}  // namespace
}  // namespace assay::e2e
