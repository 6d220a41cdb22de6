#include <gmock/gmock.h>

#include <fstream>

#include "checkers/history/vocabulary.h"
#include "checkers/testing/testing_paths.h"
#include "harness/plan/plan.h"
#include "harness/suite/recording/records.h"
#include "results/stored/evidence_json.h"
#include "results/testing/temp_folder.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay {
namespace {

// Each test case with its workload, faults, token type and checkers.
std::vector<std::string> planned_cases(const std::string& target) {
  CertifyRequest request{.target = target};
  request.profile = *load_profile("quick");
  const auto suite = make_suite(request, 0);
  if (!suite) return {target + ": " + suite.error().message};
  std::vector<std::string> cases = {PlainForm().write(suite->obligations).to_json()};
  for (const PlannedRun& cell : suite->cells) {
    const auto plan = make_plan(cell.cell.spec);
    if (!plan) return {target + ": " + plan.error().message};
    const auto is_custom = [](const PlannedFault& fault) {
      return find_nemesis(fault.nemesis->kind()) == nullptr;
    };
    if (std::ranges::any_of(plan->faults, is_custom)) continue;  // only the example has some
    const Value header = plan->header();
    std::string& line = cases.emplace_back(cell.cell.id);
    for (const char* member :
         {"workload", "faults", "sequences", "token", "token_kind", "checkers", "extra_checkers"})
      line += " " + header[member].to_json();
  }
  return cases;
}

TEST(DescribedStore, TheEtcdExampleGetsTheTestCasesOfTheBuiltInTarget) {
  ASSAY_SKIP_IF(prerequisites::missing_program("python3"));
  EXPECT_THAT(planned_cases(source_dir() + "/targets/adapters/examples/etcd/etcd.json"),
              testing::ElementsAreArray(planned_cases("etcd")));
}

TEST(DescribedStore, ALeaderOnlyOneGetsTwoWritersOfAKeyOnEachNode) {
  TempFolder folder;
  TestSpec spec;
  spec.target = folder / "s.json";
  spec.workload = "counter";
  spec.nodes = 3;
  std::ofstream(spec.target) << R"({"name": "s", "start": ["true"], "client": ["true"],
      "claims": {"read": "linearizable", "guarded_write": true, "leader_only": true}})";
  for (const char* time : {"first", "again, as for a rerun"}) {
    const auto plan = make_plan(spec);
    ASSERT_TRUE(plan.ok()) << plan.error().message;
    EXPECT_EQ(plan->group_size, 12) << time;
    EXPECT_EQ(plan->concurrency, 24) << time;
    spec = plan->spec;
  }
}

TEST(DescribedStore, ClaimsFollowOptionsAndWatchesNeedNoTransactions) {
  TempFolder folder;
  TestSpec spec;
  spec.target = folder / "s.json";
  spec.workload = "watch";
  std::ofstream(spec.target) << R"({"name": "s", "start": ["true"], "client": ["true"],
      "ops": ["read", "write", "delete", "list", "watch"], "claims": {"read": "linearizable"},
      "options": {"mode": {"default": "a",
                           "claims": {"b": {"read": "sequential", "watch": true}}}}})";
  const auto unclaimed = make_plan(spec);
  ASSERT_FALSE(unclaimed.ok());
  EXPECT_THAT(unclaimed.error().message, testing::HasSubstr("claims.watch"));

  spec.set["s.mode"] = "b";
  const auto plan = make_plan(spec);
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  EXPECT_THAT(plan->load->ops(), testing::ElementsAre(f::write, f::delete_, f::list, f::watch));
  EXPECT_THAT(plan->header()["extra_checkers"].to_json(), testing::HasSubstr("sequential"));
}

TEST(DescribedStore, ChurnSendsTheOperationsThatItDeclares) {
  const auto sent_with = [](const char* op) {
    const TempFolder folder;
    TestSpec spec;
    spec.target = folder / "s.json";
    spec.workload = "churn";
    std::ofstream(spec.target) << R"({"name": "s", "start": ["true"], "client": ["true"],
        "claims": {"read": "linearizable"}, "ops": ["read", "write", "delete", ")"
                               << op << "\"]}";
    const auto plan = make_plan(spec);
    return plan ? plan->load->ops() : std::vector<Symbol>();
  };
  EXPECT_THAT(sent_with("cas"), testing::ElementsAre(f::read, f::write, f::cas, f::delete_));
  EXPECT_THAT(sent_with("list"), testing::ElementsAre(f::read, f::write, f::delete_, f::list));
}

}  // namespace
}  // namespace assay
