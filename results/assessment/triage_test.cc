#include "results/assessment/triage.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/anomalies.h"
#include "checkers/base/rng.h"
#include "results/testing/testing_evidence.h"

namespace assay::triage_test {
namespace {

using testing::ElementsAre;

// With a kill at second 2.
RunEvidence run_showing(const std::vector<std::string>& names, int second = 3) {
  RunEvidence run{.faults = {{.kind = "kill", .took_effect = 1, .first = seconds(2)}},
                  .name = "crashes.round2"};
  for (const std::string& name : names)
    run.findings.push_back({.fingerprint = name, .time = seconds(second)});
  return run;
}

bool excuses(const std::string& members, const RunEvidence& run) {
  const auto known = parse_known_failures(R"([{"reason": "r", )" + members + "}]", "f", 0);
  EXPECT_TRUE(known.ok()) << members;
  return known && is_known(run.findings.back(), run, *known);
}

TEST(Triage, SymptomsMatchOnlyWhatTheyList) {
  EXPECT_TRUE(excuses(R"("fingerprint": "lock")", run_showing({"lock/blocked"})));
  EXPECT_FALSE(excuses(R"("symptoms": ["lock"])", run_showing({"lock/blocked"})));
  EXPECT_TRUE(excuses(R"("symptoms": ["crash: [x] *"])", run_showing({"crash: [x] a/b"})));
  EXPECT_FALSE(excuses(R"("symptoms": ["crash: [x] ?"])", run_showing({"crash: x a"})));
  EXPECT_FALSE(excuses(R"("fingerprint": "*")", run_showing({"a"})));
}

TEST(Triage, AnEntryAppliesWithinItsLimits) {
  EXPECT_TRUE(excuses(R"("symptoms": ["a"], "faults": ["pause", "kill"])", run_showing({"a"})));
  EXPECT_FALSE(excuses(R"("symptoms": ["a"], "faults": ["kill"])", run_showing({"a"}, 1)));
  EXPECT_FALSE(excuses(R"("symptoms": ["a"], "faults": ["pause"])", run_showing({"a"})));
  EXPECT_TRUE(excuses(R"("symptoms": ["a"], "cases": ["crashes"])", run_showing({"a"})));
  EXPECT_FALSE(excuses(R"("symptoms": ["a"], "cases": ["crash"])", run_showing({"a"})));
  EXPECT_TRUE(excuses(R"("symptoms": ["a"], "secondary": ["b"])", run_showing({"a", "b"})));
  EXPECT_FALSE(excuses(R"("symptoms": ["a"], "secondary": ["b"])", run_showing({"b"})));
}

TEST(Triage, TheProposalIsAsNarrowAsTheRunsSupport) {
  std::vector<RunEvidence> runs(10, run_showing({"a", "b"}));
  runs.push_back(run_showing({"b", "crash: cannot rename tmpAbC here"}));
  runs.push_back(run_showing({"crash: cannot rename tmpXyZ here", "i/G0", "i/G1"}));
  const KnownFailure entry = proposed_entry(runs, {}).value_or(KnownFailure{});
  EXPECT_THAT(entry.symptoms, ElementsAre("b", "crash: cannot rename * here", "i/G0", "i/G1"));
  EXPECT_THAT(entry.secondary, ElementsAre("a"));
  EXPECT_THAT(entry.faults, ElementsAre("kill"));
  runs.resize(2);
  EXPECT_THAT(proposed_entry(runs, {}).value_or(entry).faults, ElementsAre());
}

TEST(Triage, TheProposalNeverCoversAWholeChecker) {
  const std::vector runs = {
      run_showing({"isolation/G-single", "isolation/G2-item", "log/stale", "log/duplicate",
                   "crash: #", "crash: # # x", "crash: # # y"})};
  const KnownFailures known{{proposed_entry(runs, {}).value_or(KnownFailure{})}};
  EXPECT_FALSE(proposed_entry(runs, known));
  const RunEvidence worse = run_showing({"isolation/G1a", "log/lost", "crash: the log is corrupt"});
  for (const RunFinding& finding : worse.findings)
    EXPECT_FALSE(is_known(finding, worse, known)) << finding.fingerprint;
}

TEST(Triage, TheProposalAddsMilderCyclesButNoWorseOnes) {
  const std::vector runs = {run_showing({"isolation/G-nonadjacent-item"})};
  EXPECT_THAT(proposed_entry(runs, {}).value_or(KnownFailure{}).symptoms,
              ElementsAre("isolation/G-nonadjacent-item", "isolation/G2-item"));
}

TEST(Triage, TheProposalListsEveryFindingOfItsRuns) {
  const std::vector<std::string> names = {"a",
                                          "b",
                                          "c/d",
                                          "crash: x [y] #",
                                          "crash: x [y] \\z?",
                                          "crash: w [y] #",
                                          "crash: x [y] # more"};
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    Rng rng(seed);
    std::vector<RunEvidence> runs(1 + rng.below(30));
    for (RunEvidence& run : runs)
      run = run_showing({names[rng.below(2)], names[rng.below(names.size())]},
                        1 + static_cast<int>(rng.below(20)));
    const std::string text = entry_text(proposed_entry(runs, {}).value_or(KnownFailure{}));
    const auto known = parse_known_failures("[" + text + "]", "f", 0);
    ASSERT_TRUE(known.ok()) << text;
    EXPECT_FALSE(proposed_entry(runs, *known)) << text;
  }
}

TEST(Triage, APanicHasTheFingerprintOfItsMessageAndOlderEntriesStillMatch) {
  const auto logging = [](const std::string& line) {
    return testing_evidence::failing(testing_evidence::violation(
        "node-exits", {std::string(anomaly_variant::kLoggedPrefix) + line}));
  };
  const RunEvidence panic = logging("panic: no local ID"),
                    message = logging(R"({"msg":"no local ID"})");
  EXPECT_THAT(fingerprints(panic.findings), ElementsAre("crash: no local ID"));
  EXPECT_EQ(fingerprints(message.findings), fingerprints(panic.findings));
  EXPECT_TRUE(excuses(R"("fingerprint": "crash: no local ID")", panic));
  EXPECT_TRUE(excuses(R"("fingerprint": "crash: panic: no local ID")", panic));
  EXPECT_TRUE(excuses(R"("symptoms": ["crash: panic: no local *"])", panic));
  EXPECT_FALSE(excuses(R"("symptoms": ["crash: panic: *"])", message));
}

TEST(Triage, ACoarseFingerprintCoversOnlyWhatWasSplitOffIt) {
  const auto found_by = [](const char* check, const char* fingerprint) {
    return RunEvidence{.findings = {{.fingerprint = fingerprint, .check = check}}};
  };
  const std::string entry = R"("fingerprint": "non-linearizable")";
  EXPECT_TRUE(excuses(entry, found_by("linearizable", "stale-read")));
  EXPECT_TRUE(excuses(entry, found_by("version-order", "lost-write")));
  EXPECT_FALSE(excuses(entry, found_by("durable", "lost-write")));
  EXPECT_FALSE(excuses(entry, found_by("minority-silence/reads", "stale-read")));
}

}  // namespace
}  // namespace assay::triage_test
