#include "results/measure/requirement.h"

#include <gtest/gtest.h>

#include "checkers/history/history_io.h"
#include "checkers/testing/test_history.h"

namespace assay::requirement_test {
namespace {

TEST(Requirements, MalformedOnesAreInputErrors) {
  for (const char* text :
       {"", "p99", "p99<", "p99<50", "p99>50ms", "p98<1s", "p99<1s@", "throughput<5",
        "throughput>nan", "memory<5", "memory<5M@kill", "errors<1"}) {
    const auto parsed = parse_requirement(text);
    ASSERT_FALSE(parsed.ok()) << text;
    EXPECT_EQ(parsed.error().fault, Fault::kInput);
  }
}

TEST(Requirements, OnlyAMeasurementMeetsOne) {
  Performance run{.healthy = {.answered = 100}, .healthy_time = seconds(1)};
  run.write_gaps = {
      {"kill", true, {0.5}}, {"kill", true, {1.5}}, {"pause", true, {1, ValueBound::kAtLeast}}};
  const auto met = [&](const char* text) {
    return check_requirements({text}, {Repetition{&run}}).at(0).met();
  };
  for (const char* text :
       {"write-gap<2s@kill", "write-gap@kill <= 1.5s", "throughput>99", "errors<=0"})
    EXPECT_TRUE(met(text)) << text;
  for (const char* text : {"write-gap<1s@kill", "write-gap<9s@pause", "write-gap<9s@partition",
                           "throughput>100", "memory<9G", "lost-writes<=0"})
    EXPECT_FALSE(met(text)) << text;
}

TEST(Requirements, AGapWithoutProbesCountsBesideExactOnes) {
  const Measurement probed{0.4}, unprobed{3, ValueBound::kAtMost};
  const Requirement gap = *parse_requirement("write-gap<2s");
  EXPECT_EQ(combine_requirements({gap.text}, {{gap, probed}, {gap, unprobed}}).at(0).line(),
            "requirement write-gap<2s: MISSED (<= 3.00 s)");
  const Performance run{.write_gaps = {{"kill", true, probed}, {"kill", true, unprobed}}};
  EXPECT_FALSE(check_requirements({gap.text}, {Repetition{&run}}).at(0).met());
  EXPECT_TRUE(check_requirements({"write-gap<4s"}, {Repetition{&run}}).at(0).met());
}

TEST(Requirements, StoredRunsCombineToTheWorstThatWasMeasured) {
  const Requirement p99 = *parse_requirement("p99<50ms");
  const Value stored =
      requirements_to_value({{p99, Measurement{0.01}}, {p99}, {p99, Measurement{0.04}}});
  const auto all = combine_requirements({"p99<50ms", "p50<1s"}, requirements_from_value(stored));
  EXPECT_EQ(all.at(0).line(), "requirement p99<50ms: met (40.0 ms)");
  EXPECT_EQ(all.at(1).line(), "requirement p50<1s: MISSED (not measured)");
}

TEST(Requirements, ASoakKeepsTheWorstOfAllItsSegments) {
  History history = history_of("");
  history.mutable_header().workload = "register";
  history.mutable_header().raw =
      *parse_value(R"({"rules": 7, "spec": {"require": ["write-gap<2s@power-loss"]},
      "soak": {"requirements": [{"require": "write-gap<2s@power-loss", "value": 1.5, "bound": "exact"}]}})");
  EXPECT_EQ(check_requirements(history).at(0).line(),
            "requirement write-gap<2s@power-loss: met (1.50 s)");
}

}  // namespace
}  // namespace assay::requirement_test
