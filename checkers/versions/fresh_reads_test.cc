#include <gmock/gmock.h>

#include "checkers/judging/registry.h"
#include "checkers/testing/small_registers.h"
#include "checkers/testing/testing_verdicts.h"

namespace assay::fresh_reads_test {
namespace {

TEST(FreshReads, AgreesWithBruteForce) {
  Rng rng(1);
  int violations = 0;
  for (int round = 0; round < 5000; ++round) {
    const small_registers::Shape shape{rng.chance(2, 3), rng.chance(1, 3), 25};
    const std::string script = small_registers::draw_script(shape, rng);
    const History history = history_of(script, R"({"null_read":"value"})");
    const bool objects = fresh_reads_checker().check(history, {}).safety == Safety::kInvalid;
    violations += objects;
    if (objects || (shape.unique && !shape.cas)) {
      ASSERT_NE(objects, small_registers::is_linearizable(history)) << script;
    }
  }
  EXPECT_GT(violations, 500);
}

Verdict checked(const std::string& script, const char* read, const char* checkers) {
  return *check_history(
      history_of(
          script,
          fmt::format(
              R"({{"workload":"w","token":"orderable","checkers":["{}"],"claims":{{"read":"{}"}}}})",
              checkers, read)),
      {}, {});
}

TEST(FreshReads, ReadAfterWriteAllowsAnInversionButNoMissedWrite) {
  const std::string begun = "0 invoke write k 1\n0 ok write k 1\n0 invoke write k 2\n";
  const std::string reads = "1 invoke read k\n1 ok read k 2\n1 invoke read k\n1 ok read k 1\n";
  const std::string done = "0 ok write k 2\n";
  EXPECT_EQ(checked(begun + reads + done, "linearizable", "linearizable").word(), Word::kInvalid);
  EXPECT_EQ(checked(begun + reads + done, "read-after-write", "linearizable").word(), Word::kValid);
  EXPECT_EQ(checked(begun + done + reads, "read-after-write", "linearizable").word(),
            Word::kInvalid);
  EXPECT_EQ(checked(begun + done + reads, "stale", "linearizable").word(), Word::kValid);
}

TEST(FreshReads, AListMustHaveEveryAcknowledgedKeyWithOrWithoutTheStoresRevision) {
  for (const std::string at : {"", " at=2"}) {
    const Verdict verdict = checked(fmt::format(R"(
        0 invoke write k/1 1
        0 ok write k/1 1 revision=1
        0 invoke write k/2 2
        0 ok write k/2 2 revision=2
        1 invoke list k/
        1 ok list k/ [["k/2",2,2]]{0}
        2 invoke list k/
        2 ok list k/ [["k/1",1,1],["k/2",2,2]]{0})",
                                                at),
                                    "linearizable", "version-order");
    EXPECT_EQ(verdict.word(), Word::kInvalid) << at;
    EXPECT_THAT(testing_verdicts::headline_of(verdict),
                testing::ContainsRegex("p1 (lacks k/1|found the key absent)"))
        << at;
  }
}

}  // namespace
}  // namespace assay::fresh_reads_test
