// Redis with Sentinel as its packages bring it: convicted where it fails over, valid at rest.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class RedisRun : public testing::Test {
 protected:
  void SetUp() override {
    ASSAY_SKIP_IF(prerequisites::missing_program("redis-server"));
    ASSAY_SKIP_IF(prerequisites::missing_program("redis-sentinel"));
  }

  Ended run(std::vector<std::string> options) const {
    return run_as({"--target", "redis", "--nodes", "3"}, std::move(options));
  }
  Ended run_as(const std::vector<std::string>& what, std::vector<std::string> options) const {
    std::vector<std::string> arguments{"run", "--json"};
    arguments.insert(arguments.end(), what.begin(), what.end());
    arguments.insert(arguments.end(), options.begin(), options.end());
    Launch launch = assay(std::move(arguments));
    launch.folder = scratch_.path();
    return e2e::run(launch);
  }
  // The faults go on until the first violation. The first failover usually causes one.
  Ended run_until_invalid(std::vector<std::string> options) const {
    options.insert(options.end(),
                   {"--rate", "300", "--time-limit", "180s", "--fail-fast", "--seed", "1"});
    return run(std::move(options));
  }
  std::string latest(const std::string& file) const {
    return text_of_file(scratch_.path() + "/results/runs/latest/" + file);
  }

  ScratchFolder scratch_;
};

TEST_F(RedisRun, IsConvictedWhereItFailsOver) {
  const Ended ended = run_until_invalid({"--nemesis", "partition:leader"});
  ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
  const Value witness = ended.json()["witness"];
  EXPECT_FALSE(witness["text"].is_null()) << ended.out;
  EXPECT_FALSE(witness["operations"].as_array().empty()) << ended.out;
  // Of reads and writes: members that disagree are not what it is convicted of.
  EXPECT_EQ(witness.text_or("path", "").substr(0, 13), "linearizable/") << ended.out;
}

TEST_F(RedisRun, LosesAnAcknowledgedWriteOfAPrimaryThatWasCutOff) {
  std::string spec =
      text_of_file(source_dir() + "/targets/adapters/examples/redis/lost_write.json");
  // A longer partition than the example's, so that a busy machine also fails over in time.
  const std::string wait = R"("for": "5s")";
  ASSERT_THAT(spec, HasSubstr(wait));
  std::ofstream(scratch_.path() + "/spec.json")
      << spec.replace(spec.find(wait), wait.size(), R"("for": "20s")");
  const Ended ended = run_as({"spec.json"}, {"--seed", "1", "--time-limit", "90s"});
  ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
  // Long after the heal, when all members agree: it is gone for good.
  const Value witness = ended.json()["witness"];
  ASSERT_TRUE(witness["text"].is_array()) << ended.out;
  EXPECT_THAT(witness["text"].as_array()[0].to_json(),
              AllOf(HasSubstr("read 1 from n"), HasSubstr("after 2 was acknowledged")));
}

TEST_F(RedisRun, IsValidAtRest) {
  for (const char* net : {"private", "host"}) {
    const Ended ended = run({"--nemesis", "none", "--time-limit", "5s", "--seed", "1", "--net", net,
                             // A busy machine must not look like a dead one.
                             "--set", "redis.down-after-ms=5000"});
    ASSERT_EQ(ended.code, 0) << net << ended.out << ended.err;
    EXPECT_GT(ended.json()["operations"].int_or("ok", 0), 500) << ended.out;
    for (const char* words : {"Ready to accept connections", "+monitor master assay"})
      EXPECT_THAT(latest("nodes/n2/node.log"), HasSubstr(words));
  }
}

TEST_F(RedisRun, WaitsForReplicasWhereAskedTo) {
  const Ended ended = run({"--nemesis", "none", "--time-limit", "3s", "--seed", "1", "--set",
                           "redis.wait=2", "--set", "redis.down-after-ms=5000"});
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  // With a replica away nothing changes any more.
  run({"--nemesis", "pause:one", "--time-limit", "9s", "--fault-duration", "2s",
       "--nemesis-interval", "500ms", "--seed", "1", "--set", "redis.wait=2", "--set",
       "redis.down-after-ms=30000"});
  EXPECT_NE(latest("history.jsonl").find("1 of 2 replicas acknowledged the write"), std::string::npos);
}

TEST_F(RedisRun, ReadsOfReplicasAreConvicted) {
  const Ended ended = run_until_invalid({"--nemesis", "partition", "--set", "redis.reads=any"});
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
}

}  // namespace
}  // namespace assay::e2e
