#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/json_text.h"
#include "checkers/claims/topology.h"
#include "checkers/history/episode_lines.h"
#include "results/testing/testing_evidence.h"

namespace assay::testing_evidence {
namespace {

using testing::HasSubstr;

class InventoryTest : public testing::Test {
 protected:
  Conclusion conclusion(const std::vector<RunEvidence>& runs,
                        const std::string& header = "{}") const {
    return assess(obligations_of(*parse_json(header, "")), runs, {}, {}, inventory_).actual;
  }

  const ItemId backup_{ItemKind::kAction, "backup"};
  Inventory inventory_{.items = {{backup_, true}, {{ItemKind::kSituation, "rare"}}}};
};

TEST_F(InventoryTest, ADeclaredItemIsRequiredOrElseNamedInTheVerdict) {
  EXPECT_THAT(conclusion({passing()}).reason,
              testing::EndsWith("the profile leaves untested: action backup"));
  inventory_.binding = true;
  for (const ItemStatus status : {ItemStatus::kNotReached, ItemStatus::kImpossible}) {
    inventory_.items[0].status = status;
    EXPECT_EQ(conclusion({passing()}).verdict, Status::kVacuous);
    EXPECT_EQ(conclusion({passing()}).reason,
              "not tested: action backup (--allow-untested backup accepts that)");
  }
  inventory_.items[0].status = ItemStatus::kExcluded;
  EXPECT_EQ(conclusion({passing()}).verdict, Status::kValid);
  EXPECT_THAT(conclusion({passing()}).reason, HasSubstr("action backup"));
}

TEST_F(InventoryTest, AnActionThatIsTooShortToHitIsNamedButIsNoGap) {
  const ItemId pair{ItemKind::kSituation, "backup+kill"};
  inventory_.items.push_back({pair});
  inventory_.binding = true;
  RunEvidence run = passing();
  run.exercised = {backup_};
  EXPECT_THAT(conclusion({run}).gaps(), testing::Contains(HasSubstr("backup+kill")));
  run.exercised.insert({ItemKind::kSituation, pair.name + kTooLateSuffix});
  EXPECT_EQ(conclusion({run}).verdict, Status::kValid);
  EXPECT_EQ(conclusion({run}).inventory.find(pair)->status, ItemStatus::kImpossible);
  EXPECT_THAT(conclusion({run}).gaps(), testing::IsEmpty());
  EXPECT_THAT(conclusion({run}).caveats, HasSubstr("in backup+kill, the action always ended"));
  run.exercised.insert(pair);
  EXPECT_EQ(conclusion({run}).inventory.find(pair)->status, ItemStatus::kTested);
}

TEST_F(InventoryTest, OnlyADecidedRunOfTheStoreTestsAnItem) {
  inventory_.items[0].status = ItemStatus::kTested;  // as a stored certificate may say
  const auto status_after = [&](RunEvidence run) {
    run.exercised = {backup_};
    return conclusion({run}).inventory.items[0].status;
  };
  EXPECT_EQ(status_after(passing()), ItemStatus::kTested);
  EXPECT_EQ(status_after({.completion = Status::kVacuous}), ItemStatus::kNotReached);
  EXPECT_EQ(status_after({.completion = Status::kUnknown}), ItemStatus::kNotReached);
  EXPECT_EQ(status_after({.completion = Status::kValid, .control_for = Guarantee::kWatch}),
            ItemStatus::kNotReached);
}

TEST_F(InventoryTest, AvailabilityIsNotTestedUntilResponsesNameEachShard) {
  const std::string header =
      R"({"configured_items": [], "nodes": ["n1", "n2"], "groups": )" +
      groups_to_header({{.name = "s1", .kind = "s", .size = 1, .shard = 1},
                        {.name = "s2", .kind = "s", .first = 1, .size = 1, .shard = 2}})
          .to_json() +
      "}";
  RunEvidence run = passing();
  run.exercised = {item::named_shard("s1")};
  EXPECT_EQ(ids_with(conclusion({run}, header), Status::kNotTested), "availability");
  EXPECT_THAT(row_of(conclusion({run}, header), Guarantee::kAvailability).reason,
              HasSubstr("of s2 alone"));
  run.exercised.insert(item::named_shard("s2"));
  EXPECT_EQ(ids_with(conclusion({run}, header), Status::kNotTested), "");
}

TEST_F(InventoryTest, StockWorkloadsTestDurabilityAndReadsOrNothingDoes) {
  const std::string store =
      R"("claims": {"ops": [], "guarded-write": false}, "listed_workloads": ["bank"]})";
  RunEvidence run = passing();
  run.checks["workload/bank"] = "";
  EXPECT_THAT(ids_with(conclusion({run}, "{" + store), Status::kNotClaimed), HasSubstr("H4 H5 V1"))
      << "in earlier releases";
  EXPECT_EQ(ids_with(conclusion({run}, R"({"configured_items": [], )" + store), Status::kNotTested),
            "H4 V1");
  const std::string audited =
      R"({"configured_items": [], "auditing_workloads": ["bank"], )" + store;
  EXPECT_THAT(ids_with(conclusion({run}, audited), Status::kValid), HasSubstr("H4 V1"));
  run.findings = failing(violation("workload/bank")).findings;
  EXPECT_EQ(ids_with(conclusion({run}, audited), Status::kUnknown), "H4 V1");
}

TEST(KnownFailures, OnlyOneThatStopsANodeExcusesAFaultWithoutEffect) {
  const auto assessed = [](const Verdict& check) {
    RunEvidence run = failing(check, "dud");
    run.completion = Status::kVacuous;
    run.faults[0].took_effect = 0;
    return assess(obligations_of({}), std::vector{passing(), run},
                  {.entries = {{run.findings.at(0).fingerprint, "ticket"}}});
  };
  EXPECT_EQ(assessed(violation("watch/reliable")).apart_from_known.verdict, Status::kVacuous);
  const Assessment crashed = assessed(violation("node-exits", {"code 1"}));
  EXPECT_EQ(crashed.apart_from_known.verdict, Status::kValid);
  EXPECT_THAT(crashed.skipped, testing::ElementsAre("dud"));
}

TEST_F(InventoryTest, TheListsOfEarlierReleasesComeBackUnchanged) {
  const std::vector<std::string> lines{"pause: not here: at all", "workload lease: no",
                                       "test case a: equal",
                                       "scenarios aimed at a leader: no claim"};
  const Inventory read = Inventory::from_lists(lines, {"empty-log"});
  EXPECT_EQ(read.exclusions(), lines);
  EXPECT_THAT(read.unmapped_roles(), testing::ElementsAre("empty-log"));
}

}  // namespace
}  // namespace assay::testing_evidence
