#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "checkers/testing/testing_paths.h"
#include "harness/suite/certify/certify.h"
#include "harness/suite/recording/records.h"
#include "results/testing/testing_evidence.h"

namespace assay {
namespace {

using ::testing::HasSubstr;

CertifyRequest raft() {
  CertifyRequest request;
  request.target = "raft";
  request.profile = *load_profile("quick");
  return request;
}

TEST(DesignTable, ShowsExpectedBesideSeenAndCountsWhatDiffers) {
  using namespace testing_evidence;
  const CertifyRequest request{.target = "naive-last-writer-wins"};
  const Suite suite{.obligations = obligations_of({})};
  int wrong = 0;
  design_table({make_certificate(request, suite, {{.evidence = passing()}})}, wrong);
  EXPECT_EQ(wrong, 3);  // V3, V4, V5
  wrong = 0;
  const std::string table =
      design_table({make_certificate(request, suite, {{.evidence = failing(violation("update-chain"))}})}, wrong);
  EXPECT_EQ(wrong, 0);
  EXPECT_THAT(table, HasSubstr("invalid / invalid (update-chain)"));
}

TEST(Suite, OfTheBundledStoreHasARunForEveryClauseAndACanaryForMost) {
  CertifyRequest request = raft();
  request.bin_dir = bin_dir();
  auto suite = make_suite(request, 0);
  ASSERT_TRUE(suite.ok()) << suite.error().message;
  std::set<std::string> canaries, workloads;
  for (const PlannedRun& cell : suite->cells) {
    if (cell.control_for) canaries.emplace(info_of(*cell.control_for).id);
    workloads.insert(cell.cell.spec.workload);
  }
  EXPECT_THAT(canaries, ::testing::Contains("V2")) << "V6 depends on it";
  EXPECT_THAT(workloads, ::testing::IsSupersetOf({"register", "watch"}));
  EXPECT_THAT(suite->inventory.exclusions(), ::testing::ElementsAre(::testing::StartsWith("workload lease:"),
                                                        ::testing::StartsWith("workload log:"),
                                                        ::testing::StartsWith("workload queue:"),
                                                        ::testing::StartsWith("membership:"),
                                                        ::testing::StartsWith("workload ttl:")));
}

TEST(Suite, PlaysWhatComparesTokensWithEachSoundKindUnderTheSameSpec) {
  CertifyRequest request = raft();
  request.bin_dir = bin_dir();
  request.profile = *parse_profile(R"({"cases": [{"name": "a", "workload": "counter", "each_token_kind": true},
      {"name": "b", "workload": "register", "each_token_kind": true}, {"name": "c", "workload": "bank"}]})", "p.json");
  auto suite = make_suite(request, 0);
  ASSERT_TRUE(suite.ok()) << suite.error().message;
  EXPECT_THAT(suite->obligations.token_kinds, ::testing::ElementsAre("revision", "key-version"));
  std::set<std::string> twice;
  for (const PlannedRun& cell : suite->cells) {
    if (cell.token_kind != "key-version") continue;
    twice.insert(cell.cell.spec.workload);
    const auto twin = std::find_if(suite->cells.begin(), suite->cells.end(), [&](const PlannedRun& other) {
      return other.cell.id + ".key-version" == cell.cell.id;
    });
    ASSERT_NE(twin, suite->cells.end()) << cell.cell.id;
    EXPECT_EQ(twin->token_kind, "revision");
    EXPECT_EQ(cell.cell.spec.set.at("raft.token"), "key-version");
    TestSpec same = cell.cell.spec;
    same.set = twin->cell.spec.set;
    EXPECT_EQ(spec_to_value(same), spec_to_value(twin->cell.spec));
  }
  EXPECT_THAT(twice, ::testing::ElementsAre("counter")) << "register compares no tokens";

  request.settings["raft.token"] = "key-version";
  suite = make_suite(request, 0);
  ASSERT_TRUE(suite.ok());
  EXPECT_THAT(suite->obligations.token_kinds, ::testing::ElementsAre("key-version", "revision"));
  EXPECT_FALSE(suite->obligations.claims(Guarantee::kWatch));
  EXPECT_TRUE(suite->obligations.claims(Guarantee::kIsolation)) << "whatever the profile runs";

  request.settings.clear();
  request.contract = "weak";
  EXPECT_THAT(make_suite(request, 0)->obligations.token_kinds, ::testing::IsEmpty());
  request.contract = "strong";
  request.target = "naive-last-writer-wins";
  EXPECT_THAT(make_suite(request, 0)->obligations.token_kinds, ::testing::IsEmpty());
}

TEST(Suite, ShardsAreDisjointAndTogetherTheWhole) {
  CertifyRequest request = raft();
  request.bin_dir = bin_dir();
  auto whole = make_suite(request, 0);
  ASSERT_TRUE(whole.ok());
  std::set<std::string> ids;
  request.shards = 3;
  for (request.shard = 1; request.shard <= 3; ++request.shard) {
    auto part = make_suite(request, 0);
    ASSERT_TRUE(part.ok());
    for (const PlannedRun& cell : part->cells) EXPECT_TRUE(ids.insert(cell.cell.id).second);
  }
  EXPECT_EQ(ids.size(), whole->cells.size());
}

TEST(Suite, ASettingOfAWorkloadIsRefusedAndLeavesNoRunOut) {
  CertifyRequest request = raft();
  request.settings = {{"register.colour", "red"}};
  auto suite = make_suite(request, 0);
  ASSERT_FALSE(suite.ok());
  EXPECT_THAT(suite.error().message, HasSubstr("unknown setting \"register.colour\""));
}

TEST(Suite, TheLargestSeedHasSuccessorsThatASpecCanHold) {
  CertifyRequest request = raft();
  request.profile = *load_profile("release");
  request.seed = INT64_MAX;
  auto suite = make_suite(request, 0);
  ASSERT_TRUE(suite.ok()) << suite.error().message;
  for (const PlannedRun& cell : suite->cells)
    EXPECT_LE(cell.cell.spec.seed.value_or(0), static_cast<uint64_t>(INT64_MAX)) << cell.cell.id;
}

TEST(Suite, OfTheMemoryTargetSaysWhatItCannotDo) {
  CertifyRequest request;
  request.target = "memory";
  request.bin_dir = bin_dir();
  auto suite = make_suite(request, 0);
  ASSERT_TRUE(suite.ok());
  EXPECT_THAT(suite->untestable.reasons, ::testing::ElementsAre(::testing::Key(FaultEffect::kPartition),
                                                                ::testing::Key(FaultEffect::kPause)));
}

}  // namespace
}  // namespace assay
