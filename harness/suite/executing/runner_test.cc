#include "harness/suite/executing/runner.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/testing/testing_executor.h"

namespace assay {
namespace {

using ::testing::ElementsAre;

class SuiteRunnerTest : public ::testing::Test {
 protected:
  // Returns the outcome of each reported attempt. Runs beyond the script are valid.
  std::vector<std::string> run(std::deque<std::optional<Verdict>> script) {
    ScriptedExecutor executor([&](const TestCase&, const RunAttempt&) {
      script.emplace_back(Verdict{});
      auto next = script.front();
      script.pop_front();
      return next;
    });
    executor.losses = losses_;
    executor.hosts = hosts_;
    std::vector<std::string> outcomes;
    SuiteOptions options = options_;
    options.test_case = [&](size_t) { return test_case_; };
    options.on_attempt = [&](const RunAttempt& attempt) {
      outcomes.push_back(attempt.word());
      return is_violation(attempt.outcome()) ? on_violation_ : SuiteControl::kContinue;
    };
    Console console({});
    ::testing::internal::CaptureStderr();
    EXPECT_TRUE(run_suite(options, executor, console).ok());
    progress_ = ::testing::internal::GetCapturedStderr();
    started_ = executor.started;
    return outcomes;
  }

  const Verdict undecided_{.safety = Safety::kUnknown};
  const Verdict invalid_{.safety = Safety::kInvalid};
  TestCase test_case_{.id = "case"};
  SuiteOptions options_{.size = 1};
  SuiteControl on_violation_ = SuiteControl::kContinue;
  std::vector<TestCase> started_;
  std::string progress_;
  int losses_ = 0;
  Result<void> hosts_;
};

TEST_F(SuiteRunnerTest, RunsThatShareHostsGetSlotsOfTheirOwn) {
  const auto slots = [this](int jobs) {
    options_ = {.size = 3, .jobs = jobs};
    run({});
    std::multiset<int> taken;
    for (const TestCase& one : started_) taken.insert(one.spec.host_slot);
    return taken;
  };
  EXPECT_THAT(slots(3), ElementsAre(0, 0, 0));
  test_case_.spec.hosts = "hosts.json";
  EXPECT_THAT(slots(1), ElementsAre(0, 0, 0));
  EXPECT_THAT(slots(3), ElementsAre(1, 2, 3));
  EXPECT_EQ(*slots(2).rbegin(), 2);
}

TEST_F(SuiteRunnerTest, RechecksAnUndecidedHistoryInsteadOfReplacingIt) {
  EXPECT_THAT(run({undecided_, invalid_}), ElementsAre("invalid"));
  EXPECT_EQ(started_.size(), 1u);
  EXPECT_THAT(run({undecided_, undecided_}), ElementsAre("unknown"));
  EXPECT_EQ(started_.size(), 1u);
}

TEST_F(SuiteRunnerTest, RepeatsWhatALostHostEndedUnlessItShowedAViolation) {
  options_ = {.size = 2, .waits_for_hosts = true};
  losses_ = 1;
  EXPECT_THAT(run({std::nullopt}), ElementsAre("failed", "valid", "valid"));
  EXPECT_EQ(started_[1].spec.time_limit, test_case_.spec.time_limit);
  EXPECT_THAT(run({invalid_}), ElementsAre("invalid", "valid"));
  losses_ = 9;
  EXPECT_THAT(run(std::deque<std::optional<Verdict>>(9)), ::testing::SizeIs(4));
  hosts_ = environment_error("n2: no route");
  EXPECT_THAT(run({std::nullopt}), ElementsAre("failed"));
  EXPECT_THAT(progress_, ::testing::HasSubstr("giving up on the hosts: n2: no route"));
}

TEST(SuiteRunner, StartsInTheGivenOrderAndOnlyWhereTheMachineHasRoom) {
  struct FullMachine : ScriptedExecutor {
    using ScriptedExecutor::ScriptedExecutor;
    bool has_room() const override { return false; }
  };
  for (const bool by_load : {true, false}) {
    FullMachine executor([](const TestCase&, const RunAttempt&) { return Verdict{}; });
    std::vector<std::pair<size_t, size_t>> ended;  // and how many had started by then
    SuiteOptions options{.size = 3, .jobs = 3};
    options.jobs.by_load = by_load;
    options.test_case = [](size_t) { return TestCase{}; };
    options.on_attempt = [&](const RunAttempt& attempt) {
      ended.emplace_back(attempt.test_case, executor.started.size());
      return SuiteControl::kContinue;
    };
    Console console({});
    ASSERT_TRUE(run_suite(options, executor, console).ok());
    EXPECT_EQ(ended, (decltype(ended){{0, by_load ? 1 : 3}, {1, by_load ? 2 : 3}, {2, 3}}));
  }
}

TEST_F(SuiteRunnerTest, AbortingStopsRunningAttemptsAndDrainingDoesNot) {
  options_ = {.size = 5, .jobs = 2};
  on_violation_ = SuiteControl::kAbort;
  EXPECT_THAT(run({invalid_}), ElementsAre("invalid", "interrupted"));
  EXPECT_THAT(run({invalid_, invalid_}), ElementsAre("invalid", "invalid"));
  on_violation_ = SuiteControl::kDrain;
  EXPECT_THAT(run({invalid_}), ElementsAre("invalid", "valid"));
}

TEST_F(SuiteRunnerTest, ShowsProgressWithTheTimeLeft) {
  options_.size = 4;
  test_case_.spec.time_limit = milliseconds(29'900);
  run({});
  EXPECT_THAT(progress_, ::testing::HasSubstr("[1/4, 1:30 left] case: valid"));
  EXPECT_THAT(progress_, ::testing::HasSubstr("[4/4] case: valid"));
}

TEST_F(SuiteRunnerTest, ProgressHasItsOwnersTextAndShortensAWitness) {
  options_.progress = [] { return "search"; };
  run({Verdict{.safety = Safety::kInvalid, .reason = std::string(300, 'x')}});
  EXPECT_THAT(progress_, ::testing::StartsWith("[search] case: invalid"));
  EXPECT_LT(progress_.size(), 140u) << progress_;
}

}  // namespace
}  // namespace assay
