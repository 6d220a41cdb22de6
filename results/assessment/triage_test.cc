#include "results/assessment/triage.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/witness/anomalies.h"
#include "results/stored/evidence_json.h"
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
  EXPECT_TRUE(excuses(R"("fingerprint": "lock")", run_showing({"lock"})));
  EXPECT_FALSE(excuses(R"("fingerprint": "lock")", run_showing({"lock/blocked"})));
  EXPECT_FALSE(excuses(R"("fingerprint": "non-linearizable")", run_showing({"lost-write"})));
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

TEST(Triage, NoPatternCoversAnotherKindOfHarm) {
  for (const char* name : {"lost-write", "isolation/G1a", "log/lost", "crash: code 1"})
    for (const std::string pattern : {"*", "l*", "*write", "isolation/*", "log/*", "c*", "*: *"}) {
      EXPECT_FALSE(excuses(R"("symptoms": [")" + pattern + R"("])", run_showing({name})));
      EXPECT_FALSE(excuses(R"("symptoms": ["a"], "secondary": [")" + pattern + R"("])",
                           run_showing({"a", name})));
    }
  EXPECT_TRUE(excuses(R"("symptoms": ["crash: *"])", run_showing({"crash: code 1"})));
}

TEST(Triage, AConsequenceIsKnownOnlyByItsOwnName) {
  using testing_evidence::violation;
  const Anomaly at_once{.begin = seconds(2), .end = seconds(2), .keys = {"k1"}};
  const RunEvidence run{.findings = findings_of(testing_evidence::run_with(
                            {violation("dirty-reads", at_once), violation("durable", at_once)}))};
  ASSERT_TRUE(run.findings.back().consequence);
  EXPECT_FALSE(excuses(R"("symptoms": ["dirty-read"])", run));
  EXPECT_TRUE(excuses(R"("symptoms": ["dirty-read"], "secondary": ["lost-write"])", run));
  const auto stored = read_json_as<RunEvidence>(PlainForm().write(run));
  EXPECT_FALSE(excuses(R"("symptoms": ["dirty-read"])", stored));
}

TEST(Triage, AStaleCopyIsNeitherALossNorAStaleRead) {
  const RunEvidence copy = testing_evidence::failing(
      testing_evidence::violation("durable", {std::string(anomaly_variant::kStaleCopy)}));
  EXPECT_THAT(fingerprints(copy.findings), ElementsAre("lost-write/stale-copy"));
}

TEST(Triage, CrashesWithOneExitCodeDifferByTheirLastLine) {
  const auto ending = [](const char* variant) {
    return testing_evidence::failing(testing_evidence::violation("node-exits", {variant}));
  };
  const RunEvidence run = ending("code 1: log: 12:00:01 KeyError: 'k17'");
  EXPECT_THAT(fingerprints(run.findings), ElementsAre("crash: code 1: KeyError: '#'"));
  const std::string entry = R"("symptoms": ["crash: code 1: KeyError: '#'"])";
  EXPECT_TRUE(excuses(entry, run));
  EXPECT_FALSE(excuses(entry, ending("code 1: log: the journal is missing")));
  EXPECT_FALSE(excuses(entry, ending("code 1")));
  EXPECT_FALSE(excuses(R"("symptoms": ["crash: code 1"])", run));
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

}  // namespace
}  // namespace assay::triage_test
