#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "checkers/base/formatting.h"
#include "harness/suite/certify/certify.h"
#include "harness/suite/recording/records.h"
#include "harness/testing/testing_redis.h"
#include "nemesis/nemesis.h"
#include "results/testing/temp_folder.h"

namespace assay {
namespace {

using ::testing::ElementsAre;

class PlanSuiteTest : public ::testing::Test {
 protected:
  Result<Suite> plan(const std::string& cases) {
    request_.profile = *parse_profile(R"({"cases": [)" + cases + "]}", "p.json");
    return make_suite(request_, 0);
  }

  void describe_store(const std::string& durable) {
    request_.target = folder_ / (durable + ".json");
    std::ofstream(request_.target) << R"({"format": "assay-target", "version": 1, "name": "mine",
        "start": ["true"], "client": ["true"], "ops": ["read", "write", "cas"],
        "faults": {"defrag": {"begin": ["true"], "verify": ["true"]}},
        "claims": {"read": "linearizable", "durable": ")"
                                   << durable << "\"}}";
  }

  Suite plan_store(const std::string& members,
                   const std::string& profile = R"({"extends": "quick"})") {
    request_.target = folder_ / "store.json";
    request_.profile = *parse_profile(profile, "p.json");
    std::ofstream(request_.target) << R"({"name": "mine", "client": ["true"], )" << members << "}";
    const auto suite = make_suite(request_, 0);
    EXPECT_TRUE(suite.ok()) << suite.error().message;
    return suite ? *suite : Suite{};
  }

  static std::set<std::string> required_names(const Suite& suite) {
    std::set<std::string> names;
    for (const PlannedRun& run : suite.cells)
      if (run.need == Need::kRequired) names.insert(run.name);
    return names;
  }

  const std::string rich_store_ =
      R"("start": ["true", "{option:v}"], "options": {"v": {"default": "1"}},
      "ops": ["read", "write", "cas", "list-txn"], "status": "client",
      "claims": {"read": "linearizable", "durable": "sync", "isolation": "serializable",
                 "clock": "hook", "election_timeout_min": "300ms"},
      "workloads": {"own": {"command": ["true"], "ops": {"put": "changes", "get": "observes"}}},
      "faults": {"backup": {"begin": ["true"], "verify": ["true"]}})";
  const std::string membership_ =
      R"(, "membership": {"list": ["true"], "remove": ["true", "{member:{node}}"], "add": ["true"]})";
  TempFolder folder_;
  CertifyRequest request_{.target = "raft"};
};

TEST_F(PlanSuiteTest, ClaimsDecideTheFaults) {
  const std::pair<std::string, const char*> expected[] = {
      {"sync", "pause,kill,power-loss"}, {"process", "pause,kill"}, {"none", "pause"}};
  for (const auto& [durable, faults] : expected) {
    describe_store(durable);
    const auto suite = plan(R"({"name": "a", "nemesis": "pause,kill,power-loss"})");
    ASSERT_TRUE(suite.ok()) << suite.error().message;
    EXPECT_EQ(blank_record(suite->cells.at(0)).faults, faults);
    EXPECT_EQ(std::ranges::count(suite->obligations.find(Guarantee::kNoSplitBrain)->faults,
                                 FaultEffect::kPowerLoss),
              durable == "sync");
    EXPECT_THAT(suite->untestable.reasons, ElementsAre());
  }
}

TEST_F(PlanSuiteTest, ClaimsDoNotRuleOutACustomFaultWithABuiltInName) {
  request_.target = folder_ / "custom.json";
  std::ofstream(request_.target) << R"({"format": "assay-target", "version": 1, "name": "mine",
      "start": ["true"], "client": ["true"], "ops": ["read", "write", "cas"],
      "faults": {"disk-delay": {"begin": ["true"], "verify": ["true"]},
                 "corruption": {"begin": ["true"], "verify": ["true"]}},
      "claims": {"read": "linearizable", "durable": "none"}})";
  const auto suite = plan(R"({"name": "a", "nemesis": "disk-delay,corruption"})");
  ASSERT_TRUE(suite.ok()) << suite.error().message;
  EXPECT_EQ(blank_record(suite->cells.at(0)).faults, "disk-delay,corruption");
  EXPECT_NE(Inventory(suite->inventory).find({ItemKind::kFault, "corruption (built in)"}), nullptr);
}

TEST_F(PlanSuiteTest, CorruptionNeedsTheNamesOfTheLogFiles) {
  const std::string corruption = R"({"name": "a", "nemesis": "corruption"})";
  EXPECT_EQ(plan(corruption)->cells.size(), 1U);
  describe_store("sync");
  EXPECT_THAT(plan(corruption)->cells, testing::IsEmpty());
  EXPECT_THAT(plan(corruption)->inventory.exclusions(),
              testing::Contains(testing::HasSubstr("corruption.files=GLOB")));
  EXPECT_EQ(plan(R"({"name": "a", "nemesis": "corruption", "set": {"corruption.files": "log"}})")
                ->cells.size(),
            1U);
  request_.settings = {{"corruption.files", "wal/*"}};
  EXPECT_EQ(plan(corruption)->cells.at(0).cell.spec.set.at("corruption.files"), "wal/*");
  for (const char* wrong : {"/etc/*", "../*", "a\nb"}) {
    request_.settings = {{"corruption.files", wrong}};
    const auto refused = plan(corruption);
    ASSERT_FALSE(refused.ok()) << wrong;
    EXPECT_THAT(refused.error().message,
                testing::HasSubstr("corruption.files: expected a glob pattern"));
  }
}

TEST_F(PlanSuiteTest, SequencesOfDamageNeedTheClaim) {
  const std::string aimed =
      R"({"name": "a", "nemesis": "corruption,partition", "sequences": "damaged-node-leads"})";
  EXPECT_EQ(plan(aimed)->cells.size(), 1U);
  describe_store("sync");
  EXPECT_THAT(plan(aimed)->cells, testing::IsEmpty());
}

TEST_F(PlanSuiteTest, CrashPointsStandInWhereAStoreCannotLosePower) {
  const std::string points = R"({"name": "a", "nemesis": "power-loss-point"})";
  describe_store("process");
  EXPECT_EQ(blank_record(plan(points)->cells.at(0)).faults, "crash-point");
  describe_store("none");
  EXPECT_THAT(plan(points)->cells, testing::IsEmpty());
}

TEST_F(PlanSuiteTest, DropsAFaultThatTheMachineLacksAndNamesTheClaim) {
  request_.unavailable_faults = {{"power-loss", "no FUSE"}};
  const auto suite =
      plan(R"({"name": "a", "nemesis": "kill,power-loss", "set": {"power-loss.names": "posix"}})");
  ASSERT_TRUE(suite.ok()) << suite.error().message;
  EXPECT_EQ(blank_record(suite->cells.at(0)).faults, "kill");
  EXPECT_THAT(suite->inventory.exclusions(), ElementsAre("power-loss: no FUSE"));
  EXPECT_THAT(suite->untestable.reasons,
              ElementsAre(testing::Pair(FaultEffect::kPowerLoss, "no FUSE")));
}

TEST_F(PlanSuiteTest, AStoreThatDoesNotSyncIsKilledAndGetsWriteErrors) {
  describe_store("process");
  const auto suite = plan(R"({"name": "a", "nemesis": "power-loss,disk-error"})");
  ASSERT_TRUE(suite.ok()) << suite.error().message;
  EXPECT_EQ(blank_record(suite->cells.at(0)).faults, "disk-error,kill");
  EXPECT_EQ(suite->cells[0].cell.spec.set.at("disk-error.call"), "write");
}

TEST_F(PlanSuiteTest, FaultSettingsAndFixedTimingReachTheCasesWithThatFault) {
  request_.settings = {{"kill.tree", "true"}};
  request_.timing = {{"fault-duration", "5s"}};
  const auto suite = plan(R"({"name": "a", "nemesis": "kill", "time_limit": "5s"},
      {"name": "b", "nemesis": "none", "time_limit": "5s"})");
  ASSERT_TRUE(suite.ok()) << suite.error().message;
  EXPECT_EQ(suite->cells.at(0).cell.spec.set, request_.settings);
  EXPECT_EQ(suite->cells.at(0).cell.spec.time_limit, seconds(40));
  EXPECT_THAT(suite->cells.at(1).cell.spec.set, ElementsAre());
  EXPECT_EQ(suite->cells.at(1).cell.spec.time_limit, seconds(5));
}

TEST_F(PlanSuiteTest, UsesTheFallbackWorkloadOrSkipsTheCase) {
  describe_store("sync");
  const auto suite = plan(R"({"name": "a", "workload": "bank"},
      {"name": "b", "workload": "set", "fallback": "register", "set": {"raft.snapshot-entries": 5}})");
  ASSERT_TRUE(suite.ok()) << suite.error().message;
  ASSERT_EQ(suite->cells.size(), 1u);
  EXPECT_EQ(suite->cells[0].cell.spec.workload, "register");
  EXPECT_FALSE(suite->obligations.claims(Guarantee::kWatch));
}

TEST_F(PlanSuiteTest, AFallbackWorkloadDoesNotInheritTheNumberOfKeys) {
  const std::string one =
      R"({"name": "a", "workload": "watch", "fallback": "register", "keys": 2})";
  EXPECT_EQ(plan(one)->cells.at(0).cell.spec.keys, 2);
  describe_store("sync");
  EXPECT_EQ(plan(one)->cells.at(0).cell.spec.keys, TestSpec{}.keys);
}

TEST_F(PlanSuiteTest, EveryKindOfStoreCanReachValid) {
  const auto quick_plan = [&](const std::string& members) {
    request_ = {.target = folder_ / "kind.json", .profile = *load_profile("quick")};
    std::ofstream(request_.target)
        << R"({"name": "mine", "start": ["true"], "client": ["true"], )" << members << "}";
    const auto suite = make_suite(request_, 0);
    EXPECT_TRUE(suite.ok()) << suite.error().message;
    const Conclusion best = best_conclusion(request_, *suite);
    EXPECT_EQ(best.verdict, Status::kValid) << members << ": " << best.reason;
    return *suite;
  };
  quick_plan(R"("ops": ["read", "write"], "claims": {"read": "linearizable"})");
  quick_plan(
      R"("ops": ["read", "write", "cas"], "claims": {"read": "sequential", "durable": "sync"})");
  quick_plan(
      R"("ops": ["read", "write", "cas"], "claims": {"read": "stale", "durable": "process"})");
  quick_plan(
      R"("ops": ["read", "write"], "claims": {"read": "linearizable", "failover": false, "quorum_writes": false})");
  quick_plan(
      R"("ops": ["read", "write", "cas", "delete"], "claims": {"read": "linearizable", "guarded_write": true, "durable": "sync"})");
  quick_plan(
      R"("ops": ["list-txn"], "claims": {"read": "linearizable", "isolation": "strict-serializable", "durable": "sync"})");
  const Suite sql =
      quick_plan(R"("nodes_max": 1, "ops": ["read", "write", "cas", "delete", "list-txn"],
      "claims": {"read": "linearizable", "isolation": "serializable", "durable": "sync"})");
  std::map<std::string, int> cases;  // by workload
  for (const PlannedRun& cell : sql.cells) {
    if (cell.control_for) continue;
    cases[cell.cell.spec.workload] += !cell.name.ends_with(".plain") && !cell.cell.spec.fill;
    EXPECT_EQ(blank_record(cell).faults == "none",
              cell.name.starts_with("peak-") || cell.name == "large-lists")
        << cell.cell.id;
  }
  EXPECT_GT(cases["list-append"], std::max(cases["churn"], cases["register"]));
  EXPECT_THAT(sql.inventory.exclusions(),
              testing::Contains("test case short-terms: none of its faults is possible"));
  EXPECT_THAT(sql.inventory.exclusions(),
              testing::Contains("test case changing-quorums: none of its scenarios is possible"));
  EXPECT_THAT(sql.inventory.exclusions(),
              testing::Contains("test case five-nodes: it adds nothing on one node"));
  EXPECT_FALSE(sql.obligations.claims(Guarantee::kNoSplitBrain));
}

TEST_F(PlanSuiteTest, NamesTheRolesThatTheTargetDoesNotMap) {
  const auto suite = plan(R"({"name": "a", "roles": "small-batches,progress-requests"})");
  ASSERT_TRUE(suite.ok()) << suite.error().message;
  EXPECT_THAT(make_certificate(request_, *suite, {}).inventory.unmapped_roles(),
              ElementsAre("progress-requests"));
}

// A negative control has a target of its own, whose options it may set.
TEST(ShippedProfiles, SetNoOptionOfATarget) {
  for (const auto& [file, text] : profile_files()) {
    std::istringstream lines{std::string(text)};
    for (std::string line; std::getline(lines, line);) {
      for (const TargetInfo& target : all_targets()) {
        if (line.find(R"("target": ")" + target.name + '"') != std::string::npos) continue;
        EXPECT_EQ(line.find('"' + target.name + '.'), std::string::npos) << file << ": " << line;
      }
    }
  }
}

TEST_F(PlanSuiteTest, DropsACaseThatFittingMadeEqualButNotOneThatTheProfileRepeats) {
  describe_store("process");
  const std::string cases =
      R"({"name": "a", "nemesis": "kill"}, {"name": "again", "nemesis": "kill"},
      {"name": "fitted", "workload": "set", "fallback": "register", "nemesis": "power-loss", "time_limit": "9s"})";
  const auto suite = plan(cases);
  EXPECT_EQ(suite->cells.size(), 2U);
  EXPECT_THAT(suite->inventory.exclusions(),
              testing::Contains("test case fitted: it would equal a"));
}

TEST_F(PlanSuiteTest, StrictDirectoryRulesAreBeyondAStoreThatDoesNotClaimThem) {
  const std::string posix =
      R"({"name": "a", "nemesis": "power-loss", "set": {"power-loss.names": "posix"}})";
  EXPECT_FALSE(plan(posix)->cells.at(0).purpose.beyond_claims);
  describe_store("sync");
  EXPECT_TRUE(plan(posix)->cells.at(0).purpose.beyond_claims);
  EXPECT_THAT(plan(posix)->cells.at(0).claimed_settings, ElementsAre());
  request_.settings = {{"power-loss.names", "posix"}};
  EXPECT_FALSE(plan(posix)->cells.at(0).purpose.beyond_claims) << "the user asked for it";
}

TEST_F(PlanSuiteTest, AMistakeInACaseIsAnErrorAndNotASkip) {
  for (const std::string member : {R"("nemesis": "kil")", R"("nemesis": "kill:nobody")",
                                   R"("set": {"raft.colour": 1})", R"("set": {"rift.a": 1})"}) {
    const auto suite = plan(R"({"name": "a", )" + member + "}");
    ASSERT_FALSE(suite.ok()) << member;
    EXPECT_THAT(suite.error().message, ::testing::StartsWith("p.json: test case a: unknown"));
  }
}

TEST_F(PlanSuiteTest, AppliesOverridesAndFitsTheClusterSize) {
  request_ = {
      .target = "redis", .settings = {{"redis.wait", "3"}}, .timing = {{"op-timeout", "7s"}}};
  request_.settings.merge(redis_stand_ins());
  const auto suite =
      plan(R"({"name": "a", "nodes": 3, "op_timeout": "2s"}, {"name": "b", "nodes": 5})");
  ASSERT_TRUE(suite.ok()) << suite.error().message;
  const TestSpec& a = suite->cells.at(0).cell.spec;
  const TestSpec& b = suite->cells.at(1).cell.spec;
  EXPECT_EQ(a.op_timeout, seconds(7));
  EXPECT_EQ(a.nodes, 4);
  EXPECT_EQ(b.nodes, 5);
  EXPECT_NE(a.seed, b.seed);
}

TEST_F(PlanSuiteTest, ReleaseAndNightlyUseEveryPossibleFault) {
  describe_store("sync");
  for (const char* name : {"release", "nightly"}) {
    request_.profile = *load_profile(name);
    const auto suite = make_suite(request_, 0);
    ASSERT_TRUE(suite.ok()) << suite.error().message;
    std::set<std::string> unused{"defrag"};
    for (const Nemesis* nemesis : all_nemeses()) unused.emplace(nemesis->kind());
    for (const PlannedRun& cell : suite->cells)
      for (const FaultSpec& fault : cell.cell.spec.nemesis.value_or(std::vector<FaultSpec>{}))
        unused.erase(fault.kind);
    // The description allows neither clock skew nor membership changes, stall needs
    // --net loopback, upgrade and corruption a setting, and messages the simulator.
    EXPECT_THAT(unused,
                ElementsAre("clock", "corruption", "membership", "messages", "stall", "upgrade"))
        << name;
  }
}

TEST_F(PlanSuiteTest, AnUpgradeSettingAddsATestCaseAndAWrongOneIsRefused) {
  request_.profile = *load_profile("release");
  request_.target = "etcd";
  request_.settings = {{"etcd.program", "/bin/true"}, {"upgrade.program", "/bin/false"}};
  const auto suite = make_suite(request_, 0);
  ASSERT_TRUE(suite.ok()) << suite.error().message;
  std::vector<std::string> upgrading;
  for (const PlannedRun& cell : suite->cells)
    if (cell.cell.spec.set.contains("upgrade.program")) upgrading.push_back(cell.cell.id);
  EXPECT_THAT(upgrading,
              testing::IsSupersetOf({"fault.upgrade", "cover.upgrade", "fault-pairs.upgrade"}));
  EXPECT_THAT(upgrading, testing::Not(testing::Contains("crashes")));
  request_.settings["upgrade.porgram"] = "x";
  EXPECT_FALSE(make_suite(request_, 0).ok());
}

TEST_F(PlanSuiteTest, FixedTimingHasNoPairs) {
  request_.profile = *load_profile("nightly");
  request_.target = "raft";
  request_.cases = {"crashes", "fault-pairs.kill"};
  EXPECT_THAT(make_suite(request_, 0)->cells.at(1).cell.spec.episodes, ElementsAre("kill+all"));
  request_.timing["fault-duration"] = "2s";
  EXPECT_THAT(make_suite(request_, 0).error().message, testing::HasSubstr("fault-pairs.kill"));
}

TEST_F(PlanSuiteTest, QuickRequiresEachActionAndTheSequencesOfPlainReads) {
  request_.settings = {{"upgrade.v", "2"}};
  EXPECT_THAT(
      required_names(plan_store(rich_store_ + membership_)),
      testing::IsSupersetOf({"cover.backup", "cover.backup+power-loss", "cover.clock",
                             "cover.restart", "cover.restart+power-loss", "cover.upgrade",
                             "cover.paused-leader-resumes", "cover.membership", "membership"}));
}

TEST_F(PlanSuiteTest, EachShardOfAStoreGetsACase) {
  const Suite suite =
      plan_store(rich_store_ + R"(, "groups": {"s": {"nodes": 3, "shards": 2, "clients": true}})");
  EXPECT_THAT(required_names(suite), testing::IsSupersetOf({"cover.group.s1", "cover.group.s2"}));
}

TEST_F(PlanSuiteTest, WhatAProfileIsWithoutIsNamedAndDoesNotComeBack) {
  std::ofstream(folder_ / "base.json")
      << R"({"extends": "release", "without": ["membership", "replaced-members", "fault.membership"]})";
  const Suite suite = plan_store(rich_store_ + membership_,
                                 fmt::format(R"({{"extends": "{}", "without": ["cover.backup"]}})",
                                             std::string(folder_ / "base.json")));
  for (const PlannedRun& cell : suite.cells)
    EXPECT_THAT(blank_record(cell).faults,
                testing::Not(testing::ContainsRegex("membership|backup")));
  for (const DrawSpace::Fault& fault : suite.draw_space.faults)
    EXPECT_THAT(fault.spec.kind, testing::Not(testing::ContainsRegex("membership|backup")));
  const Conclusion best = best_conclusion(request_, suite);
  EXPECT_EQ(best.verdict, Status::kValid);
  EXPECT_THAT(best.reason, testing::HasSubstr("untested: action backup and action membership"));
  EXPECT_EQ(plan_store(rich_store_ + membership_, std::string(request_.profile.text)).cells.size(),
            suite.cells.size())
      << "from a certificate's copy";
}

TEST_F(PlanSuiteTest, AWorkloadThatCannotRunCostsNoGeneratedCase) {
  EXPECT_THAT(required_names(plan_store(
                  rich_store_,
                  R"({"extends": "quick", "cover": {"workload": "watch", "fallback": "lease"}})")),
              testing::Contains("cover.backup"));
}

TEST_F(PlanSuiteTest, ACaseCanNameAnOwnWorkloadButNoUnknownOne) {
  const Suite suite = plan_store(
      rich_store_,
      R"({"cases": [{"name": "a", "workload": "own", "sequences": "paused-leader-resumes"}]})");
  ASSERT_EQ(suite.cells.size(), 1U);
  EXPECT_TRUE(suite.cells[0].items.contains({ItemKind::kSituation, "paused-leader-resumes"}));
  request_.profile = *parse_profile(
      R"({"extends": "quick", "cases": [{"name": "a", "workload": "onw"}]})", "p.json");
  EXPECT_THAT(make_suite(request_, 0).error().message,
              testing::StartsWith("p.json:1:58: workload: expected"));
}

TEST_F(PlanSuiteTest, AClusterThatRunsAlreadyGetsNoFault) {
  Suite suite = plan_store(
      R"("endpoints": "127.0.0.1:1", "ops": ["read", "write"], "claims": {"read": "stale", "durable": "sync"})");
  for (const PlannedRun& cell : suite.cells)
    EXPECT_TRUE(cell.control_for || cell.purpose.faults.empty()) << cell.name;
  EXPECT_TRUE(
      suite.inventory.declared(ItemStatus::kImpossible).contains({ItemKind::kAction, "restart"}));
}

TEST_F(PlanSuiteTest, AGoalRequiresTheShortestCaseThatServesIt) {
  const auto suite = plan(R"({"name": "long", "nemesis": "kill", "time_limit": "60s"},
      {"name": "short", "nemesis": "kill", "time_limit": "5s"},
      {"name": "pause", "nemesis": "pause", "time_limit": "90s"})");
  EXPECT_THAT(required_names(*suite), ElementsAre("pause", "short"));
}

TEST_F(PlanSuiteTest, ShardsShareTheChecklistEvenly) {
  request_.profile = *load_profile("quick");
  const std::set<std::string> whole = required_names(*make_suite(request_, 0));
  std::multiset<std::string> dealt;
  for (request_.shards = 3; request_.shard <= 3; ++request_.shard) {
    const std::set<std::string> part = required_names(*make_suite(request_, 0));
    EXPECT_LE(part.size(), whole.size() / 3 + 1);
    dealt.insert(part.begin(), part.end());
  }
  EXPECT_THAT(dealt, testing::ElementsAreArray(whole));
}

TEST_F(PlanSuiteTest, AStoredProfileLosesItsRetiredFieldsWithAWarning) {
  request_.profile = *parse_profile(R"({"pack": true, "later_episodes": true,
      "cases": [{"name": "a", "runs_last": true, "regression_of": "etcd"}]})",
                                    "p.json");
  EXPECT_THAT(make_suite(request_, 0)->warnings,
              testing::AllOf(testing::SizeIs(4), testing::Each(testing::EndsWith("remove it"))));
}

}  // namespace
}  // namespace assay
