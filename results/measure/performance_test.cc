#include "results/measure/performance.h"

#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/cluster/resource_growth.h"
#include "checkers/testing/test_history.h"

namespace assay::performance_test {
namespace {

Performance measured(const std::string& script, const std::string& header = "") {
  return measure_performance(history_of(
      script,
      R"({"nodes":["n1","n2","n3"],"model":"cas-register","spec":{"rate":100})" + header + "}"));
}

TEST(MeasuredLatency, CountsFromTheScheduleAndIncludesTimeoutsAndSkippedRequests) {
  const std::string script = R"(
    0 invoke read k time=0 scheduled=0
    0 info read k error=timeout time=1s
    1 invoke read k time=1002ms scheduled=10ms
    1 ok read k null time=1010ms
    1 invoke read k time=1020ms scheduled=1020ms
    1 fail read k error=refused)";
  const RequestStats open = measured(script, R"(,"open_loop":true)").healthy;
  EXPECT_EQ(open.latency.count(), 2);
  EXPECT_EQ(open.errors, 2);
  EXPECT_NEAR(to_seconds(open.latency.quantile(0.5)), 1, 0.011);
  const RequestStats skipping = measured(script).healthy;
  EXPECT_EQ(skipping.latency.count(), 101);
  EXPECT_NEAR(to_seconds(skipping.latency.quantile(0.5)), 0.51, 0.01);
}

TEST(MeasuredLatency, LeavesOutTheWarmUpAndKeepsReadsApart) {
  const Performance run = measured(R"(
    0 invoke read k time=0
    0 ok read k null time=900ms
    observer info warm {} time=1s
    0 invoke read k time=1s
    0 ok read k null time=1002ms
    0 invoke write k 1 time=1950ms
    0 ok write k 1 time=2s)");
  EXPECT_EQ(run.healthy_time, seconds(1));
  EXPECT_NEAR(to_seconds(run.reads.latency.quantile(0.99)), 0.002, 0.0001);
  EXPECT_NEAR(to_seconds(run.writes.latency.quantile(0.5)), 0.05, 0.001);
}

TEST(MeasuredLatency, ARateThatWasMissedAndASlowdownThatStaysAreReported) {
  const auto run = [](int slow_ms, int rate) {
    std::string script;
    for (int ms = 0; ms < 10'000; ms += 50) {
      if (ms == 5000)
        script += R"(nemesis info start-kill time=5s
                     observer info phase {"phase":"recovery"} time=5s
                     )";
      script += fmt::format("0 invoke read k time={}ms\n0 ok read k null time={}ms\n", ms,
                            ms + (ms < 5000 ? 1 : slow_ms));
    }
    return history_of(script + R"(observer info phase {"phase":"final"} time=10s)",
                      fmt::format(R"({{"spec":{{"rate":{}}}}})", rate));
  };
  EXPECT_EQ(growing_resources(run(21, 20)).size(), 1U);
  EXPECT_EQ(growing_resources(run(9, 20)).size(), 0U);
  EXPECT_EQ(missed_rate(run(1, 20)), "");
  EXPECT_EQ(missed_rate(run(1, 1000)), "20/s of the requested 1,000/s");
}

TEST(MeasuredRestart, EndsWithAnAnswerAndItsCatchUpWithThePeersIndex) {
  const Performance run = measured(R"(
    observer info status {"node":"n2","role":"leader","applied":50} time=900ms
    observer info start {"node":"n1"} time=1s
    0 invoke read k @n1 time=1100ms
    0 fail read k @n1 error=refused
    0 invoke read k @n1 time=1200ms
    0 ok read k null @n1 time=1300ms
    observer info status {"node":"n1","role":"follower","applied":49} time=1400ms
    observer info status {"node":"n1","role":"follower","applied":60} time=1600ms)");
  EXPECT_NEAR(run.restarts.at(0).value, 0.3, 1e-6);
  EXPECT_NEAR(run.catch_ups.at(0).value, 0.6, 1e-6);
}

// n1 leads and is cut off from 1 s to 2 s, but goes on acknowledging writes.
Performance partitioned(const std::string& during, const std::string& after = "") {
  return measured(R"(
    observer info status {"node":"n1","role":"leader"}
    nemesis info start-partition {"shape":"leader"} time=1s
    nemesis info start-partition {"cut":[["n1","n2"],["n1","n3"]],"installed":true,"bit":true}
    0 invoke write probe-0 0 @n1 time=1300ms
    0 ok write probe-0 0 @n1
    )" + during + R"(
    nemesis info stop-partition time=2s
    nemesis info stop-partition {"healed":true}
    0 invoke write probe-9 9 @n2
    0 ok write probe-9 9 @n2
    )" + after);
}

TEST(MeasuredWriteGap, EndsWithTheMajoritysFirstWriteOrIsCensoredByTheHeal) {
  const WriteGap gap =
      partitioned("1 invoke write probe-1 1 @n2\n1 ok write probe-1 1 @n2 time=1800ms")
          .write_gaps.at(0);
  EXPECT_TRUE(gap.hit_leader);
  EXPECT_DOUBLE_EQ(gap.seconds.value, 0.8);
  EXPECT_EQ(gap.seconds.bound, ValueBound::kExact);
  const Measurement censored = partitioned("").write_gaps.at(0).seconds;
  EXPECT_DOUBLE_EQ(censored.value, 1);
  EXPECT_EQ(censored.bound, ValueBound::kAtLeast);
}

TEST(MeasuredWriteGap, WithoutProbesCountsWaitingButNotTheWorkloadsPauses) {
  const auto gaps = [](const std::string& during) {
    return measured(R"(
      0 invoke write k 0 @n2
      0 ok write k 0 @n2
      nemesis info start-kill time=1s
      nemesis info start-kill {"victims":["n1"],"installed":true,"bit":true}
      )" + during + R"(
      nemesis info stop-kill time=9s
      nemesis info stop-kill {"healed":true})")
        .write_gaps;
  };
  const auto reads = [](const std::string& outcome) {
    std::string script;
    for (int at = 2000; at < 5000; at += 500)
      script += "0 invoke read k @n2 time=" + std::to_string(at) + "ms\n0 " + outcome + "\n";
    return script;
  };
  const std::string write = "0 invoke write k 1 @n2 time=5s\n0 ok write k 1 @n2 time=5020ms";
  const Measurement paused = gaps(reads("ok read k 0") + write).at(0).seconds;
  EXPECT_DOUBLE_EQ(paused.value, 0.02);
  EXPECT_EQ(paused.bound, ValueBound::kAtMost);
  EXPECT_DOUBLE_EQ(gaps(reads("fail read k error=unavailable") + write).at(0).seconds.value, 3.02);
  EXPECT_TRUE(gaps(reads("ok read k 0")).empty());
}

TEST(MeasuredLoss, CountsProbesThatWereReadBackAsAbsent) {
  EXPECT_FALSE(partitioned("").lost_writes);
  const Measurement lost = partitioned("", R"(
    0 invoke read probe-0 @n2
    0 ok read probe-0 null @n2
    0 invoke read probe-9 @n2
    0 ok read probe-9 9 @n2)")
                               .lost_writes.value_or(Measurement{});
  EXPECT_EQ(lost.value, 1);
  EXPECT_EQ(lost.bound, ValueBound::kExact);
}

TEST(MeasuredStaleness, CountsOnlyWhatNoWriteCanExplain) {
  const std::string script = R"(
    0 invoke write k 1
    0 ok write k 1
    0 invoke cas k [1,2]
    0 ok cas k [1,2] time=1s
    1 invoke read k time=3s
    1 ok read k 1)";
  EXPECT_EQ(measured(script).staleness, seconds(2));
  EXPECT_EQ(measured("2 invoke write k 1\n2 info write k 1" + script).staleness, Nanos{});
}

TEST(MeasuredUsage, SumsCpuOverRestartsAndIsAbsentFromOldHistories) {
  const std::string read = "0 invoke read k\n0 ok read k null";
  EXPECT_FALSE(measured(read).cpu_per_op);
  EXPECT_FALSE(measured(read).memory_bytes);
  const Performance run = measured(read + R"(
    observer info usage {"node":"n1","pid":7,"cpu":5000,"memory":10}
    observer info usage {"node":"n1","pid":7,"cpu":6000,"memory":30}
    observer info usage {"node":"n1","pid":8,"cpu":2000,"memory":20})");
  EXPECT_DOUBLE_EQ(run.cpu_per_op.value_or(0), 3e-6);
  EXPECT_EQ(run.memory_bytes, 30);
}

}  // namespace
}  // namespace assay::performance_test
