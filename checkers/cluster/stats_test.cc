#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/testing/test_history.h"
#include "checkers/judging/registry.h"

namespace assay {
namespace {

using testing::Contains;
using testing::Pair;

Verdict judge_stats(std::string_view script) {
  return stats_checker().check(history_of(script), Budget{});
}

TEST(Stats, CountsOutcomesByKindNodeAndErrorClass) {
  const Verdict verdict = judge_stats(R"(
    0 invoke read k @n1
    0 ok read k 1 @n1
    0 invoke write k 1 @n2
    0 fail write k 1 @n2 error=refused
    0 invoke write k 1 @n2
    0 info write k 1 @n2 error=timeout
    1 invoke write k 1 @n2
  )");
  EXPECT_EQ(verdict.word(), Word::kValid);
  EXPECT_EQ(verdict.reason, "4 operations, 1 of them ok");
  EXPECT_THAT(verdict.counts, Contains(Pair("read ok", 1)));
  EXPECT_THAT(verdict.counts, Contains(Pair("write ok", 0)));
  EXPECT_THAT(verdict.counts, Contains(Pair("write fail", 1)));
  EXPECT_THAT(verdict.counts, Contains(Pair("write info", 2)));
  EXPECT_THAT(verdict.counts, Contains(Pair("n1 ok", 1)));
  EXPECT_THAT(verdict.counts, Contains(Pair("error timeout", 1)));
  EXPECT_THAT(verdict.counts, Contains(Pair("error refused", 1)));
}

TEST(Stats, LatenciesAreQuantilesOfWhatWasOk) {
  std::string script;
  int64_t at = 0;
  for (int ms = 1; ms <= 101; ++ms) {
    script += "0 invoke read k @n1 time=" + std::to_string(at) + "ms\n";
    script += "0 ok read k 1 @n1 time=" + std::to_string(at + ms) + "ms\n";
    at += ms + 1;
  }
  script += "0 invoke read k @n1 time=" + std::to_string(at) + "ms\n";
  script += "0 info read k @n1 time=" + std::to_string(at + 9000) + "ms\n";
  const Verdict verdict = judge_stats(script);
  // 51, 96, 100 and 101 ms, rounded up by at most 1%.
  const std::string expected = "median 51 ms, 95 % 97 ms, 99 % 101 ms, max 102 ms";
  EXPECT_THAT(verdict.facts, Contains(Pair("latency of read", expected)));
  EXPECT_THAT(verdict.facts, Contains(Pair("latency on n1", expected)));
}

TEST(Stats, WithoutOperationsAreVacuous) { EXPECT_EQ(judge_stats("").word(), Word::kVacuous); }

}  // namespace
}  // namespace assay
