#include "results/assessment/proposals.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/rng.h"
#include "results/testing/testing_evidence.h"

namespace assay::proposals_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing_evidence::violation;

const Anomaly kOnOneKey{.begin = seconds(2), .end = seconds(2), .keys = {"k1"}};

RunEvidence run_showing(const std::vector<Verdict>& checks, size_t number = 0) {
  RunEvidence run = testing_evidence::passing("case" + std::to_string(number));
  run.findings = findings_of(testing_evidence::run_with(checks));
  return run;
}

// As a user would paste them.
KnownFailures proposed(const std::vector<RunEvidence>& runs, const KnownFailures& known = {}) {
  std::string text;
  for (const FailureGroup& group : summarize_failures(runs, known))
    if (!group.proposal.empty()) text += (text.empty() ? "" : ",") + group.proposal;
  const auto parsed = parse_known_failures("[" + text + "]", "f", 0);
  EXPECT_TRUE(parsed.ok()) << text;
  return parsed ? *parsed : KnownFailures();
}

TEST(Proposals, HaveOnlyWhatWasSeen) {
  const KnownFailures known = proposed(
      {run_showing({violation("isolation/G-single", kOnOneKey)}),
       run_showing({violation("node-exits", {"log: cannot open segment 7 of the log"})}, 1),
       run_showing({violation("node-exits", {"log: cannot sync segment 8 of the log"})}, 2)});
  std::vector<std::string> symptoms;
  for (const KnownFailure& entry : known.entries) {
    symptoms.insert(symptoms.end(), entry.symptoms.begin(), entry.symptoms.end());
    EXPECT_THAT(entry.secondary, IsEmpty());
    EXPECT_THAT(entry.triggers, IsEmpty());
    EXPECT_EQ(entry.max_keys, entry.fingerprint.starts_with("crash") ? 0 : 1);
  }
  EXPECT_THAT(symptoms, testing::UnorderedElementsAre("isolation/G-single",
                                                      "crash: cannot open segment # of the log",
                                                      "crash: cannot sync segment # of the log"));
}

TEST(Proposals, NameFaultsOnlyAfterManyRuns) {
  std::vector<RunEvidence> runs;
  while (runs.size() < 10) {
    runs.push_back(run_showing({violation("durable", kOnOneKey)}, runs.size()));
    runs.back().faults.resize(1);
    EXPECT_EQ(proposed(runs).entries.at(0).faults.size(), runs.size() / 10);
  }
}

TEST(Proposals, ListAConsequenceUnderItsCause) {
  const Verdict cause = violation("dirty-reads", kOnOneKey);
  const std::vector both{run_showing({cause, violation("durable", kOnOneKey)})};
  const KnownFailures at_once = proposed(both);
  ASSERT_EQ(at_once.entries.size(), 1);
  EXPECT_THAT(at_once.entries[0].symptoms, ElementsAre("dirty-read"));
  EXPECT_THAT(at_once.entries[0].secondary, ElementsAre("lost-write"));

  KnownFailures listed = proposed({run_showing({cause})});
  listed.entries.at(0).reason = "ticket";
  EXPECT_THAT(failures_text(summarize_failures(both, listed)), HasSubstr("new: lost-write"));
  const KnownFailure extended = proposed(both, listed).entries.at(0);
  EXPECT_EQ(extended.reason, "ticket");
  EXPECT_THAT(extended.symptoms, ElementsAre("dirty-read"));
  EXPECT_THAT(extended.secondary, ElementsAre("lost-write"));
}

TEST(Proposals, KeepTheTriggerOfAnEntryThatHasTooFewKeys) {
  const std::vector runs{run_showing({violation("durable", {.keys = {"k1", "k2"}})})};
  const auto listed = parse_known_failures(
      R"([{"symptoms": ["lost-write"], "triggers": [{"fault": "kill"}], "max_keys": 1,
           "reason": "ticket"}])",
      "f", 0);
  const KnownFailures wider = proposed(runs, *listed);
  ASSERT_EQ(wider.entries.size(), 1);
  EXPECT_EQ(wider.entries[0].max_keys, 2);
  EXPECT_EQ(wider.triggers(), listed->triggers());
}

TEST(Proposals, ListEveryFindingOfTheirRuns) {
  const char* const checks[] = {"dirty-reads",  "durable",       "linearizable",  "node-exits",
                                "availability", "isolation/G1a", "watch/reliable"};
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    Rng rng(seed);
    std::vector<RunEvidence> runs(1 + rng.below(15));
    for (size_t i = 0; i < runs.size(); ++i) {
      std::vector<Verdict> found;
      for (const char* check : checks) {
        const Nanos time = seconds(rng.between(0, 5));
        if (rng.chance(1, 3))
          found.push_back(violation(check, {"", time, time, {std::to_string(rng.below(2))}}));
      }
      runs[i] = run_showing(found, i);
    }
    const KnownFailures known = proposed(runs);
    for (const RunEvidence& run : runs)
      ASSERT_THAT(without_excused(run, known).findings, IsEmpty()) << "seed " << seed;
  }
}

TEST(FailureSummary, SaysWhichLimitMakesAListedSymptomNew) {
  const std::vector runs{run_showing({violation("durable", {.keys = {"k1", "k2"}})})};
  const KnownFailures known{{{.fingerprint = "lost-write", .max_keys = 1}}};
  EXPECT_THAT(failures_text(summarize_failures(runs, known)),
              HasSubstr(R"(showed on 2 keys outside the "max_keys" of its entry)"));
  EXPECT_THAT(summarize_failures(runs, known), testing::SizeIs(1)) << "the entry was seen";
}

TEST(FailureSummary, EachEntryThatListsAFindingWasSeen) {
  const std::vector runs{run_showing({violation("node-exits", {"code 1"})})};
  const KnownFailures known{
      {{.fingerprint = "crash: *", .symptoms = {"crash: *"}}, {.fingerprint = "crash: code 1"}}};
  EXPECT_THAT(failures_text(summarize_failures(runs, known)),
              testing::Not(HasSubstr("no longer seen")));
}

}  // namespace
}  // namespace assay::proposals_test
