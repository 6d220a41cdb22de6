#include "results/assessment/incident_caveats.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/cluster/count_names.h"
#include "results/stored/evidence_json.h"
#include "results/testing/testing_evidence.h"

namespace assay::incident_caveats_test {
namespace {

TEST(IncidentCaveats, ReachTheLineOfAValidVerdictFromStoredEvidence) {
  Verdict checker{.name = "availability", .counts = {{"exits during backup", 2}}};
  checker.counts.emplace_back(count_name::kRequestsAfterRecovery, 200);
  checker.counts.emplace_back(count_name::kErrorsAfterRecovery, 180);
  checker.counts.emplace_back(count_name::kClientFailures, 5);
  RunEvidence run = testing_evidence::passing("a");
  run.incidents = read_json_as<RunEvidence>(
                      PlainForm().write(evidence_of(testing_evidence::run_with({checker}))))
                      .incidents;
  const std::vector runs{run, run};
  EXPECT_EQ(assess(obligations_of({}), runs).actual.verdict, Status::kVacuous);
  const Conclusion conclusion =
      assess(obligations_of({}), runs, {}, {.allowed = {"error-rate"}}).actual;
  EXPECT_EQ(conclusion.verdict, Status::kValid);
  EXPECT_THAT(
      conclusion.reason,
      testing::HasSubstr(
          "; 90% of the requests failed after the last heal in the test case a; the client crashed "
          "or broke the protocol, which ended 10 operations; 4 server exits during backup"));
}

TEST(IncidentCaveats, LeaveOutFewErrorsAndNegativeControls) {
  const std::vector<RunEvidence> runs = {
      {.incidents = {.requests = 1000, .errors = 150}},
      {.incidents = {.requests = 10, .errors = 9}},
      {.incidents = {.client_failures = 1}, .control_for = Guarantee::kWatch}};
  EXPECT_EQ(incident_caveats(runs), "");
}

}  // namespace
}  // namespace assay::incident_caveats_test
