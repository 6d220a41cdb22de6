// An open bug must not open the gate. See docs/internals/measurements.md.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "checkers/base/formatting.h"
#include "harness/testing/oracle/testing_certify.h"
#include "harness/testing/testing_property.h"

namespace assay::oracle::known_failures_test {
namespace {

// A flaw that clients see beyond doubt once it has broken this guarantee.
struct SecondFlaw {
  FlawEffect effect;
  Guarantee broken;
  const char* fingerprint;
};

constexpr SecondFlaw kSecondFlaws[] = {
    {FlawEffect::kExit, Guarantee::kNoCrashes, "crash: code 2"},
    {FlawEffect::kCorrupt, Guarantee::kLinearizableReads, "dirty-read"},
    {FlawEffect::kLose, Guarantee::kCommitBeforeAck, "lost-write"},
    {FlawEffect::kRefuse, Guarantee::kAvailability, "unavailable"}};

Design draw_with_brief_flaw(Rng& rng) {
  using enum FlawEffect;
  constexpr FlawEffect kEffects[] = {kStale, kStale, kCorrupt, kLose, kExit};
  constexpr FlawTrigger kTriggers[] = {FlawTrigger::kRestart, FlawTrigger::kCut,
                                       FlawTrigger::kPause, FlawTrigger::kAlways};
  const FlawEffect effect = kEffects[rng.below(std::size(kEffects))];
  return {.shape = Shape::kQuorum,
          .data = Data::kKeys,
          .durability = Durability::kSync,
          .tokens = rng.chance(1, 2),
          .status = true,
          .flaw = Flaw{.effect = effect,
                       .scope = effect == kExit ? FlawScope::kOneNode : FlawScope::kAll,
                       .trigger = kTriggers[rng.below(std::size(kTriggers))],
                       .is_brief = true}};
}

struct Night {
  Certificate certificate;
  Truth truth;
  std::vector<FinishedRun> runs;
};

Night night_of(const Design& design, uint64_t seed, const KnownFailures& known, bool explores) {
  const auto with = [](const char* name, const char* faults) {
    return fmt::format(
        R"({{"name": "{}", "workload": "churn", "nemesis": "{}", "rate": 30, "time_limit": "6s",
             "sequences": "none"}})",
        name, faults);
  };
  Night night;
  auto made = certify_model(
      design, seed, night.truth,
      {.members = explores ? R"(, "rounds": 2)" : "",
       .known = known,
       .cases = {with("all", "partition,pause,kill,power-loss"), with("cuts", "partition"),
                 with("pauses", "pause"), with("crashes", "kill,power-loss")},
       .replace_basic = true,
       .runs = &night.runs,
       .explores = explores});
  EXPECT_TRUE(made.ok()) << "seed " << seed << ": " << made.error().message;
  if (made) night.certificate = std::move(*made);
  return night;
}

std::string proposals_of(const Certificate& certificate) {
  std::vector<std::string> entries;
  for (const FailureGroup& group : certificate.assessment.failures)
    if (!group.proposal.empty()) entries.push_back(group.proposal);
  return fmt::format("[{}]", fmt::join(entries, ","));
}

// As `assay verify` decides: from the stored form, and perhaps with gaps that are named only now.
bool gate_accepts(const Certificate& certificate, const KnownFailures& known, bool allows_gaps) {
  auto stored = certificate_from_value(certificate_to_value(certificate), "certificate");
  EXPECT_TRUE(stored.ok());
  if (!stored) return false;
  if (allows_gaps) {
    for (const InventoryItem& one : stored->inventory.items)
      stored->untestable.allowed.insert(one.id.name);
  }
  assess_certificate(*stored, known);
  return stored->assessment.apart_from_known.verdict == Status::kValid;
}

bool certify_passes(const Night& night) {
  return night.certificate.assessment.apart_from_known.verdict == Status::kValid;
}

// A run that only seeks a known failure is no evidence, and nor is one of the search.
bool lacks_required_fault(const Night& night) {
  return std::ranges::any_of(kRequiredFaults, [&](FaultEffect fault) {
    return std::ranges::none_of(night.runs, [&](const FinishedRun& run) {
      return run.test_case.find(".known-") == std::string::npos &&
             run.test_case.find(".round") == std::string::npos &&
             evidence_of(run.verdict).took_effect(fault) > 0;
    });
  });
}

// The second flaw follows the listed one in the same run and on the same keys, where it looks most
// like a consequence.
TEST(KnownFailureOracle, AnEntryExcusesNeitherAnotherFlawNorAGap) {
  const auto [first, last] = seeds_to_run(6);
  Property by_run{"run fails if the other flaw showed"},
      by_certify{"certify fails if the other flaw showed"},
      by_verify{"verify refuses if the other flaw showed, whatever gaps it accepts"},
      gap_by_certify{"certify fails if a required fault went untested"},
      gap_by_verify{"verify refuses if a required fault went untested"};
  std::set<uint64_t> seeds{125, 286};  // the majority stops just after a known crash
  for (uint64_t seed = first; seed <= last; ++seed) seeds.insert(seed);
  for (const uint64_t seed : seeds) {
    Rng rng = Rng(seed).stream("two flaws");
    Design design = draw_with_brief_flaw(rng);
    const std::string entries = proposals_of(night_of(design, seed, {}, true).certificate);
    const auto known = parse_known_failures(entries, "proposed", 0);
    ASSERT_TRUE(known.ok()) << known.error().message;

    std::vector<SecondFlaw> others;
    for (const SecondFlaw& one : kSecondFlaws)
      if (one.effect != design.flaw->effect &&
          entries.find(fmt::format(R"("{}")", one.fingerprint)) == std::string::npos)
        others.push_back(one);
    const SecondFlaw other = others[rng.below(others.size())];
    design.sequel = {other.effect, FlawScope::kAll, design.flaw->trigger};
    const std::string story = fmt::format("seed {} ({}), then {}, with {}", seed, to_string(design),
                                          other.fingerprint, entries);

    const Night steered = night_of(design, seed + 1, *known, true);
    if (steered.truth.broken.contains(other.broken)) {
      by_certify.expect(!certify_passes(steered), story);
      by_verify.expect(!gate_accepts(steered.certificate, *known, true), story);
      by_run.expect(std::ranges::any_of(
                        steered.runs,
                        [&](const FinishedRun& run) {
                          return without_excused(evidence_of(run.verdict), *known).outcome() !=
                                 Status::kValid;
                        }),
                    story);
    }
    // The entry stays after the fix.
    if (known->triggers().empty()) continue;
    design.flaw.reset();
    const Night fixed = night_of(design, seed + 1, *known, false);
    for (const Night* night : {&steered, &fixed}) {
      if (!lacks_required_fault(*night)) continue;
      gap_by_certify.expect(!certify_passes(*night), story);
      gap_by_verify.expect(!gate_accepts(night->certificate, *known, false), story);
    }
  }
  for (const Property& property : {by_run, by_certify, by_verify, gap_by_certify, gap_by_verify})
    property.report(last - first);
}

}  // namespace
}  // namespace assay::oracle::known_failures_test
