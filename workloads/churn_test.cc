#include "workloads/churn.h"

#include <gtest/gtest.h>

#include "checkers/checker.h"
#include "checkers/history/history_io.h"
#include "workloads/gen/combinators.h"
#include "workloads/testing/simulated_map.h"
#include "workloads/workload.h"

namespace assay {
namespace {

class ChurnTest : public testing::Test {
 protected:
  // Five virtual seconds at 1,000 operations per second.
  SimulatedRun run(int nodes = 5) {
    WorkloadOptions options{Rng(1)};
    options.nodes.resize(nodes);
    options.settings = settings_;
    const auto started = workload_.start(options);
    simulation_.clients = options.concurrency;
    Gen load = gen::stagger(milliseconds(1), Rng(2), (*started)->load());
    return simulate(*gen::time_limit(seconds(5), std::move(load)), simulation_);
  }

  Word check(const SimulatedRun& simulated) const {
    std::string text = header_line(workload_.header());
    for (const SimulatedEvent& event : simulated.events) append_line(text, event.op);
    return check_history(*parse_history(text), {"linearizable"}, {})->word();
  }

  const Workload& workload_ = *find_workload(kChurnName);
  SimulateOptions simulation_;
  std::map<std::string, std::string> settings_;
};

TEST_F(ChurnTest, IsValidOnACorrectMapWithUnknownOutcomes) {
  SimulatedMap map({.unknown_of_1000 = 100}, Rng(3));
  simulation_.effect = [&](const Op& op, Worker worker) { return map.serve(op, worker); };
  EXPECT_EQ(check(run()), Word::kValid);
}

TEST_F(ChurnTest, FindsASingleLostWriteOrDeleteOfAColdKey) {
  for (const Symbol lost : {f::write, f::delete_}) {
    SimulatedMap map({.unknown_of_1000 = 0}, Rng(3));
    int seen = 0;
    simulation_.effect = [&](const Op& op, Worker worker) {
      const bool drop = op.f == lost && op.key.text().starts_with('c') && ++seen == 40;
      return drop ? complete(op, OpType::kOk) : map.serve(op, worker);
    };
    EXPECT_EQ(check(run()), Word::kInvalid) << lost.text();
  }
}

TEST_F(ChurnTest, RereadsEveryColdChangeAfterAnOutage) {
  simulation_.effect = [](const Op& op, Worker) {
    if (op.time < seconds(1) || op.time > seconds(3)) return complete(op, OpType::kOk);
    return complete(op, OpType::kFail, {Symbol("refused")});
  };
  std::set<Symbol> changed, reread;
  for (const auto& [op, worker] : run().events) {
    if (op.type != OpType::kOk || !op.key.text().starts_with('c')) continue;
    if (op.f != f::read && op.time < seconds(2)) changed.insert(op.key);
    if (op.f == f::read && op.time > seconds(2) && changed.contains(op.key)) reread.insert(op.key);
  }
  EXPECT_GT(changed.size(), 50u);
  EXPECT_EQ(reread.size(), changed.size());
}

TEST_F(ChurnTest, OffersReadsOnEveryNodeWhileWritesHangAndViceVersa) {
  for (const int nodes : {3, 4, 5}) {
    for (const bool reads_hang : {false, true}) {
      simulation_.latency = [&](const Op& op, Worker) {
        return Latency{(op.f == f::read) == reads_hang ? seconds(10) : milliseconds(1), {}};
      };
      std::set<int> offered;
      for (const auto& [op, worker] : run(nodes).events) {
        if (op.type == OpType::kInvoke && op.time > seconds(4))
          offered.insert(node_of_worker(worker, 10, nodes));
      }
      EXPECT_EQ(std::ssize(offered), nodes);
    }
  }
}

// The initials of a key's successful operations.
std::string successes_on(std::string_view key, const SimulatedRun& run) {
  std::string initials;
  for (const auto& [op, worker] : run.events)
    if (op.type == OpType::kOk && op.key.text() == key) initials += op.f.text()[0];
  return initials;
}

TEST_F(ChurnTest, TheLargeKeyIsWrittenReadAndDeleted) {
  EXPECT_EQ(successes_on(kLargeValueKey, run()), "wrrrdwr");
}

TEST_F(ChurnTest, ALargeValueIsReadAfterAnOutageBeforeItIsDeleted) {
  simulation_.effect = [](const Op& op, Worker) {
    const bool down = op.time > milliseconds(500) && op.time < seconds(4);
    return complete(op, down ? OpType::kFail : OpType::kOk);
  };
  EXPECT_EQ(successes_on(kLargeValueKey, run()), "wrrd");
}

TEST_F(ChurnTest, KeptKeysAreWrittenUntilAcknowledgedAndThenOnlyRead) {
  simulation_.effect = [](const Op& op, Worker) {
    return complete(op, op.time < milliseconds(500) ? OpType::kInfo : OpType::kOk);
  };
  const SimulatedRun simulated = run();
  EXPECT_EQ(successes_on(kKeptLargeKey, simulated), "wrrrrr");
  EXPECT_EQ(successes_on(kKeptMediumKey, simulated), "wrrrrr");
}

TEST_F(ChurnTest, CanLeaveOutDeletes) {
  settings_ = {{"delete", "false"}};
  SimulatedMap map({}, Rng(3));
  simulation_.effect = [&](const Op& op, Worker worker) {
    EXPECT_NE(op.f, f::delete_);
    return map.serve(op, worker);
  };
  EXPECT_EQ(check(run()), Word::kValid);
}

TEST_F(ChurnTest, FindsIgnoredDeletesAndEmptyListsWithoutCas) {
  settings_ = {{"cas", "false"}, {"list", "true"}};
  for (const Symbol ignored : {Symbol(), f::delete_, f::list}) {
    SimulatedMap map({.unknown_of_1000 = 20}, Rng(3));
    simulation_.effect = [&](const Op& op, Worker worker) {
      EXPECT_NE(op.f, f::cas);
      if (op.f != ignored) return map.serve(op, worker);
      Op done = complete(op, OpType::kOk);
      if (op.f == f::list) done.value = Value::array({});
      return done;
    };
    EXPECT_EQ(check(run()), ignored.empty() ? Word::kValid : Word::kInvalid) << ignored.text();
  }
}

}  // namespace
}  // namespace assay
