#include "checkers/events/leased_reads.h"

#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/testing/test_history.h"

namespace assay {
namespace {

// The value 1 is overwritten during a fault from 1 s to 3 s, and something is read afterwards.
Safety after_read_of(int value, const char* fault, const char* read_time, bool is_leased = true) {
  const std::string script = fmt::format(R"(
    0 invoke write k 1
    0 ok write k 1
    nemesis info start-{0} null time=1s
    nemesis info start-{0} {{"victims":["n1"],"installed":true,"bit":true}}
    0 invoke write k 2 time=2s
    0 ok write k 2
    0 invoke read k
    0 ok read k 2
    nemesis info stop-{0} null time=3s
    nemesis info stop-{0} {{"healed":true}}
    1 invoke read k time={1}
    1 ok read k {2})",
                                         fault, read_time, value);
  const std::string header = fmt::format(R"({{"claims":{{"leased-reads":{}}}}})", is_leased);
  return check_history(history_of(script, header), {"linearizable"}, {})->safety;
}

TEST(LeasedReads, MayBeStaleOnlyAroundAPauseOrAWrongClock) {
  EXPECT_NE(after_read_of(1, "pause", "4s"), Safety::kInvalid);
  EXPECT_NE(after_read_of(1, "clock", "4s"), Safety::kInvalid);
  EXPECT_EQ(after_read_of(1, "pause", "6s"), Safety::kInvalid);
  EXPECT_EQ(after_read_of(1, "partition", "4s"), Safety::kInvalid);
  EXPECT_EQ(after_read_of(1, "pause", "4s", false), Safety::kInvalid);
}

TEST(LeasedReads, TheWitnessIsNotAReadThatIsMerelyOld) {
  const History history = history_of(R"(
    0 invoke write k 1
    0 ok write k 1
    0 invoke write k 2
    0 ok write k 2
    nemesis info start-pause null time=10s
    nemesis info start-pause {"victims":["n1"],"installed":true,"bit":true}
    0 invoke write k 3
    0 ok write k 3
    1 invoke read k
    1 ok read k 2
    2 invoke read k
    2 ok read k 1)",
                                     R"({"claims":{"leased-reads":true}})");
  const auto verdict = check_history(history, {"linearizable"}, {});
  ASSERT_EQ(verdict->safety, Safety::kInvalid);
  EXPECT_EQ(verdict->worst()->witness.value_or(Witness{{0}}).operations.back(), 4);
}

TEST(LeasedReads, NeverInventAValue) {
  EXPECT_EQ(after_read_of(7, "pause", "4s"), Safety::kInvalid);
}

}  // namespace
}  // namespace assay
