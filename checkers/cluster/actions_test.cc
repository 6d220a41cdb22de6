#include <fmt/format.h>
#include <gmock/gmock.h>

#include "checkers/history/action_calls.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/run_script.h"
#include "checkers/testing/testing_verdicts.h"

namespace assay::actions_test {
namespace {

using testing::HasSubstr;

// A letter for each call: Done, Failed, Timed out or Refuted. A kill disturbs those in lower case,
// and the audit begins at "|". A digit changes the node. Gives the word, or what was left
// unchecked.
std::string outcome(std::string_view calls, const char* traits = "") {
  run_script::Script script;
  ActionCall call{.kind = "task", .node = Symbol("n1")};
  int64_t now = 0;
  for (const char letter : calls) {
    call.in_audit |= letter == '|';
    if (std::isdigit(letter) != 0) call.node = Symbol(std::string{'n', letter});
    if (std::isalpha(letter) == 0) continue;
    now += 30'000;
    call.outcome = static_cast<ActionOutcome>(
        std::string_view("DFTR").find(static_cast<char>(std::toupper(letter))));
    call.begin = milliseconds(now);
    call.evidence = letter;
    if (std::islower(letter) != 0)
      script.fault("kill", now + 50, now + 900, R"({"installed":true,"victims":["n1"]})");
    script.observe(now + (call.outcome == ActionOutcome::kTimedOut ? 10'000 : 100), "action",
                   action_call_to_value(call).to_json());
  }
  const Verdict verdict = testing_verdicts::judged_by(
      actions_checker(), script.text(),
      fmt::format(
          R"({{"rules":6,"nodes":["n1","n2","n3"],"fault_traits":{{"task":{{"action":{{{}}}}}}}}})",
          traits));
  return verdict.unchecked.empty() ? std::string(to_string(verdict.word()))
                                   : verdict.unchecked.front().text;
}

constexpr const char* kOnce = R"("once":true)";
constexpr const char* kRepeats = R"("once":false)";

TEST(ActionsChecker, AFaultExcusesAFailureIfTheActionWorksAgain) {
  for (const char* calls : {"DD|D", "Df|D", "Dr|D", "Dt|FFD", "Df|F2D"})
    EXPECT_EQ(outcome(calls), "valid") << calls;
  EXPECT_THAT(outcome("DDf"), HasSubstr("the run ended before"));
  EXPECT_THAT(outcome("DFD|D"), HasSubstr("no fault explains it"));
}

TEST(ActionsChecker, AHungJoinIsBlockedAfterAGoodOneAndElseLeftUnchecked) {
  for (const bool joined_before : {false, true}) {
    run_script::Script script;
    const std::string removed = R"({"installed":true,"victims":["n1"]})";
    if (joined_before)
      script.fault("membership", 100, 200, removed, R"({"healed":true,"joined":true})");
    script.fault("membership", 1000, 2000, removed, R"({"healed":false,"unjoined":"n1"})", 90'000);
    const Verdict verdict = testing_verdicts::judged_by(actions_checker(), script.text(),
                                                        R"({"rules":6,"nodes":["n1","n2","n3"]})");
    EXPECT_EQ(verdict.progress == Progress::kBlocked, joined_before);
    EXPECT_EQ(verdict.unchecked.empty(), joined_before);
  }
}

TEST(ActionsChecker, AnUndisturbedActionMustPassItsVerify) {
  EXPECT_EQ(outcome("DR|D"), "invalid");
  EXPECT_EQ(outcome("Dr|R"), "invalid");
}

TEST(ActionsChecker, AnActionThatRepeatsMustWorkAfterTheLastHeal) {
  EXPECT_EQ(outcome("DDfF|FF"), "blocked");
  EXPECT_EQ(outcome("DDf|TT"), "blocked");
  EXPECT_EQ(outcome("Df|FF", kRepeats), "blocked");
  EXPECT_EQ(outcome("Df|F2D1FF", kRepeats), "blocked") << "on one node";
}

TEST(ActionsChecker, AnActionThatMayHaveNoWorkLeftIsNotBlamed) {
  for (const char* calls : {"DFf|FF", "Df|FF", "D2Df|FF", "DDFf|FF"})
    EXPECT_THAT(outcome(calls), HasSubstr("set actions.task.once")) << calls;
  for (const char* calls : {"FF|FF", "DfD|FF", "DFDf|FF"})
    EXPECT_THAT(outcome(calls, kRepeats), HasSubstr("make its command succeed")) << calls;
  EXPECT_THAT(outcome("T|T"), HasSubstr("raise actions.task.within"));
}

TEST(ActionsChecker, AnInterruptedActionThatRunsOnceMustComplete) {
  EXPECT_EQ(outcome("f|D", kOnce), "valid");
  EXPECT_EQ(outcome("f|FF", kOnce), "blocked");
}

}  // namespace
}  // namespace assay::actions_test
