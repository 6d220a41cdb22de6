#include "harness/suite/recording/recurrence.h"

#include <gmock/gmock.h>

#include "checkers/base/rng.h"
#include "harness/testing/testing_executor.h"

namespace assay::recurrence_test {
namespace {

Verdict verdict_with(const std::string& check, Safety safety, int64_t kills = 1) {
  Verdict run{.name = "run"};
  run.add({.name = check, .safety = safety});
  run.add({.name = "non-vacuity", .faults = {{.kind = "kill", .took_effect = kills}}});
  return run;
}

Recurrence look(const std::function<std::optional<Verdict>()>& next,
                const FailureTally& rate = {10, 4}) {
  ScriptedExecutor executor([&](const auto&, const auto&) { return next(); });
  Console console({.verbosity = -1});
  return *look_for_failure({.fingerprint = "bank", .faults = {"kill"}, .measured = rate}, executor,
                           console);
}

TEST(Recurrence, ARarerFailureNeedsMoreRuns) {
  const auto vacuous = [] { return verdict_with("bank", Safety::kVacuous); };
  const Recurrence result = look(vacuous);
  EXPECT_EQ(result.presence, Presence::kGone);
  EXPECT_THAT(recurrence_text(result, {10, 4}),
              testing::StartsWith("not seen in 14 runs; it showed in 4 of 10 before"));
  EXPECT_GT(look(vacuous, {10, 1}).counted.runs, 50);
}

TEST(Recurrence, ARunThatCouldNotShowItDoesNotCount) {
  for (const std::optional<Verdict>& run : {std::optional(verdict_with("bank", Safety::kValid, 0)),
                                            {verdict_with("bank", Safety::kUnknown)},
                                            {verdict_with("lock", Safety::kInvalid)},
                                            {}})
    EXPECT_EQ(look([&] { return run; }).presence, Presence::kUndecided);
}

TEST(Recurrence, TheStatedConfidenceHolds) {
  Rng rng(1);
  int missed = 0;
  for (int failure = 0; failure < 2000; ++failure) {
    const uint64_t percent = 10 + rng.below(90);
    const auto shows = [&] { return rng.below(100) < percent; };
    FailureTally rate;
    for (; rate.runs < 10; ++rate.runs) rate.same += shows();
    missed +=
        look([&] { return verdict_with("bank", shows() ? Safety::kInvalid : Safety::kValid); },
             rate)
            .presence != Presence::kThere;
  }
  EXPECT_LE(missed, 20);
}

}  // namespace
}  // namespace assay::recurrence_test
