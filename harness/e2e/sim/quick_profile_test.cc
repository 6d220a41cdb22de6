// Test cases of the quick profile that aim at one narrow situation still reach it. Only the faults
// and the checkers of a real run are used.
#include <nlohmann/json.hpp>

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "checkers/history/watch_value.h"
#include "checkers/testing/testing_paths.h"
#include "harness/e2e/sim/testing_simulation.h"

namespace assay::e2e {
namespace {

struct AimedCase {
  const char* name;
  const char* bug;
};

class QuickProfile : public SimulationTest, public testing::WithParamInterface<AimedCase> {};
INSTANTIATE_TEST_SUITE_P(All, QuickProfile,
                         testing::Values(AimedCase{"resumed-leader", "higher-term-reply-ignored"},
                                         AimedCase{"stalled-disks", "vote-before-sync"},
                                         AimedCase{"slow-syncs", "cut-matching-tail"},
                                         AimedCase{"slow-catch-up", "old-snapshot-installed"},
                                         AimedCase{"corruption", "corruption-ends-log"}),
                         [](const auto& param) {
                           std::string name = param.param.name;
                           std::erase(name, '-');
                           return name;
                         });

TEST_P(QuickProfile, ACaseFindsItsBugAndPassesTheCorrectStore) {
  const auto profile =
      nlohmann::json::parse(text_of_file(source_dir() + "/harness/suite/profiles/quick.json"));
  nlohmann::json spec = profile["defaults"];
  for (const auto& test_case : profile["cases"])
    if (test_case["name"] == GetParam().name) spec.update(test_case);
  ASSERT_EQ(spec.erase("name"), 1U);
  write("case.json", spec.dump());
  const Ended correct = simulate("case.json --seed 1");
  EXPECT_EQ(correct.code, 0) << correct.out;
  const Ended planted = simulate(
      fmt::format("case.json --seed 1 --set sim.invariants=false sim.bug={}", GetParam().bug));
  EXPECT_THAT(planted.code, testing::AnyOf(1, 3)) << planted.out;
}

using Enumeration = SimulationTest;

TEST_F(Enumeration, TheBundledStorePassesEveryPartitionOfFourNodes) {
  const Ended ended =
      simulate("--seed 1 --nodes 4 --nemesis partition --all-partitions --time 1s --rate 200");
  EXPECT_EQ(ended.code, 0) << ended.out;
  EXPECT_THAT(latest("verdict.json"), testing::HasSubstr("11 of 11 partitions"));
}

TEST_F(Enumeration, AWatchFromTheFutureOnEveryNodeReceivesNothing) {
  const Ended ended = simulate(
      "--seed 1 --nodes 3 --nemesis none --workload watch --time 8s --set watch.future=true");
  EXPECT_EQ(ended.code, 0) << ended.out;
  const auto history = read_history(path("results/runs/latest/history.jsonl"));
  ASSERT_TRUE(history.ok());
  std::set<std::string> nodes;
  for (size_t id = 0; id < history->size(); ++id) {
    const Operation op = (*history)[id];
    if (op.f() != f::watch || watch_wish(op.argument())->from < 1'000'000) continue;
    nodes.emplace(op.node().text());
    EXPECT_TRUE(watch_seen(op.result())->events.empty());
  }
  EXPECT_EQ(nodes.size(), 3U);
}

TEST_F(Enumeration, AHeldWatchOutlastsCompactionsAndAThousandEvents) {
  write("few.json", R"({"thresholds": {"ok_per_f": 2}})");
  const Ended ended = simulate(
      "few.json --seed 1 --nodes 3 --nemesis none --workload watch --time 4s --rate 1000 "
      "--value-bytes 256 "
      "--set watch.hold=4s watch.write-interval=1ms watch.compact-every=200");
  EXPECT_EQ(ended.code, 0) << ended.out;
  const auto history = read_history(path("results/runs/latest/history.jsonl"));
  ASSERT_TRUE(history.ok());
  int long_watches = 0, compactions = 0;
  for (size_t id = 0; id < history->size(); ++id) {
    const Operation op = (*history)[id];
    compactions += op.f() == f::compact;
    const auto seen = op.f() == f::watch ? watch_seen(op.result()) : std::nullopt;
    long_watches += seen && seen->events.size() > 2 * kWatchEventsMax;
  }
  EXPECT_EQ(long_watches, 3);
  EXPECT_GT(compactions, 3);
}

}  // namespace
}  // namespace assay::e2e
