// The examples of workload programs, on their real stores.
#include <gmock/gmock.h>

#include <filesystem>
#include <sstream>

#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "harness/e2e/system/testing_races.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class WorkloadExamples : public testing::Test {
 protected:
  void SetUp() override { ASSAY_SKIP_IF(prerequisites::missing_mounts()); }

  Ended run_example(const std::string& name, const std::string& options,
                    const std::string& seed) const {
    std::vector<std::string> arguments = {
        "run", "--target=" + examples_ + name + "/" + name + ".json",
        "--nodes=" + std::to_string(nodes_), "--seed=" + seed, "--out=" + scratch_.path()};
    std::istringstream words(options);
    for (std::string word; words >> word;) arguments.push_back(word);
    return run(assay(arguments));
  }
  void expect_exit(int code, const std::string& name, const std::string& options) const {
    const Ended ended = run_example(name, options, "1");
    EXPECT_EQ(ended.code, code) << ended.out << ended.err;
  }
  void expect_race(RaceRate rate, const std::string& name, const std::string& options) const {
    const Ended ended = run_until_race(
        rate, [&](const std::string& seed) { return run_example(name, options, seed); });
    EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  }

  const std::string examples_ = source_dir() + "/targets/adapters/examples/workloads/";
  int nodes_ = 3;
  ScratchFolder scratch_;
};

TEST_F(WorkloadExamples, ASortedSetDoesNotSurviveAFailover) {
  ASSAY_SKIP_IF(prerequisites::missing_program("redis-server"));
  expect_exit(0, "sorted-set", "--rate 100 --nemesis none --time-limit 3s");
  expect_race({1, 1}, "sorted-set", "--rate 100 --nemesis partition:leader --time-limit 10s");
}

TEST_F(WorkloadExamples, ALockNeedsFencing) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  const std::string pauses =
      "--rate 200 --concurrency 40 --op-timeout 8s --nemesis pause:one --fault-duration 4s "
      "--nemesis-interval 6s";
  // Not every pause catches a client between its read and its write.
  expect_race({4, 6}, "etcd-lock", pauses + " --fail-fast");
  expect_exit(0, "etcd-lock", pauses + " --set etcd-lock.fence=yes");
}

TEST_F(WorkloadExamples, APutNeedsTheCurrentETag) {
  ASSAY_SKIP_IF(prerequisites::missing_program("minio"));
  nodes_ = 1;
  expect_exit(0, "s3-etags", "--rate 100 --nemesis pause,kill --time-limit 15s");
  expect_exit(1, "s3-etags",
              "--rate 100 --nemesis none --fail-fast --set s3-etags.header=X-Ignored");
}

TEST_F(WorkloadExamples, SequentialNodesAreAQueue) {
  const std::string jar = "/usr/share/java/zookeeper.jar";
  ASSAY_SKIP_IF(std::filesystem::exists(jar) ? prerequisites::missing_program("javac")
                                             : "requires " + jar);
  const Ended built =
      run({{"/usr/bin/env", "javac", "-cp", jar, "-d", scratch_.path(),
            examples_ + "znode-queue/Client.java", examples_ + "../../libraries/java/Assay.java"}});
  ASSERT_EQ(built.code, 0) << built.err;
  expect_exit(0, "znode-queue",
              "--rate 100 --nemesis partition,kill --time-limit 15s --set znode-queue.classes=" +
                  scratch_.path());
}

}  // namespace
}  // namespace assay::e2e
