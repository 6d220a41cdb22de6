#include "results/comparison.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/history/json_schema.h"
#include "results/report/sample_comparison.h"
#include "results/report/well_formed.h"

namespace assay::comparison_test {
namespace {

using testing::HasSubstr;

TEST(ComparisonForms, JsonTellsDifferencesFromNoiseAndFromMissingFigures) {
  const Value json = comparison_to_value(sample::comparison());
  const auto valid = validate(json, comparison_schema(), json.to_json(), "comparison.json");
  ASSERT_TRUE(valid.ok()) << valid.error().message;
  const Value& figures = json["targets"].as_array()[1]["figures"];
  EXPECT_EQ(figures["throughput"]["median"], Value(4001));
  EXPECT_EQ(figures["throughput"].text_or("difference", ""), "higher");
  EXPECT_EQ(figures["p50"].text_or("difference", ""), "lower");
  EXPECT_EQ(figures["p99.9"].text_or("difference", ""), "within-noise");
  EXPECT_TRUE(figures["memory"].is_null());
}

TEST(ComparisonForms, OneRepetitionClaimsNothingEvenWithSeveralFaults) {
  const auto once =
      make_comparison({sample::compared_target("a", 1, 1), sample::compared_target("b", 9, 1)}, {});
  ASSERT_FALSE(once.figures.empty());
  for (const ComparedFigure& figure : once.figures)
    EXPECT_EQ(figure.cells[1].difference, Difference::kUndetermined) << figure.id.name();
}

TEST(ComparisonForms, AClauseIsValidOnlyUnderItsFaultsAndNeverAgainstItsCertificate) {
  using enum FaultEffect;
  const auto verdict_after = [](Guarantee guarantee, const std::vector<FaultEffect>& faults,
                                const std::vector<GuaranteeResult>& certified = {}) {
    ComparedTarget target{.name = "a", .verdict = "valid", .certified = certified};
    RunEvidence run{.completion = Status::kValid, .checks = {{"linearizable", ""}}};
    for (const FaultEffect effect : faults) run.faults.push_back({"", effect, 1});
    target.runs.push_back({.verdict = "valid", .evidence = run});
    const TargetComparison made = make_comparison({target, target}, {});
    return made.guarantees.at(static_cast<size_t>(guarantee)).cells[0].verdict;
  };
  const Guarantee reads = Guarantee::kLinearizableReads;
  EXPECT_EQ(verdict_after(reads, {kPartition, kPause, kCrash}), "valid");
  EXPECT_EQ(verdict_after(reads, {kCrash}), "not tested");
  EXPECT_EQ(verdict_after(reads, {kPartition, kPause, kCrash}, {{.guarantee = reads}}), "vacuous");
  for (const Guarantee durable : {Guarantee::kNoSplitBrain, Guarantee::kQuorumWrites}) {
    EXPECT_EQ(verdict_after(durable, {kPartition, kPause, kCrash}), "not tested");
    EXPECT_EQ(verdict_after(durable, {kPartition, kCrash, kPowerLoss}), "valid");
  }
}

TEST(ComparisonForms, SayWhenAFaultMissedTheLeader) {
  Performance measured;
  measured.faults.push_back({.kind = "kill", .shape = "leader", .evidence = "no leader was known"});
  ComparedTarget target{.name = "a", .verdict = "valid"};
  target.runs.push_back({.verdict = "valid", .performance = measured});
  EXPECT_THAT(make_comparison({target, target}, {}).notes,
              testing::Contains(HasSubstr("1 fault hit a random node")));
}

TEST(ComparisonForms, ShowTheViolationBesideTheSpeed) {
  for (const auto render : {comparison_text, comparison_markdown, comparison_html}) {
    const std::string text = render(sample::comparison());
    for (const char* part : {"INVALID", "Stale read", "0x higher", "within noise", "not measured",
                             "MISSED", "the driver was the bottleneck"})
      EXPECT_THAT(text, HasSubstr(part));
    EXPECT_LT(text.find("The specs differ"), text.find("INVALID"));
  }
}

TEST(ComparisonForms, ThePageEscapesTextLinksWitnessesAndShadesFaults) {
  const std::string page = comparison_html(sample::comparison());
  EXPECT_EQ(report::WellFormed::problem(page), "");
  for (const char* part :
       {"&lt;b&gt;1", "href=\"runs/a%20b/report.html\"", "tint f-kill", "latency by percentile"})
    EXPECT_THAT(page, HasSubstr(part));
}

}  // namespace
}  // namespace assay::comparison_test
