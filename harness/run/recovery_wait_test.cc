#include "harness/run/recovery_wait.h"

#include <gtest/gtest.h>

#include "workloads/gen/combinators.h"
#include "workloads/gen/simulate.h"

namespace assay::recovery_wait_test {
namespace {

// In virtual seconds. The second node refuses with `error` until `back`.
double waited(const char* error, Nanos back, bool can_recover = true, bool leader_only = false) {
  SimulateOptions options{.clients = 2};
  options.latency = [](const Op&, Worker) { return Latency{{}, milliseconds(10)}; };
  options.effect = [&](const Op& op, Worker worker) {
    Op done = worker == 1 && op.time < back ? complete(op, OpType::kFail, {.cls = Symbol(error)})
                                            : complete(op, OpType::kOk);
    done.node = Symbol(worker == 0 ? "n1" : "n2");
    return done;
  };
  const ClusterView view;
  const Gen wait = until_recovered({.node_of_worker = {Symbol("n1"), Symbol("n2")},
                                    .nodes = 2,
                                    .usual = seconds(5),
                                    .audit = {seconds(15)},
                                    .outage_limit = seconds(20),
                                    .view = &view,
                                    .can_recover = [=] { return can_recover; },
                                    .leader_only = leader_only},
                                   gen::always({.f = f::write}));
  return to_seconds(simulate(*wait, options).end);
}

TEST(FinalRecovery, LastsUntilEveryNodeAnswersOrTheLimit) {
  EXPECT_NEAR(waited("unavailable", {}), 0.6, 0.1);
  EXPECT_NEAR(waited("unavailable", seconds(12)), 12.2, 0.1);  // one answer could be a trickle
  EXPECT_NEAR(waited("unavailable", kNever), 15, 0.1);
}

TEST(FinalRecovery, RestsOnceForANodeThatKeepsRefusing) {
  EXPECT_NEAR(waited("unavailable", milliseconds(4200)), 5.7, 0.1);
  EXPECT_NEAR(waited("unavailable", seconds(9)), 9.2, 0.1);
}

TEST(FinalRecovery, IsNotExtendedForAFollowerOrACrashedNode) {
  EXPECT_NEAR(waited("not-leader", kNever), 5, 0.1);
  EXPECT_NEAR(waited("unavailable", kNever, false), 5, 0.1);
}

TEST(FinalRecovery, ALeaderOnlyStoreHasRecoveredOnceExactlyOneNodeServes) {
  EXPECT_NEAR(waited("not-leader", kNever, true, true), 0.6, 0.1);
  EXPECT_NEAR(waited("not-leader", {}, true, true), 5, 0.1);
}

}  // namespace
}  // namespace assay::recovery_wait_test
