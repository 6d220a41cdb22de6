#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/suite/certify/certify.h"
#include "harness/suite/planning/avoidance.h"
#include "harness/suite/planning/load_sizing.h"
#include "harness/suite/planning/priorities.h"
#include "harness/suite/rounds.h"
#include "results/testing/temp_folder.h"
#include "results/testing/testing_evidence.h"

namespace assay {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

// Runs overlap in virtual time, and pass.
class OverlappingExecutor : public Executor {
 public:
  Result<void> start(const TestCase& test_case, const RunAttempt& begun) override {
    RunAttempt attempt = begun;
    attempt.code = kExitValid;
    attempt.took = test_case.id == hangs ? seconds(500) : test_case.spec.time_limit * slowdown;
    Verdict audit{.name = "non-vacuity"};
    for (FaultTally fault : testing_evidence::passing().faults) {
      if (test_case.id == misses_leader) fault.spared = {"n1"};
      if (std::ranges::count(*test_case.spec.nemesis, fault.kind, &FaultSpec::kind) > 0)
        audit.faults.push_back(fault);
    }
    attempt.verdict =
        testing_evidence::run_with({audit,
                                    {.name = "linearizable"},
                                    {.name = "convergence"},
                                    {.name = "availability", .progress = Progress::kOk},
                                    {.name = "node-exits"}});
    started.push_back(test_case.id);
    running_.emplace(now_ + attempt.took, attempt);
    return {};
  }
  Result<void> recheck(const TestCase&, const RunAttempt&) override {
    return environment_error("no recheck is due");
  }
  std::optional<RunAttempt> wait() override {
    const auto first = running_.begin();
    if (cancelled_) {
      first->second.code = kExitInterrupted;
    } else if (now_ = std::min(now_ + seconds(1), first->first); now_ < first->first) {
      return std::nullopt;
    }
    return running_.extract(first).mapped();
  }
  void cancel() override { cancelled_ = true; }
  bool interrupted() const override { return false; }
  Nanos now() const override { return now_; }

  int64_t slowdown = 1;
  std::string hangs, misses_leader;
  std::vector<std::string> started;

 private:
  std::multimap<Nanos, RunAttempt> running_;
  Nanos now_;
  bool cancelled_ = false;
};

class RoundPlanTest : public ::testing::Test {
 protected:
  // Twenty cases with partitions, then two with crashes and one with pauses.
  RoundPlanTest() {
    std::ofstream(request_.target) << R"({"name": "mine", "start": ["true"], "client": ["true"],
        "ops": ["read", "write"], "claims": {"read": "linearizable", "durable": "process"}})";
    std::string text =
        R"({"target_time": "2m", "defaults": {"time_limit": "20s", "nemesis": "partition"}, "cases": [)";
    for (int i = 1; i <= 20; ++i) text += R"({"name": "p)" + std::to_string(i) + "\"},";
    request_.profile = *parse_profile(text + R"({"name": "k1", "nemesis": "kill"},
        {"name": "k2", "nemesis": "kill"}, {"name": "pause", "nemesis": "pause"}]})",
                                      "p.json");
  }

  // A second call resumes the first.
  Certificate run(Nanos max_time = kNever) {
    Console console({});
    ::testing::internal::CaptureStderr();
    auto result = run_rounds(request_, {.folder = folder_.path(), .jobs = 2, .max_time = max_time},
                             executor_, console);
    progress_ = ::testing::internal::GetCapturedStderr();
    EXPECT_TRUE(result.ok()) << result.error().message;
    add_missing_records(result->first_round, result->records, result->budget.left_out);
    return make_certificate(request_, result->first_round, result->records, {}, result->budget);
  }

  TempFolder folder_;
  CertifyRequest request_{.target = folder_ / "store.json"};
  OverlappingExecutor executor_;
  std::string progress_;
};

TEST_F(RoundPlanTest, RunsTheRequiredCasesFirstAndNamesWhatDidNotFit) {
  const Certificate made = run();
  EXPECT_EQ(made.verdict(), Status::kValid) << made.assessment.actual.reason;
  EXPECT_THAT(std::span(executor_.started).first(4), ElementsAre("p1", "k1", "pause", "p2"));
  EXPECT_LE(executor_.now(), seconds(120));
  EXPECT_GE(executor_.now(), seconds(100));
  EXPECT_EQ(made.budget.left_out.size() + executor_.started.size(), 23U);
  const Certificate stored = *certificate_from_value(certificate_to_value(made), "");
  EXPECT_THAT(certificate_summary(stored, {}), HasSubstr("Not tested  13 of 23 test cases"));
  for (const std::string& page : {certificate_html(stored), certificate_markdown(stored)})
    EXPECT_THAT(page, ::testing::ContainsRegex("left out to fit into .*p20, k2"));
  EXPECT_THAT(certificate_junit(made), HasSubstr("test case k2"));

  executor_ = {};
  EXPECT_EQ(run(seconds(3600)).cells.size(), 23U);
  EXPECT_EQ(executor_.started.size(), made.budget.left_out.size());
}

TEST_F(RoundPlanTest, MaxTimeStopsAProfileOnlyBeforeItsOwnTime) {
  const auto reason = [&](Nanos max_time) {
    std::filesystem::remove(cells_path(folder_.path()));
    executor_ = {};
    return run(max_time).assessment.actual.reason;
  };
  const auto stopped = HasSubstr("stopped by --max-time");
  EXPECT_THAT(reason(kNever), ::testing::Not(stopped));
  EXPECT_THAT(reason(seconds(120)), ::testing::Not(stopped));
  EXPECT_THAT(reason(seconds(90)), ::testing::AllOf(stopped, HasSubstr(" of 23 test cases ran")));
  request_.profile.target_time.reset();
  request_.profile.rounds = 9;
  EXPECT_THAT(reason(seconds(400)), stopped);
  request_.profile.time_budget = request_.time_limit = seconds(400);
  EXPECT_THAT(reason(seconds(400)), ::testing::Not(stopped));
  EXPECT_THAT(reason(seconds(350)), stopped);
  request_.time_limit = seconds(60);
  EXPECT_THAT(reason(seconds(120)), stopped) << "the first round runs whole";
}

TEST_F(RoundPlanTest, OnlyMissingEvidenceExtendsTheTargetTime) {
  executor_.slowdown = 10;
  executor_.misses_leader = "k1";
  EXPECT_EQ(run().verdict(), Status::kValid);
  EXPECT_THAT(executor_.started, ElementsAre("p1", "k1", "pause", "k2"));
  EXPECT_THAT(progress_, HasSubstr("waiting for p1 (started 175 s ago) and 1 more"));
}

TEST_F(RoundPlanTest, ALimitThatIsTooShortIsVacuousAndSaysWhatIsEnough) {
  const Certificate cut = run(seconds(30));
  EXPECT_LE(executor_.now(), seconds(30));
  EXPECT_EQ(cut.verdict(), Status::kVacuous);
  EXPECT_THAT(cut.assessment.actual.reason, HasSubstr("30 s was too short, allow about"));
  std::filesystem::remove(cells_path(folder_.path()));
  executor_ = {};
  EXPECT_EQ(run(cut.budget.needed).verdict(), Status::kValid);
}

TEST_F(RoundPlanTest, ARunThatHangsIsNeverLeftOut) {
  executor_.hangs = "p2";
  EXPECT_THAT(run(seconds(200)).assessment.actual.reason,
              HasSubstr("test cases were not run: p2;"));
  executor_ = {};
  executor_.hangs = "p2";
  EXPECT_EQ(run().verdict(), Status::kValid);
  EXPECT_THAT(executor_.started, ElementsAre("p2"));
}

TEST_F(RoundPlanTest, ShardsAndProfilesThatExtendQuickRunEverything) {
  request_.shards = 2;
  executor_.slowdown = 10;
  EXPECT_EQ(run().cells.size(), 12U);
  EXPECT_TRUE(load_profile("quick")->target_time);
  EXPECT_FALSE(load_profile("release")->target_time);
}

TEST_F(RoundPlanTest, WarnsOnceIfTheFirstRoundWillExceedTheTimeBudget) {
  request_.profile.target_time.reset();
  request_.profile.time_budget = request_.time_limit = seconds(600);
  executor_.slowdown = 5;
  EXPECT_EQ(run().cells.size(), 23U);
  EXPECT_LT(progress_.find("warning: the first round"), progress_.find("[3/23"));
  EXPECT_EQ(progress_.find("warning"), progress_.rfind("warning"));
}

TEST(Priorities, TheRequiredCasesOfQuickAloneCanCertify) {
  const CertifyRequest request{
      .target = "raft", .profile = *load_profile("quick"), .no_pack = true};
  const Suite whole = *make_suite(request, 0);
  const std::vector<size_t> all = cases_by_value(whole);
  Suite least = whole;
  least.cells.clear();
  for (const size_t index : required_cases(whole, {all.begin(), all.end()}, {}, {}))
    least.cells.push_back(whole.cells[index]);
  EXPECT_EQ(best_conclusion(request, least).verdict, Status::kValid);
  // The guarantees choose their cases first, and need each of them.
  least.inventory.binding = false;
  const Suite with_items = least;
  std::set<size_t> chosen;
  while (chosen.size() < least.cells.size()) chosen.insert(chosen.size());
  least.cells.clear();
  for (const size_t index : required_cases(with_items, chosen, {}, {}))
    if (with_items.cells[index].priority != CasePriority::kRequired)
      least.cells.push_back(with_items.cells[index]);
  EXPECT_EQ(best_conclusion(request, least).verdict, Status::kValid);
  for (size_t i = 0; i < least.cells.size(); ++i) {
    if (least.cells[i].control_for) continue;
    Suite fewer = least;
    fewer.cells.erase(fewer.cells.begin() + static_cast<ptrdiff_t>(i));
    EXPECT_NE(best_conclusion(request, fewer).verdict, Status::kValid) << least.cells[i].name;
  }
}

TEST(Priorities, ARequiredRunTestsEachItemOrRecordsThatItWasLeftOut) {
  Suite suite = *make_suite({.target = "raft", .profile = *load_profile("quick")}, 0);
  for (SuiteCell& cell : suite.cells)
    if (!cell.control_for) set_avoided({{standard_fault(FaultEffect::kCrash)}}, cell);
  const std::vector<size_t> all = cases_by_value(suite);
  ItemSet missing = suite.inventory.required();
  for (const size_t index : required_cases(suite, {all.begin(), all.end()}, {}, {}))
    for (const ItemSet& items : {suite.cells[index].items, suite.cells[index].purpose.left_out})
      std::erase_if(missing, [&](const ItemId& id) { return items.contains(id); });
  for (const ItemId& id : missing) ADD_FAILURE() << id.text();
}

TEST(Schedule, TheEstimateFollowsTheStoreAndCountsRetries) {
  Schedule schedule({});
  for (size_t index = 0; index < 3; ++index) schedule.add({index, seconds(10)});
  EXPECT_EQ(schedule.time_left({}), seconds(30));
  ASSERT_EQ(schedule.take({}), 0U);
  schedule.attempt_ended(0, seconds(20));
  schedule.retry(0, 2, seconds(20));
  EXPECT_EQ(schedule.time_left(seconds(20)), seconds(40 + 20 + 20));
  schedule.attempt_ended(0, seconds(40));
  schedule.done(0, seconds(60));
  EXPECT_EQ(schedule.time_left(seconds(60)), seconds(60 + 60));
}

TEST(Schedule, TheEstimateCountsOnNoMoreRunsAtATimeThanTheCoresCanServe) {
  const auto time_left = [](int64_t cpu_seconds) {
    Schedule schedule({.parallel = 8, .cores = 2});
    for (size_t index = 0; index <= 16; ++index) schedule.add({index, seconds(10)});
    schedule.attempt_ended(schedule.take({}).value_or(0), seconds(10), seconds(cpu_seconds));
    schedule.done(0, {});
    return schedule.time_left({});
  };
  EXPECT_EQ(time_left(1), seconds(20));
  EXPECT_EQ(time_left(5), seconds(40));
  EXPECT_EQ(time_left(40), seconds(160));
}

TEST(LoadSizing, TakesAnUnmeasuredStoreForATypicalOne) {
  const auto idle_rate = [](const LoadSizing& sizing) {
    TestSpec spec{.rate = 300};
    sizing.lower(spec);
    return spec.idle_rate;
  };
  EXPECT_EQ(idle_rate(LoadSizing({16, 96, seconds(300), seconds(2400)})), 0);
  EXPECT_EQ(idle_rate(LoadSizing({2, 12, seconds(300), seconds(30)})), 0);
  LoadSizing sizing({2, 12, seconds(300), seconds(2400)});
  EXPECT_EQ(idle_rate(sizing), 40);
  sizing.measure({.verdict = Verdict{}, .took = seconds(20), .cpu = seconds(1)}, seconds(20), 0.65);
  EXPECT_EQ(idle_rate(sizing), 0);
}

TEST(LoadSizing, LowersTheLoadOnlyAsFarAsTheMachineNeeds) {
  const auto rates = [](int64_t cpu_seconds, double cores, int jobs,
                        TestSpec spec = {.rate = 300}) {
    LoadSizing sizing({cores, jobs, seconds(300), seconds(1200)});
    sizing.measure({.printed = cell_to_value({.ok = 4000}),
                    .verdict = Verdict{},
                    .took = seconds(20),
                    .cpu = seconds(cpu_seconds)},
                   seconds(20));
    sizing.lower(spec);
    return std::pair(spec.rate, spec.idle_rate);
  };
  using ::testing::Pair;
  EXPECT_THAT(rates(4, 2, 6), Pair(300, 0));
  EXPECT_THAT(rates(15, 2, 6), Pair(300, 40));
  EXPECT_THAT(rates(15, 16, 48), Pair(300, 0));
  EXPECT_THAT(rates(15, 2, 1), Pair(300, 0));
  EXPECT_THAT(rates(40, 2, 6), Pair(120, 40));
  EXPECT_THAT(rates(40, 2, 6, {.rate = 300, .require = {"p99<50ms"}}), Pair(300, 0));
}

}  // namespace
}  // namespace assay
