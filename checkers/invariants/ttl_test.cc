#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/testing_verdicts.h"

namespace assay::ttl_test {
namespace {

std::string put(int at_ms, int value, int life_ms, const char* outcome = "ok") {
  return fmt::format("{0} invoke put-ttl k [{0},{1}] time={2}ms\n{0} {3} put-ttl k [{0},{1}]\n",
                     value, life_ms, at_ms, outcome);
}

std::string read(int at_ms, const char* value) {
  return fmt::format("0 invoke read k time={}ms\n0 ok read k {}\n", at_ms, value);
}

std::string fault(const char* kind, int from_ms, int to_ms) {
  return fmt::format(R"(nemesis info start-{0} null time={1}ms
      nemesis info start-{0} {{"victims":["n1"],"installed":true,"bit":true}}
      nemesis info stop-{0} null time={2}ms
      nemesis info stop-{0} {{"healed":true}}
      )",
                     kind, from_ms, to_ms);
}

std::string outcome(const std::string& script, const char* claims = "{}") {
  const Verdict verdict = testing_verdicts::judged_by(
      ttl_checker(), script, fmt::format(R"({{"model":"ttl","claims":{}}})", claims));
  return verdict.safety == Safety::kInvalid
             ? verdict.reason.substr(0, verdict.reason.rfind(" on k"))
             : std::string(to_string(verdict.word()));
}

TEST(Ttl, AKeyLastsForNineTenthsOfItsLife) {
  EXPECT_EQ(outcome(put(0, 1, 1000) + read(500, "1") + read(950, "null")), "valid");
  EXPECT_EQ(outcome(put(0, 1, 1000) + read(800, "null")), "early expiry");
  EXPECT_EQ(outcome(put(0, 1, 1000) + fault("clock", 100, 200) + read(800, "null")), "valid");
}

TEST(Ttl, ANewValueEndsTheOldTimer) {
  const std::string both = put(0, 1, 100) + put(50, 2, 0);
  EXPECT_EQ(outcome(both + read(200, "null")), "early expiry");
  EXPECT_EQ(outcome(both + read(60, "1")), "stale read");
  EXPECT_EQ(outcome(both + read(60, "1"), R"({"read":"stale"})"), "valid");
  EXPECT_EQ(outcome(both + read(60'000, "2")), "valid");
}

TEST(Ttl, APutWithAnUnknownOutcomeMayTakeEffectLater) {
  const std::string both = put(0, 1, 100, "info") + put(50, 2, 0);
  EXPECT_EQ(outcome(both + read(200, "null")), "valid");
  EXPECT_EQ(outcome(both + read(60'000, "1")), "valid");
  EXPECT_EQ(outcome(both + read(200, "1") + read(60'000, "1")), "overdue key");
  EXPECT_EQ(outcome(put(0, 1, 100, "fail") + read(50, "1")), "unwritten value");
}

TEST(Ttl, AKeyIsOverdueOnlyAfterACalmLifeAndTheClaimedDelay) {
  EXPECT_EQ(outcome(put(0, 1, 1000) + read(6000, "1")), "valid");
  EXPECT_EQ(outcome(put(0, 1, 1000) + read(6200, "1")), "overdue key");
  EXPECT_EQ(outcome(put(0, 1, 1000) + read(6200, "1"), R"({"expiry-delay":"10s"})"), "valid");
  const std::string killed = put(0, 1, 1000) + fault("kill", 500, 3000);
  EXPECT_EQ(outcome(killed + read(9000, "1")), "valid");
  EXPECT_EQ(outcome(killed + read(9200, "1")), "overdue key");
}

TEST(Ttl, AnExpiredKeyStaysAway) {
  EXPECT_EQ(outcome(put(0, 1, 100) + read(200, "null") + read(300, "1")), "revived key");
}

}  // namespace
}  // namespace assay::ttl_test
