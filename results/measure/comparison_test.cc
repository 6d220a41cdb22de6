#include "results/measure/comparison.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/base/json_schema.h"
#include "checkers/base/json_text.h"
#include "results/report/comparison_table.h"
#include "results/testing/sample_comparison.h"
#include "results/testing/well_formed.h"

namespace assay::comparison_test {
namespace {

using testing::HasSubstr;

std::string short_form(const TargetComparison& one) {
  return comparison_summary_text(one, {.width = 1000});
}
std::string long_form(const TargetComparison& one) { return comparison_text(one, {.width = 1000}); }

TEST(RelativeRequirements, HeedTheNoise) {
  const auto outcome = [](double ratio, double noise) {
    const auto around = [=](double mean) {
      return Samples{{mean}, {mean}, {mean * noise}, {mean / noise}};
    };
    return check_ratio(*parse_requirement("throughput>0.9x"), around(100), around(100 * ratio))
        .fulfilment();
  };
  EXPECT_EQ(outcome(1, 1.01), Fulfilment::kMet);
  EXPECT_EQ(outcome(1, 1.5), Fulfilment::kNotProven);
  EXPECT_EQ(outcome(0.59, 1.5), Fulfilment::kUndecided);
  EXPECT_EQ(outcome(0.8, 1.01), Fulfilment::kMissed);
  const auto targets =
      make_comparison(sample::comparison().targets, {"throughput>0.01x", "throughput>100x"})
          .targets;
  EXPECT_TRUE(all_met(targets[0].requirements));
  EXPECT_TRUE(targets[1].requirements[0].met());
  EXPECT_FALSE(targets[1].requirements[1].met());
}

TEST(ComparedRuns, CountOnlyForTheFiguresThatTheyMeasureFairly) {
  ComparedTarget target = sample::compared_target("a", 1, 3);
  const auto add = [&](const char* scenario, RunRole role, const Performance& measured) {
    target.runs.push_back(
        {.scenario = scenario, .verdict = "valid", .performance = measured, .role = role});
  };
  Performance slow{.healthy = {.answered = 9}, .healthy_time = seconds(1), .rate = 10};
  slow.healthy.latency.add(seconds(1), 9000);
  add("rate 10/s", RunRole::kCurve, slow);
  slow.lost_writes = Measurement{7};
  slow.faults.push_back({.kind = "power-loss", .effect = FaultEffect::kPowerLoss});
  add("power-loss", RunRole::kUnclaimed, slow);
  const auto samples = [&](const FigureId& id) {
    return figure_samples(id, target.repetitions(id));
  };
  EXPECT_THAT(samples({Metric::kLostWrites}), testing::IsEmpty());
  EXPECT_EQ(samples({Metric::kLostWrites, "power-loss"}).at(0).value, 7);

  target.runs.back().role = RunRole::kScenario;
  for (int i = 0; i < 3; ++i) add("pause", RunRole::kScenario, {.lost_writes = Measurement{0}});
  EXPECT_EQ(spread_of(samples({Metric::kLostWrites})).median.value, 7)
      << "a rare scenario is not outvoted";
  EXPECT_LT(spread_of(samples({Metric::kP50})).max.value, 0.01);
  EXPECT_THAT(target.scenarios_for({Metric::kP50}), testing::ElementsAre("kill"));
  EXPECT_EQ(target.load_curve().at(0).answered, 9);
}

TEST(ComparedRuns, LatenciesHaveARatioOnlyUnderTheSameLoad) {
  const auto target = [](const char* name, std::optional<FaultEffect> fault_at_fixed_rate) {
    ComparedTarget made{.name = name, .verdict = "valid"};
    for (int i = 0; i < 3; ++i) {
      Performance run{.healthy = {.answered = 9}, .healthy_time = seconds(1)};
      run.healthy.latency.add(milliseconds(100 + i), 9000);
      run.saturated = true;
      made.runs.push_back({.scenario = "saturation", .verdict = "valid", .performance = run});
      if (!fault_at_fixed_rate) continue;
      run.saturated = false;
      run.healthy.latency.add(milliseconds(1), 90'000);
      run.faults.push_back({.kind = "fault", .effect = *fault_at_fixed_rate});
      made.runs.push_back({.scenario = "fault", .verdict = "valid", .performance = run});
    }
    return made;
  };
  const auto result = [&](FaultEffect baselines_fault) {
    return make_comparison({target("a", baselines_fault), target("b", {})}, {"p50<1.2x"})
        .targets[1]
        .requirements[0];
  };
  EXPECT_TRUE(result(FaultEffect::kPowerLoss).met()) << "both have only saturated real disks";
  EXPECT_EQ(result(FaultEffect::kPause).value_text(), "not measured");
}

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
  for (const auto render : {long_form, comparison_markdown, comparison_html}) {
    const std::string text = render(sample::comparison());
    for (const char* part : {"INVALID", "Stale read", "4.00x", "within noise", "not measured",
                             "MISSED", "Assay was the bottleneck"})
      EXPECT_THAT(text, HasSubstr(part));
    EXPECT_LT(text.find("INVALID"), text.find("The run files differ"));
  }
}

// The first store answers fast but refuses more; the second has an option of its own.
TargetComparison fast_refuser_and_slow_store() {
  std::vector<ComparedTarget> targets{sample::compared_target("a", 8, 3),
                                      sample::compared_target("etcd", 1, 3)};
  for (ComparedTarget& target : targets) {
    const bool first = target.name == "a";
    for (ComparedRun& run : target.runs) {
      Performance measured = run.performance.value_or(Performance{});
      measured.under_faults = {.answered = first ? 47 : 68, .errors = first ? 53 : 32};
      measured.under_faults.latency.add(milliseconds(first ? 1 : 100), 100);
      run.performance = measured;
      run.header = *parse_json(
          fmt::format(R"({{"target": "{}", "claims": {{"durable": "sync"}}}})", target.name), "");
      run.spec = *parse_json(fmt::format(R"({{"nodes": {}, "set": {{{}}}, "run": {{
          "started": "2026-03-04T05:06:07Z", "host": {{"name": "box"}}, "environment": "2 cores",
          "binaries": [{{"name": "server", "hash": "sha256:0123456789ab"}}]}}}})",
                                         first ? 3 : 5, first ? "" : R"("etcd.compaction": "off")"),
                             "");
    }
  }
  targets[1].store_version = "etcd Version: 3.4.23";
  return make_comparison(targets, {});
}

TEST(ComparisonForms, EveryLatencyRatioHasTheErrorRatesBesideIt) {
  for (const auto render : {short_form, long_form, comparison_markdown, comparison_html})
    EXPECT_THAT(render(fast_refuser_and_slow_store()), HasSubstr(" (errors 32.0% vs 53.0%)"));
  int ratios = 0;
  for (const auto& row : report::comparison_detail_rows(fast_refuser_and_slow_store())) {
    const report::ComparisonCell& cell = row.cells[1];
    if (!row.label.starts_with("p") || cell.difference.find("x ") == std::string::npos ||
        cell.difference.ends_with("noise"))
      continue;
    ++ratios;
    EXPECT_EQ(cell.difference.find("(errors ") != std::string::npos, row.label.ends_with("@faults"))
        << row.label;
    EXPECT_EQ(cell.tone, row.label.ends_with("@faults") ? "" : "worse") << row.label;
  }
  EXPECT_GE(ratios, 6);
}

TEST(ComparisonForms, OpenWithAShortSummaryOfWhatRanWhereAndWhen) {
  const TargetComparison comparison = fast_refuser_and_slow_store();
  const std::string summary = short_form(comparison);
  EXPECT_LE(std::ranges::count(summary, '\n'), 20) << summary;
  EXPECT_THAT(summary, testing::ContainsRegex("Unequal conditions +nodes: 3 for a; 5 for etcd"));
  EXPECT_THAT(summary, testing::Not(HasSubstr("compaction")));
  for (const auto render : {long_form, comparison_markdown, comparison_html}) {
    const std::string text = render(comparison);
    for (const char* part :
         {"server 01234567", "etcd Version: 3.4.23", "box (2 cores)", "2026-03-04", "not tested"})
      EXPECT_LT(text.find(part), text.find("p99.9")) << part;
    EXPECT_GT(text.find("etcd.compaction"), text.find("p99.9"));
    EXPECT_THAT(text, HasSubstr("etcd.compaction: off for etcd only"));
  }
}

TEST(ComparisonForms, DoNotSayThatAClaimWasChecked) {
  for (const auto render : {long_form, comparison_markdown, comparison_html}) {
    const std::string text = render(fast_refuser_and_slow_store());
    EXPECT_THAT(text, testing::Not(HasSubstr("checked against")));
    EXPECT_THAT(text, testing::ContainsRegex("claims, tested or not[^\n]*survives power loss"));
  }
}

TEST(ComparisonForms, ThePageEscapesTextLinksWitnessesAndShadesFaults) {
  const std::string page = comparison_html(sample::comparison());
  EXPECT_EQ(report::WellFormed::problem(page), "");
  for (const char* part :
       {"&lt;b&gt;1", "href=\"runs/a%20b/report.html\"", "tint f-kill", "latency by percentile"})
    EXPECT_THAT(page, HasSubstr(part));
}

TEST(ComparisonForms, ValidNeedsEveryClaimedGuarantee) {
  for (const std::string other : {"valid", "not claimed", "not tested"}) {
    const TargetComparison comparison{
        .targets = {{.verdict = "valid"}},
        .guarantees = {{.cells = {{.verdict = "valid"}}}, {.cells = {{.verdict = other}}}}};
    EXPECT_EQ(comparison.is_untested(0), other == "not tested");
  }
}

}  // namespace
}  // namespace assay::comparison_test
