#include "harness/shrink/search.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/testing/test_history.h"
#include "harness/testing/testing_executor.h"

namespace assay {
namespace {

// Injects one fault per second unless the spec limits them.
class FaultCountingExecutor : public ScriptedExecutor {
 public:
  using ScriptedExecutor::ScriptedExecutor;
  Result<void> start(const TestCase& test_case, const RunAttempt& attempt) override {
    const TestSpec& spec = test_case.spec;
    int64_t faults = spec.max_faults > 0 ? spec.max_faults : spec.time_limit / seconds(1);
    if (spec.nemesis && spec.nemesis->empty()) faults = 0;
    RunAttempt counted = attempt;
    counted.printed = Value(faults);
    for (const char* name : {"started", "kill", "faults"})
      counted.printed = Value::object({{Symbol(name), counted.printed}});
    return ScriptedExecutor::start(test_case, counted);
  }
};

// Runs that do not show the bug fail with another fingerprint.
ShrinkResult shrink_scripted_bug(const std::function<bool(const TestCase&)>& shows,
                                 Nanos limit = seconds(3600)) {
  ShrinkOptions options{
      .original = {.faults = 30}, .fingerprint = "lost-write", .time_limit = limit, .jobs = 6};
  options.suspects.push_back({.faults = {FaultSpec{"kill", {"all"}}}});
  EXPECT_TRUE(parse_spec(R"({"nemesis": "partition,kill,delay", "nodes": 5, "concurrency": 20,
                             "workload": "churn", "seed": 1, "set": {"delay.by": "50ms"}})",
                         "", options.original.spec)
                  .ok());
  FaultCountingExecutor executor([&](const TestCase& test_case, const RunAttempt&) {
    Verdict run;
    run.add({.name = shows(test_case) ? "durable" : "bank", .safety = Safety::kInvalid});
    return std::optional(run);
  });
  Console console({.verbosity = -1});
  return *shrink_failure(options, executor, console);
}

TEST(Shrink, NarrowsStallsToTheFunctionOfAnUnreliableRace) {
  ShrinkOptions options{.original = {.faults = 30},
                        .fingerprint = "lost-write",
                        .time_limit = seconds(3600),
                        .jobs = 6};
  options.suspects.push_back({.faults = {FaultSpec{"thread-stall", {"all"}}},
                              .stalled = {"a", "b", "c", "d", "e", "racy", "f", "g"}});
  ASSERT_TRUE(
      parse_spec(R"({"nemesis": "thread-stall", "nodes": 3, "seed": 1})", "", options.original.spec)
          .ok());
  std::map<std::string, int> runs;
  FaultCountingExecutor executor([&](const TestCase& test_case, const RunAttempt&) {
    const std::string aim = TestSpec(test_case.spec).set["thread-stall.at"];
    const bool shows = aim.find("racy") != std::string::npos && runs[aim]++ % 2 == 0;
    Verdict run;
    run.add({.name = shows ? "durable" : "bank", .safety = Safety::kInvalid});
    return std::optional(run);
  });
  Console console({.verbosity = -1});
  EXPECT_EQ(shrink_failure(options, executor, console)->best.spec.set.at("thread-stall.at"),
            "racy");
}

TEST(Shrink, KeepsOnlyWhatTheSameFailureNeeds) {
  const ShrinkResult result = shrink_scripted_bug([](const TestCase& test_case) {
    const TestSpec& spec = test_case.spec;
    return spec.nemesis && std::ranges::count(*spec.nemesis, "kill", &FaultSpec::kind) > 0 &&
           spec.max_faults != 1 && spec.nodes >= 3 && spec.concurrency >= 2;
  });
  EXPECT_EQ(result.best.faults, 2);
  EXPECT_EQ(result.best.spec.nodes, 3);
  EXPECT_EQ(result.best.spec.concurrency, 2);
  EXPECT_EQ(result.best.spec.keys, 1);
  EXPECT_EQ(result.best.spec.time_limit, seconds(1));
  EXPECT_EQ(result.best.tally.same, 12);
}

TEST(Shrink, TriesTheRegisterWorkload) {
  const ShrinkResult result = shrink_scripted_bug(
      [](const TestCase& test_case) { return test_case.spec.workload == "register"; });
  EXPECT_TRUE(result.best.is_confirmed());
  EXPECT_EQ(result.best.spec.workload, "register");
}

TEST(Shrink, FallsBackWhenFreshRunsDoNotConfirm) {
  const ShrinkResult result = shrink_scripted_bug([](const TestCase& test_case) {
    return !test_case.id.starts_with("confirm") || test_case.spec.nodes == 5;
  });
  EXPECT_TRUE(result.best.is_confirmed());
  EXPECT_EQ(result.best.spec.nodes, 5);
  EXPECT_EQ(result.best.faults, 0);
}

TEST(Shrink, ConfirmsNothingWithoutEvidence) {
  const ShrinkResult never = shrink_scripted_bug([](const TestCase&) { return false; });
  EXPECT_FALSE(never.best.is_confirmed());
  EXPECT_EQ(never.best.faults, 30);
  const ShrinkResult no_time =
      shrink_scripted_bug([](const TestCase&) { return true; }, seconds(1));
  EXPECT_FALSE(no_time.best.is_confirmed());
  EXPECT_EQ(no_time.all.runs, 0);
}

TEST(Shrink, SuspectsTheEpisodeBeforeTheAnomaly) {
  const History history = history_of(R"(
      nemesis info start-kill {"shape":"all"}
      nemesis info start-kill {"shape":"all","victims":["n1"],"installed":true}
      observer info episode {"name":"cluster-restart"}
      0 invoke read k
      0 ok read k 1
      nemesis info start-pause {"shape":"one"}
      nemesis info start-pause {"shape":"one","victims":["n2"],"installed":true}
  )");
  const auto suspects = suspect_episodes(history, {.witness = Witness{.operations = {0}}});
  ASSERT_EQ(suspects.size(), 1u);
  EXPECT_EQ(suspects[0].sequence, "cluster-restart");
  EXPECT_EQ(suspects[0].faults.at(0).kind, "kill");
}

TEST(Shrink, KeepsFewerKindsOfFaultThatReproduceLessOften) {
  for (const std::set<std::string>& needed : {std::set<std::string>{}, {"delay"}}) {
    int runs = 0;
    const ShrinkResult result = shrink_scripted_bug([&](const TestCase& test_case) {
      const std::set<std::string> kinds = fault_kinds(test_case.spec);
      return test_case.spec.time_limit == seconds(30) &&
             (kinds.size() == 3 || (kinds == needed && ++runs % 3 == 2));
    });
    EXPECT_EQ(fault_kinds(result.best.spec), needed);
    EXPECT_EQ(result.best.tally.same, 4);
  }
}

TEST(Shrink, NeverReturnsMoreFaultsThanItWasGiven) {
  ShrinkOptions options{
      .original = {.faults = 2}, .fingerprint = "lost-write", .time_limit = seconds(3600)};
  ASSERT_TRUE(parse_spec(R"({"nemesis": "kill", "seed": 1})", "", options.original.spec));
  FaultCountingExecutor executor([](const TestCase& test_case, const RunAttempt&) {
    Verdict run;
    if (test_case.spec.max_faults == 3) run.add({.name = "durable", .safety = Safety::kInvalid});
    return std::optional(run);
  });
  Console console({.verbosity = -1});
  EXPECT_EQ(shrink_failure(options, executor, console)->best.faults, 2);
}

}  // namespace
}  // namespace assay
