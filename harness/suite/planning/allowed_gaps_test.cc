// Exit code 0 means that all that a description states was tested.
#include "harness/suite/planning/allowed_gaps.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "checkers/base/formatting.h"
#include "harness/suite/certify/certify.h"
#include "results/testing/temp_folder.h"

namespace assay::allowed_gaps_test {
namespace {

using testing::HasSubstr;

class Gaps : public testing::Test {
 protected:
  void describe(const std::string& claims, const std::string& ops = "") {
    request_.target = folder_ / "store.json";
    std::ofstream(request_.target) << fmt::format(
        R"({{"name": "mine", "start": ["true"], "client": ["true"], "status": "client",
             "ops": ["read", "write", "cas"{}],
             "claims": {{"read": "linearizable", "durable": "sync",
                         "election_timeout_min": "300ms"{}}}}})",
        ops, claims);
  }

  void lack_fuse() {
    for (const char* fault : {"power-loss", "power-loss-point", "disk-error", "disk-full"})
      request_.unavailable_faults[fault] = "no FUSE";
  }

  // If there is time only for the required test cases, and all of them pass.
  Conclusion conclude() const {
    const auto suite = make_suite(request_, 0);
    EXPECT_TRUE(suite.ok()) << suite.error().message;
    if (!suite) return {};
    Suite least = *suite;
    std::erase_if(least.cells, [](const PlannedRun& run) { return run.need != Need::kRequired; });
    return best_conclusion(request_, least);
  }

  void expect_gap(const std::string& names) {
    const Conclusion refused = conclude();
    EXPECT_EQ(refused.verdict, Status::kVacuous);
    EXPECT_THAT(refused.reason, HasSubstr("--allow-untested " + names + " "));
    request_.allow_untested = names_in_list(names);
    EXPECT_EQ(conclude().verdict, Status::kValid);
    request_.allow_untested.clear();
  }

  TempFolder folder_;
  CertifyRequest request_{.profile = *load_profile("quick")};
};

TEST_F(Gaps, QuickAcceptsAMissingPowerLossOnlyForADemoStore) {
  lack_fuse();
  request_.target = "raft";
  EXPECT_EQ(conclude().verdict, Status::kValid);
  request_.unavailable_faults["partition"] = "no network";
  EXPECT_EQ(conclude().verdict, Status::kVacuous);
  request_.unavailable_faults.erase("partition");
  describe("");
  expect_gap("power-loss");
}

TEST_F(Gaps, ANamedFaultCoversWhatItsObstacleRulesOutAndNoMore) {
  lack_fuse();
  describe(R"(, "posix_names": true, "disk_failover": true)", R"(, "generate")");
  request_.allow_untested = {"power-loss"};
  EXPECT_THAT(conclude().reason, testing::StartsWith("not tested: operation generate ("));
  request_.profile =
      *parse_profile(R"({"extends": "quick", "allow_untested": "generate"})", "mine.json");
  const Conclusion accepted = conclude();
  EXPECT_EQ(accepted.verdict, Status::kValid);
  EXPECT_THAT(accepted.reason, testing::ContainsRegex("leaves untested: .*operation generate"));
}

TEST_F(Gaps, AClaimOrOperationThatCannotBeTestedIsAGap) {
  describe("", R"(, "increment", "read-counter")");
  expect_gap("increment,read-counter");
  describe(R"(, "expiry_delay": "1s")");
  expect_gap("expiry_delay");
  describe(R"(, "clock": "auto")");
  request_.unavailable_faults["clock"] = "no tracer";
  expect_gap("clock");
}

TEST_F(Gaps, AnOperationThatOnlyTheProtocolOffersIsListedButIsNoGap) {
  request_.target = folder_ / "resp.json";
  std::ofstream(request_.target) << R"({"name": "mine", "start": ["true"], "nodes_max": 1,
      "client": {"protocol": "resp"}, "claims": {"read": "linearizable", "durable": "sync"}})";
  const Conclusion best = conclude();
  EXPECT_EQ(best.verdict, Status::kValid) << best.reason;
  const auto increment = std::ranges::find(
      best.inventory.items, ItemId{ItemKind::kOperation, "increment"}, &InventoryItem::id);
  ASSERT_NE(increment, best.inventory.items.end());
  EXPECT_THAT(increment->needs, HasSubstr("workloads"));
}

TEST_F(Gaps, AGuaranteeThatNoCheckCanExerciseIsAGap) {
  request_.target = folder_ / "own.json";
  std::ofstream(request_.target) << R"({"name": "mine", "start": ["true"], "client": ["true"],
      "ops": [], "claims": {"read": "stale", "durable": "sync"},
      "workloads": {"own": {"command": ["true"], "ops": {"put": "changes", "get": "observes"}}}})";
  expect_gap("V1");
}

TEST_F(Gaps, AStatedClaimMakesItsTestRequired) {
  describe(R"(, "safe_retries": true, "disk_failover": true)", R"(, "put-ttl")");
  const Conclusion best = conclude();
  EXPECT_EQ(best.verdict, Status::kValid) << best.reason;
  EXPECT_THAT(best.inventory.declared(ItemStatus::kTested),
              testing::IsSupersetOf({item::kSafeRetries, item::kDiskFailover, item::kExpiryDelay,
                                     ItemId{ItemKind::kOperation, "put-ttl"}}));
}

TEST_F(Gaps, ALogIsSentRecordsOfTheClaimedSize) {
  request_.target = folder_ / "log.json";
  std::ofstream(request_.target) << R"({"name": "mine", "start": ["true"], "client": ["true"],
      "ops": ["log-append", "log-poll"], "claims": {"read": "stale", "value_bytes_max": 9000}})";
  EXPECT_THAT(conclude().inventory.declared(ItemStatus::kTested),
              testing::Contains(item::kLargestValue));
}

TEST_F(Gaps, AnOptionThatRulesOutATestDoesNotNameItsGap) {
  describe(R"(, "safe_retries": true)");
  request_.timing["fault-duration"] = "1s";
  expect_gap("safe_retries");
}

TEST_F(Gaps, AMisspeltNameIsBadInput) {
  describe("");
  request_.allow_untested = {"powerloss"};
  EXPECT_THAT(make_suite(request_, 0).error().message, HasSubstr(R"(did you mean "power-loss")"));
}

}  // namespace
}  // namespace assay::allowed_gaps_test
