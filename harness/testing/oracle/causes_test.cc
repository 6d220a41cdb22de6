// What a suite makes of a store with several flaws. See docs/internals/measurements.md.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/testing/oracle/testing_certify.h"
#include "harness/testing/testing_property.h"
#include "results/assessment/exposure.h"

namespace assay::oracle {
namespace {

// Two flaws with different triggers, and at times with the same symptom.
Design draw_design_with_rivals(uint64_t seed) {
  Rng rng = Rng(seed).stream("rivals");
  Design design{.shape = Shape::kQuorum,
                .data = Data::kKeys,
                .durability = Durability::kSync,
                .tokens = rng.chance(1, 2),
                .status = true};
  std::vector triggers{FlawTrigger::kRestart, FlawTrigger::kCut, FlawTrigger::kPause};
  rng.shuffle(triggers);
  const auto flaw = [&](FlawTrigger trigger) {
    constexpr FlawEffect kEffects[] = {FlawEffect::kExit, FlawEffect::kCorrupt, FlawEffect::kLose};
    return Flaw{kEffects[rng.below(std::size(kEffects))], FlawScope::kAll, trigger};
  };
  design.flaw = flaw(triggers[0]);
  design.rivals = {flaw(triggers[1])};
  return design;
}

Design with_only(Design design, const Flaw& flaw) {
  design.flaw = flaw;
  design.rivals.clear();
  return design;
}

Certificate steered_certificate(const Design& design, uint64_t seed, KnownFailures known = {}) {
  const auto with = [](const char* name, const char* faults) {
    return fmt::format(R"({{"name": "{}", "workload": "register", "nemesis": "{}", "rate": 40}})",
                       name, faults);
  };
  Truth truth;
  auto made = certify_model(
      design, seed, truth,
      {.members =
           R"(, "allow_untested": "partition,pause,kill,power-loss,restart", "target_time": "160s",
 "without": ["cover.restart", "cover.restart+power-loss"],
                           "cover": {"workload": "register", "rate": 40})",
       .known = std::move(known),
       .cases = {with("a", "partition,pause,kill"), with("b", "pause,power-loss"),
                 with("c", "partition,kill"), with("d", "partition,pause")},
       .explores = true});
  EXPECT_TRUE(made.ok()) << "seed " << seed << ": " << made.error().message;
  return made ? std::move(*made) : Certificate();
}

Exposure real_trigger(const Flaw& flaw) {
  const FaultEffect effect = flaw.trigger == FlawTrigger::kRestart ? FaultEffect::kCrash
                             : flaw.trigger == FlawTrigger::kCut   ? FaultEffect::kPartition
                                                                   : FaultEffect::kPause;
  return {{standard_fault(effect), flaw.trigger == FlawTrigger::kRestart}, effect};
}

// In a run that no other flaw can have failed.
bool was_found_apart(const Certificate& certificate, const Flaw& flaw, const Flaw& other) {
  return std::ranges::any_of(certificate.cells, [&](const CertificateCell& cell) {
    const RunEvidence run = cell.full_evidence();
    return std::ranges::any_of(run.findings, [&](const RunFinding& finding) {
      const std::vector<Exposure> met = exposures_before(run, finding.time);
      return meets_any(met, {real_trigger(flaw).trigger}) &&
             !meets_any(met, {real_trigger(other).trigger});
    });
  });
}

KnownFailures proposed_by(const Certificate& certificate) {
  std::vector<std::string> entries;
  for (const FailureGroup& group : certificate.assessment.failures)
    if (!group.proposal.empty()) entries.push_back(group.proposal);
  const auto known = parse_known_failures(fmt::format("[{}]", fmt::join(entries, ",")), "f", 0);
  EXPECT_TRUE(known.ok()) << known.error().message;
  return known ? *known : KnownFailures();
}

std::string story_of(uint64_t seed, const Design& design, const Certificate& certificate) {
  std::string text = fmt::format("seed {} ({}): {}", seed, to_string(design),
                                 certificate.assessment.apart_from_known.reason);
  for (const CertificateCell& cell : certificate.cells)
    text += fmt::format("\n  {} without [{}]: {} {}", cell.id,
                        triggers_text(cell.evidence.purpose.avoided), to_string(cell.status()),
                        fmt::join(fingerprints(cell.evidence.findings), ", "));
  return text;
}

TEST(CausesOracle, OneFlawHidesNoOther) {
  const auto [first, last] = seeds_to_run(4);
  Property found{"each flaw is found beside the other"},
      is_true{"the reported causes include a real trigger"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    const Design design = draw_design_with_rivals(seed);
    const Flaw &one = *design.flaw, &other = design.rivals.front();
    const Certificate both = steered_certificate(design, seed);
    const std::string story = story_of(seed, design, both);
    found.expect(was_found_apart(both, one, other) && was_found_apart(both, other, one), story);
    for (const Failure& failure : both.assessment.new_failures)
      if (const auto& cause = failure.cause.proven)
        is_true.expect(meets_any({real_trigger(one), real_trigger(other)}, cause->triggers),
                       triggers_text(cause->triggers) + ", " + story);
  }
  for (const Property& property : {found, is_true}) property.report(last - first);
}

TEST(CausesOracle, TheProposedEntryExcusesOnlyItsFlaw) {
  const auto [first, last] = seeds_to_run(4);
  Property is_true{"the reported cause includes the real trigger"},
      passes{"a store with only the listed flaw passes, once all that it shows is listed"},
      fails{"a store with another flaw as well does not"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    const Design design = draw_design_with_rivals(seed), alone = with_only(design, *design.flaw);
    const Certificate night = steered_certificate(alone, seed);
    for (const Failure& failure : night.assessment.new_failures)
      if (const auto& cause = failure.cause.proven)
        is_true.expect(meets_any({real_trigger(*alone.flaw)}, cause->triggers),
                       triggers_text(cause->triggers) + ", " + story_of(seed, alone, night));
    KnownFailures known = proposed_by(night);
    const std::string before = story_of(seed, alone, night) + "\nthen ";
    Certificate same = steered_certificate(alone, seed + 1, known);
    // An entry has only what one night showed, and the next may show more.
    if (const KnownFailures more = proposed_by(same); !more.entries.empty()) {
      known.entries.insert(known.entries.end(), more.entries.begin(), more.entries.end());
      same = steered_certificate(alone, seed + 1, known);
    }
    passes.expect(same.assessment.apart_from_known.verdict == Status::kValid,
                  before + story_of(seed, alone, same));
    const Certificate worse = steered_certificate(design, seed + 1, known);
    fails.expect(is_violation(worse.assessment.apart_from_known.verdict),
                 before + story_of(seed, design, worse));
  }
  for (const Property& property : {is_true, passes, fails}) property.report(last - first);
}

}  // namespace
}  // namespace assay::oracle
