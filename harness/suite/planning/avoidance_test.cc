#include "harness/suite/planning/avoidance.h"

#include <gtest/gtest.h>

#include "harness/plan/spec.h"

namespace assay::avoidance_test {
namespace {

// Null if nothing changes.
Value avoiding(const std::string& members, const std::string& trigger) {
  TestSpec spec;
  EXPECT_TRUE(parse_spec(R"({"seed": 1, "nodes": 3, )" + members + "}", "spec", spec).ok());
  const auto known = parse_known_failures(
      R"([{"symptoms": ["a"], "reason": "r", "triggers": [)" + trigger + "]}]", "known", 0);
  EXPECT_TRUE(known.ok()) << trigger;
  const auto changed = spec_avoiding(spec, known ? known->triggers() : Triggers());
  return changed ? spec_to_value(*changed) : Value();
}

TEST(Avoidance, LeavesOutAFaultWithThoseThatIncludeIt) {
  const std::string faults = R"("nemesis": "partition,power-loss,restart")";
  EXPECT_EQ(avoiding(faults, R"({"fault": "power-loss"})")["nemesis"], "partition,kill,restart");
  EXPECT_EQ(avoiding(faults, R"({"fault": "kill"})")["nemesis"], "partition,restart");
  EXPECT_EQ(avoiding(faults, R"({"action": "restart"})")["nemesis"], "partition");
  EXPECT_TRUE(avoiding(faults, R"({"fault": "pause"})").is_null());
}

TEST(Avoidance, NarrowsAFaultWhereItCan) {
  EXPECT_EQ(avoiding(R"("nemesis": "kill")", R"({"fault": "kill", "victim": "leader"})")["nemesis"],
            "kill:follower");
  const std::string zeros = R"({"fault": "power-loss", "files": "wal*", "outcome": "zeros"})";
  EXPECT_EQ(avoiding(R"("nemesis": "power-loss-point")", zeros)["set"]["power-loss-point.spare"],
            "zeros:wal*");
  EXPECT_TRUE(
      avoiding(R"("nemesis": "power-loss", "set": {"power-loss.filesystem": "ext4"})", zeros)
          .is_null());
}

TEST(Avoidance, TurnsOffPresetsAndOptionalOperations) {
  const Value calm = avoiding(R"("stress": true)", R"({"preset": "stress"})");
  EXPECT_TRUE(calm.is_object() && !calm.bool_or("stress", false));
  const std::string cas = R"({"operation": "cas"})";
  EXPECT_EQ(avoiding(R"("workload": "register")", cas)["set"]["register.cas"], "false");
  EXPECT_TRUE(avoiding(R"("workload": "counter")", cas).is_null());
}

}  // namespace
}  // namespace assay::avoidance_test
