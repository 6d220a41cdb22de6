#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "checkers/base/formatting.h"
#include "harness/suite/certify/certify.h"
#include "harness/suite/choosing/tracer_trials.h"
#include "harness/suite/planning/probe.h"
#include "harness/suite/recording/records.h"
#include "harness/suite/suite_loop.h"
#include "harness/testing/testing_executor.h"
#include "nemesis/faults/ext4.h"
#include "results/report/failure_causes.h"
#include "results/testing/temp_folder.h"
#include "results/testing/testing_evidence.h"

namespace assay {
namespace {

ptrdiff_t runs_on_ext4(const Certificate& made) {
  return std::ranges::count_if(made.cells, [](const CertificateCell& cell) {
    return cell_to_value(cell)["ext4_repeat_of"].is_string();
  });
}

class DiagnosisTest : public ::testing::Test {
 protected:
  static constexpr const char* kPlain = R"({"name": "a", "nemesis": "power-loss"})";

  DiagnosisTest() {
    std::ofstream(request_.target) << R"({"name": "mine", "start": ["true"], "client": ["true"],
        "ops": ["read", "write"], "claims": {"read": "linearizable", "durable": "sync"}})";
  }

  // The test cases in `failing` crash at 2 s. The result is read back as by --resume.
  Certificate run(const std::string& cases, const std::set<std::string>& failing) {
    ScriptedExecutor executor([&](const TestCase& test_case, const RunAttempt&) {
      Verdict audit = audit_;
      if (selects_ext4(test_case.spec.set) || test_case.id == "no-disk") audit.counts.clear();
      if (test_case.spec.nemesis && test_case.spec.nemesis->empty()) audit = {.name = audit.name};
      std::erase_if(audit.faults, [&](const FaultTally& fault) {
        const auto& faults = test_case.spec.nemesis;
        return fails_by_pause_ && faults &&
               std::ranges::count(*faults, fault.kind, &FaultSpec::kind) == 0;
      });
      Verdict verdict = testing_evidence::run_with({audit, {.name = "node-exits"}});
      if (failing.contains(test_case.id) ||
          (fails_by_pause_ && std::ranges::count(audit.faults, "pause", &FaultTally::kind) > 0))
        verdict.add(testing_evidence::violation("node-exits", {"code 1", seconds(2), seconds(2)}));
      return verdict;
    });
    request_.profile = *parse_profile(fmt::format(R"({{"cases": [{}]}})", cases), "p.json");
    request_.profile.target_time = target_time_;
    Console console({.verbosity = -1});
    const TempFolder out;
    request_.time_limit = request_.profile.time();
    const LoopOptions options{.folder = out.path(),
                              .jobs = 1,
                              .policy = {.explains = true, .diagnosis_time = control_time_}};
    const auto first = run_loop(request_, options, executor, console);
    EXPECT_TRUE(first.ok()) << first.error().message;
    const size_t started = executor.started.size();
    const auto resumed = run_loop(request_, options, executor, console);
    EXPECT_EQ(executor.started.size(), started);
    return make_certificate(request_, resumed->suite, resumed->records);
  }

  TempFolder folder_;
  Nanos control_time_ = seconds(3600);
  std::optional<Nanos> target_time_;
  bool fails_by_pause_ = false;  // then a run has only the faults of its spec, and a pause fails it
  CertifyRequest request_{.target = folder_ / "store.json"};
  Verdict audit_{.name = "non-vacuity",
                 .counts = {{"first_modelled_power_loss_ms", 1000}},
                 .faults = testing_evidence::passing().faults};
};

TEST_F(DiagnosisTest, EachFingerprintIsTriedOnExt4Once) {
  const Certificate made =
      run(fmt::format(R"({}, {{"name": "b", "nemesis": "power-loss,pause"}})", kPlain),
          {"a", "b", "a.ext4-1", "a.ext4-3"});
  EXPECT_EQ(runs_on_ext4(made), 3);
  for (const std::string& page : {certificate_summary(made, {.width = 1000}),
                                  certificate_html(made), certificate_markdown(made)})
    EXPECT_THAT(page, ::testing::HasSubstr("2 of 3 runs on ext4"));
}

TEST_F(DiagnosisTest, AFailureWithAnotherTriggerIsNotRepeated) {
  fails_by_pause_ = true;
  audit_.faults = {{"power-loss", FaultEffect::kPowerLoss, 1, 1, seconds(1)},
                   {"pause", FaultEffect::kPause, 1, 1, milliseconds(1500)}};
  const Certificate made = run(R"({"name": "a", "nemesis": "power-loss,pause"},
      {"name": "b", "nemesis": "power-loss"}, {"name": "c", "nemesis": "power-loss"},
      {"name": "d", "nemesis": "power-loss"}, {"name": "e", "nemesis": "power-loss,pause"})",
                               {});
  EXPECT_EQ(runs_on_ext4(made), 0);
}

TEST_F(DiagnosisTest, ExplanationsTakeATenthOfTheTimeAndNoneOnceItIsUp) {
  target_time_ = seconds(3600);
  EXPECT_EQ(runs_on_ext4(run(kPlain, {"a"})), 1);
  const char* longer = R"({"name": "b", "nemesis": "pause", "time_limit": "10m"})";
  EXPECT_EQ(runs_on_ext4(run(fmt::format("{}, {}", kPlain, longer), {"a"})), 3);
  target_time_ = seconds(1);
  EXPECT_EQ(runs_on_ext4(run(kPlain, {"a"})), 0);
}

TEST_F(DiagnosisTest, AMissOnExt4ExcusesNothing) {
  const Certificate made =
      run(R"({"name": "a", "nemesis": "power-loss-point,disk-error,corruption,pause",
      "sequences": "crash-after-disk-error", "set": {"disk-error.nth": "2", "corruption.files": "*"}})",
          {"a"});
  EXPECT_EQ(made.verdict(), Status::kInvalid);
  EXPECT_THAT(certificate_summary(made, {.width = 1000}),
              ::testing::ContainsRegex("0 of 3 runs on ext4 .with power-loss,pause"));
}

TEST_F(DiagnosisTest, AFailureBeforeThePowerLossIsNotRepeated) {
  audit_.counts.front().second = 3000;
  EXPECT_EQ(runs_on_ext4(run(kPlain, {"a"})), 0);
}

TEST_F(DiagnosisTest, AMachineWithoutExt4RunsNothingOnIt) {
  const std::string cases = fmt::format(
      "{}, {}", kPlain,
      R"({"name": "b", "nemesis": "power-loss", "set": {"power-loss.filesystem": "ext4"}})");
  EXPECT_EQ(runs_on_ext4(run(cases, {"b"})), 0);
  request_.unavailable_faults = {{kPowerLossOnExt4, "not root"}};
  const Certificate made = run(cases, {"a"});
  EXPECT_EQ(runs_on_ext4(made), 0);
  EXPECT_THAT(made.inventory.exclusions(), ::testing::Contains("test case b: not root"));
}

TEST_F(DiagnosisTest, APortabilityWarningNeedsAnEarlierLossThatOnlyPosixAllows) {
  const auto counts = [&] {
    return run(R"({"name": "a", "nemesis": "power-loss", "set": {"power-loss.names": "posix"}})",
               {"a"})
               .verdict() == Status::kInvalid;
  };
  EXPECT_TRUE(counts()) << "nothing was undone";
  audit_.counts.emplace_back("first_posix_only_loss_ms", 3000);
  EXPECT_TRUE(counts()) << "only after the failure";
  audit_.counts.back().second = 1000;
  EXPECT_FALSE(counts());
  audit_.counts.clear();
  EXPECT_FALSE(counts()) << "the history of an earlier release";
}

TEST_F(DiagnosisTest, AWarningIsTriedOnExt4EvenWithoutTimeForControls) {
  audit_.counts.emplace_back("first_posix_only_loss_ms", 1000);
  const char* posix =
      R"({"name": "a", "nemesis": "power-loss", "set": {"power-loss.names": "posix"}})";
  for (const Nanos time : {Nanos{}, seconds(3600)}) {
    control_time_ = time;
    const Certificate passed = run(posix, {"a"});
    EXPECT_EQ(runs_on_ext4(passed), 3);
    EXPECT_NE(passed.verdict(), Status::kInvalid);
    EXPECT_EQ(run(posix, {"a", "a.ext4-2"}).verdict(), Status::kInvalid);
  }
}

TEST_F(DiagnosisTest, AFailureAfterAFaultThatExt4CannotHaveIsNotRepeated) {
  audit_.faults.push_back({.kind = "disk-error", .took_effect = 1, .first = seconds(1)});
  EXPECT_EQ(runs_on_ext4(run(kPlain, {"a"})), 0);
  audit_.faults.back().first = seconds(3);
  EXPECT_EQ(runs_on_ext4(run(kPlain, {"a"})), 3);
}

TEST_F(DiagnosisTest, AFailureThatAlsoShowsWithoutAPowerLossIsNotRepeated) {
  const std::string cases = fmt::format(R"({{"name": "no-disk", "nemesis": "pause"}}, {})", kPlain);
  EXPECT_EQ(runs_on_ext4(run(cases, {"no-disk", "a"})), 0);
}

class TracerTrialsTest : public DiagnosisTest {
 protected:
  static Verdict with(const std::vector<const char*>& violations) {
    Verdict verdict = testing_evidence::run_with({{.name = "non-vacuity"}});
    for (const char* check : violations)
      verdict.add(testing_evidence::violation(check, {"", seconds(2), seconds(2)}));
    return verdict;
  }

  // As `certify` does.
  Certificate certified(const std::function<std::optional<Verdict>(const TestCase&)>& store) {
    CertifyRequest request = request_;
    request.profile = *parse_profile(fmt::format(R"({{"cases": [{}]}})", cases_), "p.json");
    request.profile.target_time = target_time_;
    ScriptedExecutor executor(
        [&](const TestCase& test_case, const RunAttempt&) { return store(test_case); });
    Console console({.verbosity = -1});
    const TempFolder out;
    request.time_limit = request.profile.time();
    const LoopOptions options{.folder = out.path(),
                              .jobs = 1,
                              .policy = {.fail_fast = !target_time_, .tries_untraced = true}};
    auto result = run_loop(request, options, executor, console);
    if (const auto crashes = result->tracer_crashes) {
      set_aside_traced_runs(result->records, *crashes);
      EXPECT_TRUE(turn_off_tracing(request, "it breaks") &&
                  replace_records(out.path(), result->records));
      result = run_loop(request, options, executor, console);
    }
    return make_certificate(request, result->suite, result->records);
  }

  std::string cases_ = R"({"name": "a", "nemesis": "thread-stall,pause", "code_coverage": true})";
};

TEST_F(TracerTrialsTest, WhatFailsOnlyTracedIsNotHeldAgainstTheStore) {
  for (const std::optional<Verdict>& traced :
       {std::optional(with({"node-exits"})), std::optional<Verdict>()}) {
    const Certificate made =
        certified([&](const TestCase& run) { return run.spec.code_coverage ? traced : with({}); });
    EXPECT_LE(made.verdict(), Status::kVacuous);
    EXPECT_THAT(made.assessment.actual.reason, testing::HasSubstr("tracing broke the store"));
    std::map<std::string, std::string> faults;
    for (const CertificateCell& cell : made.cells) faults[cell.id] = cell.faults;
    EXPECT_THAT(faults, testing::Contains(testing::Pair("a", "pause")));
    EXPECT_EQ(first_problem(made), nullptr);
  }
}

TEST_F(TracerTrialsTest, AWrongAnswerStands) {
  const Certificate made = certified([](const TestCase& run) {
    return run.spec.code_coverage ? with({"node-exits", "durable"}) : with({});
  });
  EXPECT_EQ(made.verdict(), Status::kInvalid);
  EXPECT_THAT(report::controls_sentence(made, "lost-write"),
              testing::Not(testing::HasSubstr("showed again")));
}

TEST_F(TracerTrialsTest, OnceTheTimeIsUpOnlyAnOpenVerdictWaitsForATrial) {
  target_time_ = seconds(1);
  const auto has_last_run = [&](const std::vector<const char*>& violations) {
    const Certificate made = certified(
        [&](const TestCase& run) { return run.spec.code_coverage ? with(violations) : with({}); });
    return std::ranges::any_of(
        made.cells, [](const CertificateCell& cell) { return cell.id.starts_with("a.again-3"); });
  };
  EXPECT_TRUE(has_last_run({"node-exits"}));
  EXPECT_FALSE(has_last_run({"node-exits", "durable"}));
}

TEST_F(TracerTrialsTest, ACrashStandsIfAnyRunOfTheTrialDisagrees) {
  for (const char* odd : {"a.untraced-1", "a.again-1", "a.untraced-3", "a.again-3"})
    EXPECT_EQ(certified([&](const TestCase& run) {
                return run.spec.code_coverage != (run.id == odd) ? with({"node-exits"}) : with({});
              }).verdict(),
              Status::kInvalid)
        << odd;
}

TEST_F(TracerTrialsTest, ACrashThatNeedsAStallStands) {
  const auto racy = [](const TestCase& run) {
    return run.spec.nemesis.value_or(std::vector<FaultSpec>()).size() == 2 ? with({"node-exits"})
                                                                           : with({});
  };
  EXPECT_EQ(certified(racy).verdict(), Status::kInvalid);
}

}  // namespace
}  // namespace assay
