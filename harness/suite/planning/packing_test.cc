#include "harness/suite/planning/packing.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "checkers/base/formatting.h"
#include "harness/suite/certify/certify.h"
#include "harness/suite/planning/pack_spec.h"
#include "harness/suite/planning/priorities.h"
#include "harness/suite/recording/records.h"
#include "harness/suite/rounds.h"
#include "harness/testing/testing_executor.h"
#include "results/testing/temp_folder.h"
#include "results/testing/testing_evidence.h"

namespace assay {
namespace {

using ::testing::ElementsAre;

constexpr const char* kStoreWithEverything = R"({
  "name": "all", "start": ["true", "{option:snapshots}"], "client": ["true"], "status": "client",
  "options": {"snapshots": {"default": "10000", "roles": {"stress": ["200"], "frequent-snapshots": ["20"]}}},
  "ops": ["read", "write", "cas", "delete", "list", "txn", "watch", "load", "list-txn", "register-txn",
          "log-append", "log-poll", "enqueue", "dequeue", "ack", "api-read", "api-write", "increment",
          "read-counter", "transfer", "read-balances", "put-ttl"],
  "workloads": {"counter": {}, "bank": {}, "ttl": {}},
  "claims": {"read": "linearizable", "durable": "sync", "guarded_write": true, "orderable": true,
             "watch": true, "isolation": "strict-serializable", "delivery": "at-least-once",
             "election_timeout_min": "1s", "clock": "hook", "value_bytes_max": 100000,
             "posix_names": true, "tolerates_send_only": true, "safe_retries": true,
             "damage": [{"files": "wal/*", "kinds": ["flip"]}]},
  "views": {"index": {}},
  "membership": {"list": ["true"], "remove": ["true", "{member:{node}}"], "add": ["true"]},
  "actions": {"compact": {"command": ["true"], "once": false},
              "migrate": {"command": ["true"], "once": true},
              "backup": {"command": ["true", "{backup}"], "once": false,
                         "restore": {"after_start": ["true", "{backup}"]}}}})";

class PackingTest : public ::testing::Test {
 protected:
  PackingTest() { std::ofstream(everything_) << kStoreWithEverything; }

  static Suite suite_of(const CertifyRequest& request, int round = 0) {
    auto suite = make_suite(request, round);
    EXPECT_TRUE(suite.ok()) << suite.error().message;
    return suite ? std::move(*suite) : Suite{};
  }

  static std::vector<std::string> ids_of(const std::vector<SuiteCell>& cells) {
    std::vector<std::string> ids(cells.size());
    std::ranges::transform(cells, ids.begin(), [](const SuiteCell& one) { return one.cell.id; });
    return ids;
  }

  static CertifyRequest with_cases(const std::string& cases) {
    return {.target = "raft",
            .profile = *parse_profile(
                fmt::format(
                    R"({{"pack": true, "defaults": {{"nodes": 3, "rate": 300, "time_limit": "5s",
                    "nemesis": "partition,kill"}}, "cases": [{}]}})",
                    cases),
                "p.json")};
  }

  // The runs of those test cases are vacuous, and all others valid. A second call resumes.
  std::vector<std::string> run(CertifyRequest request, const std::set<std::string>& vacuous) {
    ScriptedExecutor executor([&](const TestCase& test_case, const RunAttempt&) {
      return testing_evidence::run_with(
          {{.name = "non-vacuity",
            .safety = vacuous.contains(test_case.id) ? Safety::kVacuous : Safety::kValid}});
    });
    request.backend = BackendKind::kSim;  // which needs no programs
    Console console({.verbosity = -1});
    auto result = run_rounds(request, {.folder = folder_.path(), .jobs = 1}, executor, console);
    EXPECT_TRUE(result.ok()) << result.error().message;
    add_missing_records(result->first_round, result->records, result->budget.left_out);
    certificate_ = make_certificate(request, result->first_round, result->records);
    std::vector<std::string> ids(executor.started.size());
    std::ranges::transform(executor.started, ids.begin(), &TestCase::id);
    return ids;
  }

  TempFolder folder_;
  const std::string everything_ = folder_ / "all.json";
  Certificate certificate_;
};

// The run of `packed` that stands for the test case must have its workload, goals and items.
void expect_to_stand_for(const Suite& packed, const SuiteCell& single) {
  SCOPED_TRACE(single.cell.id);
  const auto has_it = [&](const SuiteCell& cell) {
    return cell.cell.id == single.cell.id ||
           std::ranges::count(cell.members, single.cell.id,
                              [](const SuiteCell& member) { return member.cell.id; }) > 0;
  };
  ASSERT_EQ(std::ranges::count_if(packed.cells, has_it), 1);
  const auto cell = std::ranges::find_if(packed.cells, has_it);
  auto first = cell;
  while (!first->runs_beside.empty()) --first;
  EXPECT_EQ(cell->cell.spec.workload, single.cell.spec.workload);
  EXPECT_THAT(single.items, testing::IsSubsetOf(cell->items));
  if (!cell->is_pack()) return;
  EXPECT_THAT(goals_of(*make_plan(single.cell.spec)),
              testing::IsSubsetOf(goals_of(*make_plan(first->cell.spec))));
  EXPECT_EQ(first->cell.spec.roles, single.cell.spec.roles);
  EXPECT_EQ(first->cell.spec.nodes, single.cell.spec.nodes);
  EXPECT_THAT(single.cell.spec.set, testing::IsSubsetOf(first->cell.spec.set));
}

TEST_F(PackingTest, APackedSuiteHasEveryGoalOfItsTestCases) {
  for (const std::string& target : {std::string("raft"), everything_})
    for (const auto& [profile, round] : {std::pair{"quick", 0}, {"release", 0}, {"nightly", 1}}) {
      SCOPED_TRACE(fmt::format("{}, {}", target, profile));
      CertifyRequest request{.target = target, .profile = *load_profile(profile)};
      request.time_limit = seconds(1800);
      const Suite packed = suite_of(request, round);
      request.no_pack = true;
      const Suite single = suite_of(request, round);
      for (const SuiteCell& cell : single.cells) expect_to_stand_for(packed, cell);
      EXPECT_LT(std::ranges::count(packed.cells, "", &SuiteCell::runs_beside) * 5,
                std::ssize(single.cells) * 4);
    }
}

// Whoever adds a required goal makes room for it (docs/internals/architecture.md).
TEST_F(PackingTest, TheRequiredGoalsOfQuickStayWithinTheirBudget) {
  const CertifyRequest request{.target = everything_, .profile = *load_profile("quick")};
  const Suite suite = suite_of(request);
  std::set<size_t> all;
  while (all.size() < suite.cells.size()) all.insert(all.size());
  Nanos total;
  std::string times;
  Suite least = suite;
  least.cells.clear();
  for (const size_t index : required_cases(suite, all, {}, {})) {
    least.cells.push_back(suite.cells[index]);
    if (!suite.cells[index].runs_beside.empty()) continue;
    total += suite.cells[index].duration;
    times += fmt::format("{}: {} s\n", suite.cells[index].cell.id,
                         suite.cells[index].duration / seconds(1));
  }
  EXPECT_EQ(best_conclusion(request, least).verdict, Status::kValid);
  EXPECT_LE(total / seconds(1), 1200) << times;
}

TEST_F(PackingTest, SlicesKeepEachPackWhole) {
  CertifyRequest request{.target = everything_, .profile = *load_profile("quick")};
  const std::vector<std::string> whole = ids_of(suite_of(request).cells);
  std::vector<std::string> sliced;
  request.shards = 3;
  for (request.shard = 1; request.shard <= 3; ++request.shard)
    for (const SuiteCell& cell : suite_of(request).cells) {
      EXPECT_TRUE(cell.runs_beside.empty() || sliced.back().starts_with(cell.runs_beside));
      sliced.push_back(cell.cell.id);
    }
  EXPECT_THAT(sliced, testing::UnorderedElementsAreArray(whole));
}

TEST_F(PackingTest, CasesShareOnlyWhatTheyAgreeOn) {
  const auto ids_with = [](const std::string& members) {
    return ids_of(
        suite_of(with_cases(R"({"name": "a", "required": true}, {"name": "b", "required": true, )" +
                            members + "}"))
            .cells);
  };
  EXPECT_THAT(ids_with(R"("sequences": "cluster-restart")"), ElementsAre("pack.a"));
  EXPECT_THAT(ids_with(R"("workload": "list-append")"),
              ElementsAre("pack.a", "pack.a.list-append"));
  for (const char* members :
       {R"("nodes": 5)", R"("roles": "frequent-snapshots")", R"("workload": "watch")",
        R"("nemesis": "kill:leader")", R"("nemesis": "power-loss")", R"("rate": 3000)",
        R"("rate": 10)", R"("set": {"register.cas": "false"})",
        R"("time_limit": "70s", "min_faults": 2, "sequences": "none", "value_bytes": 99)"})
    EXPECT_THAT(ids_with(members), ElementsAre("a", "b")) << members;
}

constexpr const char* kTwoCases =
    R"({"name": "a", "required": true, "sequences": "leader-isolated"},
       {"name": "b", "required": true, "sequences": "cluster-restart"})";

TEST_F(PackingTest, AChosenCaseRunsAlone) {
  CertifyRequest request = with_cases(kTwoCases);
  request.cases = {"a", "b"};
  EXPECT_THAT(ids_of(suite_of(request).cells), ElementsAre("a", "b"));
}

TEST_F(PackingTest, TheMembersOfAVacuousPackTakeItsPlace) {
  EXPECT_THAT(run(with_cases(kTwoCases), {"pack.a"}), ElementsAre("pack.a", "a", "b"));
  EXPECT_THAT(certificate_.assessment.actual.reason,
              testing::Not(testing::HasSubstr("coverage in")));
  EXPECT_THAT(run(with_cases(kTwoCases), {}), ElementsAre()) << "all have run";
}

TEST_F(PackingTest, AVacuousPackOfALaterRoundLeavesItsCasesOpenToo) {
  CertifyRequest request = with_cases(kTwoCases);
  request.profile.rounds = 2;
  const std::vector<SuiteCell> later = suite_of(request, 1).cells;
  const std::vector<std::string> cases = ids_of(later.at(0).members);
  EXPECT_THAT(run(request, {later[0].cell.id}), testing::IsSupersetOf(cases));
  std::erase_if(certificate_.cells, [&](const CertificateCell& one) { return one.id == cases[1]; });
  assess_certificate(certificate_, {});
  EXPECT_THAT(certificate_.assessment.actual.reason,
              testing::HasSubstr("insufficient coverage in " + later[0].cell.id));
}

TEST_F(PackingTest, AWorkloadWithoutAVerdictRunsAloneOnceItsPackHasOne) {
  // The scripted executor reports only a pack's first workload.
  const CertifyRequest request = with_cases(
      R"({"name": "a", "required": true}, {"name": "c", "required": true, "workload": "list-append"})");
  EXPECT_THAT(run(request, {}), testing::Contains("c"));
  EXPECT_THAT(certificate_.assessment.actual.reason, testing::Not(testing::HasSubstr("not run")));
  EXPECT_EQ(cases_run_and_planned(certificate_), (std::pair<size_t, size_t>(2, 2)));
}

TEST_F(PackingTest, ACertificateCountsThePacksFaultsOnceAndEachOfItsTestCases) {
  const CertifyRequest request = with_cases(
      std::string(kTwoCases) + R"(, {"name": "c", "required": true, "workload": "list-append"})");
  const Suite suite = suite_of(request);
  ASSERT_THAT(ids_of(suite.cells), ElementsAre("pack.a", "pack.a.list-append"));
  const auto certify = [&](const std::vector<CertificateCell>& records) {
    return make_certificate(request, suite, records);
  };
  const auto crashes = [](const Certificate& certificate) {
    return *std::ranges::find(certificate.assessment.actual.guarantees, Guarantee::kNoCrashes,
                              &GuaranteeResult::guarantee);
  };
  const Certificate one = certify({best_record(suite.cells[0])});
  const Certificate both = certify({best_record(suite.cells[0]), best_record(suite.cells[1])});
  EXPECT_EQ(crashes(both).runs, 1);
  EXPECT_GT(crashes(one).faults_took_effect, 0);
  EXPECT_EQ(crashes(both).faults_took_effect, crashes(one).faults_took_effect);
  EXPECT_EQ(count_runs(both).runs, 1);
  EXPECT_EQ(share_that_ran(one), "2 of 3 test cases ran");
  Certificate unpacked = both;
  unpacked.budget.left_out = {"b"};
  EXPECT_EQ(share_that_ran(unpacked), "2 of 3 test cases ran") << "b was to run again, alone";
  EXPECT_THAT(cases_left_out(unpacked), ElementsAre("b"));
  Certificate none = certify({});
  none.budget.left_out = ids_of(suite.cells);
  EXPECT_THAT(cases_left_out(none), ElementsAre("a", "b", "c"));
}

TEST_F(PackingTest, AKnownFailureHoldsInAPackOnlyIfItNamesAllItsCases) {
  RunEvidence run = testing_evidence::failing(testing_evidence::violation("durable"), "pack.a");
  run.purpose.packed = {"a", "b"};
  KnownFailures known{.entries = {{.fingerprint = "lost-write", .reason = "ticket"}}};
  known.entries[0].cases = {"a", "b"};
  EXPECT_TRUE(without_excused(run, known).findings.empty());
  known.entries[0].cases = {"b"};
  EXPECT_FALSE(without_excused(run, known).findings.empty());
  CertifyRequest request = with_cases(kTwoCases);
  request.unpacked = {"b"};
  EXPECT_THAT(ids_of(suite_of(request).cells), ElementsAre("a", "b"));
}

}  // namespace
}  // namespace assay
