// harness/run/detection_test.cc shows these errors to the checkers of every workload.
#include "checkers/planted/planted_errors.h"

#include <gtest/gtest.h>

#include <set>

#include "checkers/checker.h"
#include "checkers/testing/small_registers.h"

namespace assay::planted_errors_test {
namespace {

TEST(PlantedErrors, AreViolationsByBruteForce) {
  Rng rng(1);
  std::set<PlantedKind> kinds;
  int count = 0;
  for (int round = 0; round < 1000; ++round) {
    const std::string script =
        small_registers::draw_script({.unique = rng.chance(1, 2), .cas = true}, rng);
    const History history = history_of(script, R"({"null_read":"value"})");
    ASSERT_TRUE(small_registers::is_linearizable(history)) << script;
    for (const PlantedError& error : plant_errors(history, Rng(round))) {
      kinds.insert(error.kind);
      ++count;
      ASSERT_FALSE(small_registers::is_linearizable(*with_error(history, error)))
          << to_string(error.kind) << "\n"
          << script;
    }
  }
  EXPECT_EQ(kinds.size(), 6);  // all that fit one register
  RecordProperty("errors", count);
}

TEST(PlantedErrors, PassWhereNoCheckerLooks) {
  const char* script = "0 invoke write k 1\n0 ok write k 1\n1 invoke read k\n1 ok read k 1";
  const History history = history_of(script, R"({"null_read":"value","checkers":["dirty-reads"]})");
  std::map<PlantedKind, std::optional<bool>> detected;
  for (const PlantedError& error : plant_errors(history, Rng(1)))
    detected[error.kind] = is_detected(history, error, {});
  EXPECT_EQ(detected[PlantedKind::kUnwrittenValue], true);
  EXPECT_EQ(detected[PlantedKind::kStaleRead], false);
}

}  // namespace
}  // namespace assay::planted_errors_test
