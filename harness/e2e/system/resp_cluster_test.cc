// The protocol resp on variants of the shipped cluster, against real servers.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

#include "harness/e2e/program.h"
#include "harness/e2e/system/testing_races.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class RespCluster : public testing::Test {
 protected:
  void SetUp() override { ASSAY_SKIP_IF(prerequisites::missing_program("redis-server")); }

  Ended run_with(const std::string& configuration, const std::string& reads) const {
    std::filesystem::copy(source_dir() + "/targets/adapters/shipped/valkey-cluster",
                          scratch_.path());
    std::string text = text_of_file(scratch_.path() + "/valkey-cluster.json");
    text.insert(text.find(R"("cluster-enabled yes")"), configuration + ", ");
    text.insert(text.find(R"("cluster": true)"), R"("reads": ")" + reads + "\", ");
    std::ofstream(scratch_.path() + "/variant.json") << text;
    // A short run may happen to have too few deletes.
    return run_until_race(
        {1, 1}, [this](const std::string& seed) { return run_variant(seed); },
        [](const Ended& ended) { return ended.code == kExitVacuous; });
  }

  Ended run_variant(const std::string& seed) const {
    Launch launch =
        assay({"run", "--target", "./variant.json", "--workload", "churn", "--nemesis", "none",
               "--time-limit", "5s", "--seed", seed, "--rate", "200", "--set",
               "valkey-cluster.program=redis-server", "--set", "valkey-cluster.cli=redis-cli"});
    launch.folder = scratch_.path();
    return e2e::run(launch);
  }

  ScratchFolder scratch_;
};

TEST_F(RespCluster, ReplicasServeReadsAndRedirectsMayUseNames) {
  const Ended ended = run_with(
      R"("cluster-announce-hostname {node}", "cluster-preferred-endpoint-type hostname")", "any");
  ASSERT_LE(ended.code, 1) << ended.out << ended.err;  // a replica may lag
  const std::string history = text_of_file(scratch_.path() + "/results/runs/latest/history.jsonl");
  EXPECT_THAT(history, testing::ContainsRegex(R"("served_by":"n[246]")"));
  EXPECT_THAT(history, testing::Not(testing::HasSubstr("MOVED")));
}

TEST_F(RespCluster, ARedirectToNoNodeEndsTheRun) {
  const Ended ended = run_with(
      R"("cluster-announce-hostname elsewhere", "cluster-preferred-endpoint-type hostname")",
      "primary");
  EXPECT_EQ(ended.code, 255) << ended.out;
  EXPECT_THAT(ended.err, testing::HasSubstr("client.cluster: expected a redirect"));
}

}  // namespace
}  // namespace assay::e2e
