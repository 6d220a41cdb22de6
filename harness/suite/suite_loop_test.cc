#include "harness/suite/suite_loop.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/suite/certify/certify.h"
#include "harness/suite/recording/records.h"
#include "harness/testing/testing_executor.h"
#include "results/testing/temp_folder.h"
#include "results/testing/testing_evidence.h"

namespace assay {
namespace {

class SuiteLoopTest : public ::testing::Test {
 protected:
  // A second call resumes the first.
  Certificate run(const std::string& profile, ScriptedExecutor& executor) {
    CertifyRequest request{.target = target_, .profile = *parse_profile(profile, "p.json")};
    request.time_limit = request.profile.time();
    Console console({.verbosity = -1});
    const auto result =
        run_loop(request, {.folder = folder_.path(), .jobs = 1, .policy = {.explores = true}},
                 executor, console);
    EXPECT_TRUE(result.ok()) << result.error().message;
    return make_certificate(request, result->suite, result->records, {}, result->budget);
  }

  // The scripted verdicts reach no goal.
  static std::vector<TestCase> without_make_ups(std::vector<TestCase> runs) {
    std::erase_if(runs, [](const TestCase& run) { return run.id.starts_with("a.make-up"); });
    return runs;
  }

  static std::string details(const Certificate& certificate) {
    return certificate_text(certificate, {.width = 1000});
  }

  TempFolder folder_;
  std::string target_ = "memory";
};

TEST_F(SuiteLoopTest, EveryAttemptIsShownEvenAfterResuming) {
  ScriptedExecutor executor(
      [](const TestCase&, const RunAttempt& attempt) -> std::optional<Verdict> {
        if (attempt.number == 2 || attempt.number == 3) return std::nullopt;
        return Verdict{.safety = attempt.number == 1 ? Safety::kVacuous : Safety::kValid};
      });
  const std::string profile = R"({"cases": [{"name": "a"}]})";
  EXPECT_EQ(run(profile, executor).verdict(), Status::kFailed);
  const Certificate resumed =
      *certificate_from_value(certificate_to_value(run(profile, executor)), "");
  EXPECT_EQ(resumed.cells.at(0).status(), Status::kValid);
  EXPECT_THAT(resumed.assessment.actual.reason,
              ::testing::HasSubstr("the harness failed in 2 attempts"));
  for (const auto render : {certificate_html, certificate_junit, certificate_markdown, details})
    for (const char* text : {"attempt 1 of 4", "attempt 2 of 4", "FAILED"})
      EXPECT_THAT(render(resumed), ::testing::HasSubstr(text));
}

TEST_F(SuiteLoopTest, ARunThatFallsShortGetsThreeTriesEachLonger) {
  for (const Verdict& verdict :
       {Verdict{.safety = Safety::kVacuous}, Verdict{.progress = Progress::kUnknown}}) {
    ScriptedExecutor executor([&](const TestCase&, const RunAttempt&) { return verdict; });
    std::filesystem::remove(cells_path(folder_.path()));
    EXPECT_NE(run(R"({"cases": [{"name": "a"}]})", executor).verdict(), Status::kValid);
    ASSERT_EQ(executor.started.size(), 3U);
    EXPECT_EQ(executor.started[2].spec.time_limit, executor.started[0].spec.time_limit * 3);
  }
}

TEST_F(SuiteLoopTest, NeitherAViolationNorAnUndecidedHistoryIsReplaced) {
  for (const Verdict& verdict :
       {testing_evidence::run_with({testing_evidence::violation("durable")}),
        Verdict{.safety = Safety::kUnknown}}) {
    ScriptedExecutor executor([&](const TestCase&, const RunAttempt&) { return verdict; });
    std::filesystem::remove(cells_path(folder_.path()));
    EXPECT_EQ(run(R"({"cases": [{"name": "a"}]})", executor).verdict(), status_of(verdict.word()));
    EXPECT_EQ(executor.started.size(), 1U);
  }
}

TEST_F(SuiteLoopTest, ARunOfTheSearchCountsOnlyByItsViolationsOrItsUndecidedSafety) {
  const auto verdict_after = [&](const std::optional<Verdict>& in_search) {
    ScriptedExecutor executor([&](const TestCase& run, const RunAttempt&) {
      return run.id == "a.round2" ? in_search : Verdict{};
    });
    std::filesystem::remove(cells_path(folder_.path()));
    const Certificate made = run(R"({"rounds": 2, "cases": [{"name": "a"}]})", executor);
    EXPECT_EQ(without_make_ups(executor.started).size(), 2U);
    return std::pair(made.verdict(), count_search(made).dropped);
  };
  const Status alone = verdict_after(Verdict{}).first;
  const std::pair<Status, int64_t> dropped(alone, 1);
  EXPECT_EQ(verdict_after(Verdict{.safety = Safety::kVacuous}), dropped);
  EXPECT_EQ(verdict_after(Verdict{.progress = Progress::kUnknown}), dropped);
  EXPECT_EQ(verdict_after(std::nullopt), dropped);
  EXPECT_EQ(verdict_after(Verdict{.safety = Safety::kUnknown}).first, Status::kUnknown);
  EXPECT_EQ(
      verdict_after(testing_evidence::run_with({testing_evidence::violation("durable")})).first,
      Status::kInvalid);
}

TEST_F(SuiteLoopTest, AFullDiskStopsTheSuiteButAViolationStands) {
  ScriptedExecutor executor([&](const TestCase&, const RunAttempt&) {
    std::filesystem::create_symlink("/dev/full", cells_path(folder_.path()));
    return Verdict{.safety = Safety::kInvalid};
  });
  const Certificate made = run(R"({"cases": [{"name": "a"}, {"name": "b"}]})", executor);
  EXPECT_EQ(made.verdict(), Status::kInvalid);
  EXPECT_THAT(made.assessment.actual.reason, ::testing::HasSubstr("stopped by a full disk"));
  EXPECT_EQ(executor.started.size(), 1u);
}

TEST_F(SuiteLoopTest, AFailureBeyondTheClaimsCountsOnlyIfItRecursWithinThem) {
  target_ = folder_ / "store.json";
  std::ofstream(target_) << R"({"name": "mine", "start": ["true"], "client": ["true"],
      "ops": ["read", "write"], "claims": {"read": "linearizable", "durable": "sync"}})";
  for (const bool recurs : {false, true}) {
    ScriptedExecutor executor([&](const TestCase& test_case, const RunAttempt&) {
      Verdict run = testing_evidence::run_with(
          {{.name = "non-vacuity", .faults = testing_evidence::passing().faults}});
      if (recurs || !test_case.spec.set.empty()) run.add(testing_evidence::violation("durable"));
      return run;
    });
    std::filesystem::remove(cells_path(folder_.path()));
    const Certificate made = run(
        R"({"cases": [{"name": "a", "nemesis": "power-loss", "set": {"power-loss.names": "posix"}}]})",
        executor);
    EXPECT_EQ(made.cells.at(1).id, "a.as-claimed");
    EXPECT_EQ(made.assessment.excuses.size(), 1U);
    EXPECT_EQ(made.verdict(), recurs ? Status::kInvalid : Status::kVacuous);
  }
}

TEST_F(SuiteLoopTest, WrittenCasesGetNewSeedsUntilTheTimeIsUp) {
  ScriptedExecutor executor([](const TestCase&, const RunAttempt&) {
    return Verdict{
        .children = {{.name = "coverage",
                      .counts = {{"common", 9}, {"never", 0}, {"often", 5}, {"rare", 1}}}}};
  });
  const std::string profile =
      R"({"time_budget": "100s", "cases": [{"name": "a", "time_limit": "10s"}]})";
  const Certificate made = run(profile, executor);
  const std::vector<TestCase> turns = without_make_ups(executor.started);
  ASSERT_EQ(turns.size(), 4u);
  EXPECT_EQ(turns[2].id, "a.round3");
  EXPECT_NE(turns[1].spec.seed, turns[2].spec.seed);
  EXPECT_EQ(certificate_to_value(made)["coverage"].int_or("common", 0), 54);
  for (const auto render : {certificate_html, certificate_junit, certificate_markdown, details})
    for (const char* text : {"never: not reached", "rare: 6 times"})
      EXPECT_THAT(render(made), ::testing::HasSubstr(text));

  ScriptedExecutor resuming([](const TestCase&, const RunAttempt&) { return Verdict{}; });
  EXPECT_EQ(run(profile, resuming).cells.size(), 6u) << "the budget is already spent";
}

}  // namespace
}  // namespace assay
