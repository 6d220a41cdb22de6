// Faults of processes as the nodes' agents see them, over a NodeCluster and in virtual time: what a
// nemesis says of itself is not asked.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>

#include "checkers/history/vocabulary.h"
#include "nemesis/nemesis.h"
#include "targets/testing/scripted_cluster.h"
#include "workloads/gen/simulate.h"

namespace assay {
namespace {

using testing::ElementsAre;
using testing::SizeIs;

constexpr int kVictim = 1;

class ClusterFaults : public testing::Test {
 protected:
  static NemesisOptions options(const char* victims) {
    NemesisOptions options{Rng(1)};
    options.shapes = {victims};
    options.lead_in = seconds(3);
    options.interval = seconds(10);
    options.duration = seconds(2);
    options.end = seconds(60);
    return options;
  }

  void play(const char* kind, const NemesisOptions& options) {
    const auto run = find_nemesis(kind)->start(*it_.cluster, options);
    const auto act = [&](const Op& op, Worker) {
      it_.loop.run(op.time);
      std::optional<Op> done;
      run->invoke(op, [&](Op completion) { done = std::move(completion); });
      const Nanos limit = it_.loop.now() + seconds(30);
      while (!done && it_.loop.now() < limit) it_.loop.step();
      EXPECT_TRUE(done);
      return done.value_or(complete(op, OpType::kInfo));
    };
    const Gen schedule = run->schedule();
    EXPECT_TRUE(simulate(*schedule, {.clients = 0, .lanes = 1, .effect = act}).done);
    it_.run_for(seconds(5));
    for (const auto& agent : it_.agents()) EXPECT_TRUE(agent->runs);
  }
  std::vector<Nanos> times(int node, const char* word) const {
    return it_.store.agents[node]->times_of(word);
  }

  ScriptedCluster it_{3};
};

TEST_F(ClusterFaults, AKilledNodeStaysDownForAsLongAsItsRestartIsToTake) {
  NemesisOptions slow = options("n2");
  slow.settings = {{"restart_after", "7s"}};
  play("kill", slow);
  const auto kills = times(kVictim, "kill"), starts = times(kVictim, "start");
  ASSERT_GE(kills.size(), 3u);
  ASSERT_EQ(starts.size(), kills.size() + 1) << "and once at the beginning";
  for (size_t i = 0; i < kills.size(); ++i) {
    EXPECT_GE(starts[i + 1] - kills[i], seconds(7));
    EXPECT_LT(starts[i + 1] - kills[i], seconds(8));
  }
  EXPECT_THAT(times(0, "kill"), ElementsAre());
}

TEST_F(ClusterFaults, ACrashLoopKillsANodeEachTimeThatItAnswersAndThenLeavesItUp) {
  NemesisOptions once = options("n2");
  once.duration = milliseconds(100);
  once.end = seconds(25);
  play("crash-loop", once);
  const auto kills = times(kVictim, "kill"), starts = times(kVictim, "start");
  ASSERT_GT(kills.size(), 10u);
  ASSERT_EQ(starts.size(), kills.size() + 1);
  for (size_t i = 0; i < kills.size(); ++i) EXPECT_LT(kills[i], starts[i + 1]);
  EXPECT_THAT(times(0, "kill"), ElementsAre());
}

TEST_F(ClusterFaults, WhoIsElectedWhileAFaultWaitsForItIsStruckThenAndNobodyElse) {
  it_.leader = 0;
  const auto run = find_nemesis("pause")->start(*it_.cluster, options("elected"));
  Op op;
  op.process = kNemesis;
  op.f = start_of("pause");
  op.value = Value::object({{Symbol("shape"), Value("elected")}});
  run->invoke(op, [](const Op&) {});
  it_.run_for(seconds(1));
  for (int node : {0, 1, 2}) EXPECT_THAT(times(node, "pause"), ElementsAre()) << node;
  it_.leader = 2;
  it_.run_for(seconds(1));
  EXPECT_THAT(times(2, "pause"), SizeIs(1));
  for (int node : {0, 1}) EXPECT_THAT(times(node, "pause"), ElementsAre()) << node;
}

}  // namespace
}  // namespace assay
