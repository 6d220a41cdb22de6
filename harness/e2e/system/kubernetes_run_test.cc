#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class KubernetesRun : public testing::Test {
 protected:
  static std::string missing_servers() {
    return prerequisites::missing_program("kube-apiserver") +
           prerequisites::missing_program("etcd");
  }
  Ended run_in_scratch(std::vector<std::string> arguments) const {
    Launch launch = assay(std::move(arguments));
    launch.folder = scratch_.path();
    return e2e::run(launch);
  }
  void expect_success(std::vector<std::string> arguments) const {
    const Ended ended = run_in_scratch(std::move(arguments));
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  }

  ScratchFolder scratch_;
};

TEST_F(KubernetesRun, AMissingServerIsOneLineOnHowToGetIt) {
  const Ended ended = run_in_scratch(
      {"run", "--target", "kubernetes", "--set", "kubernetes.apiserver=/nonexistent"});
  EXPECT_EQ(ended.code, 255);
  EXPECT_THAT(ended.err, testing::HasSubstr("/nonexistent not found: install conda-forge's"));
  EXPECT_EQ(std::ranges::count(ended.err, '\n'), 1) << ended.err;
}

TEST_F(KubernetesRun, OnlyAnUpdateWithoutResourceVersionRevertsTheScaling) {
  ASSAY_SKIP_IF(missing_servers());
  expect_success({"experiment", "kubernetes-scale-and-label", "--jobs", "1", "--seed", "1"});
}

TEST_F(KubernetesRun, OnlyCachedReadsAreStaleUnderAPartition) {
  ASSAY_SKIP_IF(missing_servers());
  expect_success({"experiment", "kubernetes-cached-reads", "--jobs", "1", "--seed", "1"});
}

TEST_F(KubernetesRun, TheClientPassesItsTrial) {
  ASSAY_SKIP_IF(missing_servers());
  expect_success({"try", "kubernetes"});
}

}  // namespace
}  // namespace assay::e2e
