// What a checklist and a search promise. See docs/internals/measurements.md.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "checkers/base/formatting.h"
#include "harness/testing/oracle/testing_certify.h"
#include "harness/testing/testing_property.h"
#include "results/assessment/exposure.h"

namespace assay::oracle::search_test {
namespace {

// A plain store on which two workloads can run.
Design draw_design_with_tokens(uint64_t seed) {
  Rng rng = Rng(seed).stream("ledger");
  Design design = draw_design(rng.next());
  while (!design.tokens || design.data != Data::kKeys || design.shards > 1 || design.routers > 0)
    design = draw_design(rng.next());
  design.schedule = Schedule::kPaced;
  design.quirks.cpu_quota = false;  // it starves the first run, which may be the only one
  design.sides.clear();
  design.deletes = true;
  return design;
}

// Each run takes ten seconds of the suite's time.
Asked searching_for(int64_t in_seconds, std::vector<FinishedRun>& runs) {
  return {.members = fmt::format(
              R"(, "target_time": "{}s", "without": ["cover.restart", "cover.restart+power-loss"],
                                    "cover": {{"workload": "register", "sequences": "none"}})",
              in_seconds),
          .runs = &runs,
          .explores = true};
}

std::string context_of(uint64_t seed, const Design& design, const Certificate& certificate) {
  std::string text =
      fmt::format("seed {} ({}) is {}: {}", seed, to_string(design),
                  to_string(certificate.verdict()), certificate.assessment.actual.reason);
  for (const CertificateCell& cell : certificate.cells)
    text += fmt::format("\n  {}: {} {}", cell.id, to_string(cell.status()), cell.witness);
  return text;
}

bool violates(const FinishedRun& run) { return is_violation(status_of(run.verdict.word())); }

bool is_of_search(const FinishedRun& run, const Certificate& certificate) {
  const auto cell = std::ranges::find(certificate.cells, run.test_case, &CertificateCell::id);
  return cell != certificate.cells.end() && cell->evidence.purpose.is_search();
}

TEST(SearchOracle, APassNeedsEachGoalFromARunThatCountsAsItWasWritten) {
  const auto [first, last] = seeds_to_run(8);
  Property as_written{"each required case of a valid certificate ran as written"},
      reached{"each required fault of a valid certificate took effect on its checklist"},
      open{"no search makes up for a required case that stayed vacuous"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    Rng rng = Rng(seed).stream("cases");
    Design design = draw_design_with_tokens(seed);
    design.flaw.reset();
    const int64_t rate = rng.chance(1, 2) ? 40 : 120;
    const bool stays_vacuous = seed % 4 == 0;
    std::vector<FinishedRun> runs;
    Asked asked = searching_for(100, runs);
    asked.cases = {fmt::format(
        R"({{"name": "named", "workload": "aba", "required": true, "rate": {}, "concurrency": 30}})",
        rate)};
    asked.is_vacuous = [&](const TestCase& one) {
      return (stays_vacuous && one.id == "named") || rng.chance(1, 5);
    };
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    ASSERT_TRUE(certificate.ok()) << "seed " << seed << ": " << certificate.error().message;
    const std::string context = context_of(seed, design, *certificate);
    if (stays_vacuous) open.expect(certificate->verdict() != Status::kValid, context);
    if (certificate->verdict() != Status::kValid) continue;
    std::erase_if(runs, [&](const FinishedRun& run) {
      return run.verdict.word() != Word::kValid || is_of_search(run, *certificate);
    });
    as_written.expect(std::ranges::any_of(runs,
                                          [&](const FinishedRun& run) {
                                            return run.spec.workload == "aba" &&
                                                   run.spec.rate == rate &&
                                                   run.spec.concurrency == 30;
                                          }),
                      context);
    for (const FaultEffect fault : certificate->obligations.find(Guarantee::kAvailability)->faults)
      reached.expect(std::ranges::any_of(runs,
                                         [&](const FinishedRun& run) {
                                           return evidence_of(run.verdict).took_effect(fault) > 0;
                                         }),
                     context);
  }
  for (const Property& property : {as_written, reached, open}) property.report(last - first);
}

TEST(SearchOracle, AViolationInAnyHistoryStands) {
  const auto [first, last] = seeds_to_run(12);
  Property stands{"a violation in any history stands after --resume"},
      of_search{"so does one that only the search has shown"},
      completes{"a resumed suite passes a correct store"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    Rng rng = Rng(seed).stream("death");
    Design design = draw_design_with_tokens(seed);
    if (design.flaw) design.flaw->first_run_only = true;
    std::vector<FinishedRun> runs;
    Asked asked = searching_for(80, runs);
    asked.death = {static_cast<int>(rng.between(1, 6)),
                   rng.chance(1, 2) ? 100 : static_cast<int>(rng.between(20, 99))};
    if (seed % 3 == 0) {
      design.flaw.reset();
      asked.is_invalid = [seen = false](const TestCase& one) mutable {
        return one.id.ends_with("-1") && !std::exchange(seen, true);  // the first draw
      };
      asked.death->history_percent = 100;
      asked.death->run = 1;
    }
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    ASSERT_TRUE(certificate.ok()) << "seed " << seed << ": " << certificate.error().message;
    const std::string context = context_of(seed, design, *certificate);
    if (std::ranges::any_of(runs, violates) && (asked.is_invalid || !design.is_correct())) {
      (asked.is_invalid ? of_search : stands).expect(is_violation(certificate->verdict()), context);
    } else if (design.is_correct()) {
      completes.expect(certificate->verdict() == Status::kValid, context);
    }
  }
  for (const Property& property : {stands, of_search, completes}) property.report(last - first);
}

TEST(SearchOracle, NoDrawFailsACorrectStore) {
  const auto [first, last] = seeds_to_run(8);
  Property passes{"no run of the search fails a correct store, or leaves its safety undecided"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    Design design = seed % 4 == 0 ? draw_changing_design(seed) : draw_design(seed);
    design.flaw.reset();
    design.quirks.cpu_quota = false;
    if (!design.is_correct()) continue;
    std::vector<FinishedRun> runs;
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, searching_for(130, runs));
    ASSERT_TRUE(certificate.ok()) << "seed " << seed << ": " << certificate.error().message;
    for (const FinishedRun& run : runs)
      if (is_of_search(run, *certificate))
        passes.expect(
            !violates(run) && run.verdict.safety != Safety::kUnknown,
            fmt::format("seed {} ({}), {}: {}\n{}", seed, to_string(design), run.test_case,
                        run.verdict.reason, spec_to_value(run.spec).to_json()));
  }
  passes.report(last - first);
}

Trigger trigger_of(const Flaw& flaw) {
  return {standard_fault(flaw.trigger == FlawTrigger::kRestart ? FaultEffect::kCrash
                         : flaw.trigger == FlawTrigger::kCut   ? FaultEffect::kPartition
                                                               : FaultEffect::kPause)};
}

// Whether a run showed the design's own flaw, before any rival could have failed it.
bool shows_own_flaw(const FinishedRun& run, const Design& design) {
  const RunEvidence evidence = evidence_of(run.verdict);
  return std::ranges::any_of(evidence.findings, [&](const RunFinding& finding) {
    const std::vector<Exposure> met = exposures_before(evidence, finding.time);
    return meets_any(met, {trigger_of(*design.flaw)}) &&
           std::ranges::none_of(design.rivals, [&](const Flaw& rival) {
             return meets_any(met, {trigger_of(rival)});
           });
  });
}

TEST(SearchOracle, AFlawIsFoundBesideTwoOthersWithinThreeTimesTheTime) {
  constexpr int64_t kSecondsAlone = 150;
  const auto [first, last] = seeds_to_run(3);
  Property found{"a flaw that a suite finds alone is found beside two others"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    Rng rng = Rng(seed).stream("rivals");
    std::vector triggers{FlawTrigger::kRestart, FlawTrigger::kCut, FlawTrigger::kPause};
    std::vector effects{FlawEffect::kExit, FlawEffect::kCorrupt, FlawEffect::kLose};
    rng.shuffle(triggers);
    rng.shuffle(effects);
    Design design{.shape = Shape::kQuorum,
                  .data = Data::kKeys,
                  .durability = Durability::kSync,
                  .status = true,
                  .flaw = Flaw{effects[0], FlawScope::kAll, triggers[0]}};
    std::string context;
    const auto finds_it = [&](int64_t in_seconds) {
      std::vector<FinishedRun> runs;
      Truth truth;
      const auto certificate = certify_model(design, seed, truth, searching_for(in_seconds, runs));
      EXPECT_TRUE(certificate.ok()) << "seed " << seed << ": " << certificate.error().message;
      if (certificate) context = context_of(seed, design, *certificate);
      return std::ranges::any_of(
          runs, [&](const FinishedRun& run) { return shows_own_flaw(run, design); });
    };
    if (!finds_it(kSecondsAlone)) continue;
    design.rivals = {{effects[1], FlawScope::kAll, triggers[1]},
                     {effects[2], FlawScope::kAll, triggers[2]}};
    const bool is_found = finds_it(3 * kSecondsAlone);
    found.expect(is_found, context);
  }
  found.report(last - first);
}

}  // namespace
}  // namespace assay::oracle::search_test
