// A run, a soak and a restored cluster are judged alike, also when they are cut short. See
// docs/internals/measurements.md.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/judging/fact_table.h"
#include "harness/testing/oracle/testing_certify.h"
#include "harness/testing/testing_property.h"
#include "results/assessment/triage.h"

namespace assay::oracle {
namespace {

constexpr Nanos kSoakTime = seconds(50);

// A store, and the first test case of its certificate. No other one meets its flaw.
struct WayToRun {
  Design design;
  std::string members;
  bool soaks = false;

  Asked asked(std::vector<FinishedRun>& runs, const std::string& more = "") const {
    return {
        .cases = {fmt::format(R"({{"name": "first", "workload": "register"{}{}}})", members, more)},
        .replace_basic = true,
        .runs = &runs};
  }
  bool is_correct() const { return !design.flaw && design.copies.flaw == CopyBug::kNone; }
};

WayToRun plain_way(uint64_t seed, bool soaks) {
  WayToRun way{draw_design(seed), soaks ? R"(, "soak": "50s", "fill": 64)" : "", soaks};
  way.design.schedule = Schedule::kPaced;
  way.design.quirks.cpu_quota = false;  // it starves the first run, whose verdict is looked at
  if (way.design.flaw) way.design.flaw->first_run_only = true;
  return way;
}

WayToRun way_with_restore(uint64_t seed) {
  WayToRun way{draw_design_with_restores(seed),
               R"(, "fill": 200, "with_actions": true, "sequences": "none", "min_faults": 4)"};
  way.design.quirks.cpu_quota = false;
  const CopyBug bug = way.design.copies.flaw;
  way.soaks =
      bug == CopyBug::kDeletedKeysReturn || (bug != CopyBug::kLastActionForgets && seed % 8 == 1);
  if (way.soaks) way.members += R"(, "soak": "100s")";
  return way;
}

// A known failure is listed also if it did not show.
bool has_failure(const Certificate& certificate) {
  return std::ranges::any_of(certificate.assessment.failures,
                             [](const FailureGroup& group) { return !group.runs.empty(); });
}

std::string story_of(uint64_t seed, const WayToRun& way, const Certificate& certificate) {
  return fmt::format("seed {} ({}{}) is {}: {}", seed, to_string(way.design), way.members,
                     to_string(certificate.verdict()), certificate.assessment.actual.reason);
}

// Empty for the one that may be only a gap.
std::string fingerprint_of(const Design& design) {
  switch (design.copies.flaw) {
    case CopyBug::kBackupIsEmpty:
      return "restore/backup/empty";
    case CopyBug::kViewSkipsWorkload:
      return "view/view";
    case CopyBug::kRestoredViewStops:
      return "";
    case CopyBug::kImportSticks:
      return "unavailable";
    case CopyBug::kDeletedKeysReturn:
    case CopyBug::kLastActionForgets:
      return "*";
    default:
      return "restore/backup/*";
  }
}

bool names_its_flaw(const Design& design, const Certificate& certificate) {
  const std::string pattern = fingerprint_of(design);
  const auto& failures = certificate.assessment.failures;
  if (pattern.empty())
    return !failures.empty() ||
           std::ranges::any_of(certificate.assessment.actual.unchecked,
                               [](const std::string& line) {
                                 return line.find("did not come back") != std::string::npos;
                               });
  return std::ranges::any_of(failures, [&](const FailureGroup& group) {
    return matches_pattern(pattern, group.entry.fingerprint);
  });
}

// The certificate itself may lack faults, because only the last segment of a soak
// is evidence for a guarantee.
bool passes(const FinishedRun& run, const Certificate& certificate) {
  return run.verdict.word() == Word::kValid && !has_failure(certificate);
}

bool met_its_goals(const FinishedRun& soak) {
  const Verdict* verdict = soak.verdict.find("soak");
  return soak.duration >= kSoakTime && verdict != nullptr &&
         std::ranges::none_of(verdict->counts, [](const auto& kind) { return kind.second == 0; });
}

KnownFailure entry_for_every_flaw() {
  KnownFailure entry{.fingerprint = "crash: *", .reason = "ticket", .symptoms = {"crash: *"}};
  for (const AnomalyKind& kind : anomaly_kinds())
    entry.symptoms.emplace_back(kind.fingerprint.empty() ? kind.check : kind.fingerprint);
  return entry;
}

TEST(SegmentOracle, ASoakIsJudgedAsARunIs) {
  const auto [first, last] = seeds_to_run(40);
  Property correct{"a soak passes a correct store"},
      whole{"a soak that passes has had its time and its faults"},
      shown{"a flaw that showed in a soak is not valid"},
      lasts{"a soak goes on past a known failure, and keeps it"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    const WayToRun way = plain_way(seed, true);
    std::vector<FinishedRun> runs;
    Asked asked = way.asked(runs);
    if (seed % 2 == 0) asked.known.entries = {entry_for_every_flaw()};
    Truth truth;
    const auto certificate = certify_model(way.design, seed, truth, asked);
    ASSERT_TRUE(certificate.ok()) << seed << ": " << certificate.error().message;
    const std::string story = story_of(seed, way, *certificate);
    if (way.is_correct()) correct.expect(passes(runs[0], *certificate), story);
    if (runs[0].verdict.word() == Word::kValid) whole.expect(met_its_goals(runs[0]), story);
    if (truth.broken.empty()) continue;
    shown.expect(runs[0].verdict.word() != Word::kValid && certificate->verdict() != Status::kValid,
                 story);
    if (seed % 2 == 0 && runs[0].verdict.word() >= Word::kBlocked)
      lasts.expect(runs[0].duration >= kSoakTime && has_failure(*certificate), story);
  }
  for (const Property& property : {correct, whole, shown, lasts}) property.report(last - first);
}

TEST(SegmentOracle, RestoredClustersViewsAndOldKeysAreJudgedAsARunIs) {
  const auto [first, last] = seeds_to_run(40);
  Property correct{"restores pass a correct store"},
      flawed{"a flaw of a restored cluster or of old keys is found, and named"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    const WayToRun way = way_with_restore(seed);
    std::vector<FinishedRun> runs;
    Truth truth;
    const auto certificate = certify_model(way.design, seed, truth, way.asked(runs));
    ASSERT_TRUE(certificate.ok()) << seed << ": " << certificate.error().message;
    const std::string story = story_of(seed, way, *certificate);
    if (way.is_correct()) {
      correct.expect(passes(runs[0], *certificate), story);
    } else {
      flawed.expect(names_its_flaw(way.design, *certificate), story);
    }
  }
  for (const Property& property : {correct, flawed}) property.report(last - first);
}

const Design kPlainQuorum{
    .shape = Shape::kQuorum, .data = Data::kKeys, .durability = Durability::kSync, .status = true};

TEST(SegmentOracle, ARunEndsSoonAfterItsOutageIsProven) {
  for (const FlawScope scope : {FlawScope::kOneNode, FlawScope::kAll}) {
    WayToRun way{kPlainQuorum, R"(, "recovery_time": "30s", "fill": 64)"};
    way.design.flaw = Flaw{FlawEffect::kRefuse, scope, FlawTrigger::kAlways};
    std::vector<FinishedRun> runs;
    Truth truth;
    ASSERT_TRUE(certify_model(way.design, 1, truth, way.asked(runs)).ok());
    ASSERT_EQ(runs[0].verdict.word(), Word::kBlocked);
    // In virtual time: 31 s are allowed, and it is measured for 15 s more.
    EXPECT_LT(runs[0].duration - findings_of(runs[0].verdict)[0].time, seconds(35));
  }
}

TEST(SegmentOracle, ANodeThatFailsBeforeTheLastHealIsStillBlockedAfterIt) {
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    WayToRun way{kPlainQuorum, R"(, "recovery_time": "30s", "nemesis": "kill", "rate": 30)"};
    way.design.flaw = Flaw{FlawEffect::kRefuse, FlawScope::kOneNode, FlawTrigger::kRestart,
                           static_cast<int>(seed) - 1};
    std::vector<FinishedRun> runs;
    Truth truth;
    ASSERT_TRUE(certify_model(way.design, seed, truth, way.asked(runs)).ok());
    EXPECT_EQ(runs[0].verdict.word(), Word::kBlocked) << runs[0].verdict.reason;
  }
}

TEST(SegmentOracle, OneTimeoutExcusesNoRefusedValueOfTheClaimedSize) {
  WayToRun way{kPlainQuorum, R"(, "vary_values": true)"};
  way.design.value_bytes_max = 1000;
  way.design.refuses_largest_value = true;
  std::vector<FinishedRun> runs;
  Truth truth;
  ASSERT_TRUE(certify_model(way.design, 1, truth, way.asked(runs)).ok());
  EXPECT_EQ(runs[0].verdict.word(), Word::kBlocked);
  EXPECT_NE(runs[0].verdict.reason.find("claimed size"), std::string::npos)
      << runs[0].verdict.reason;
}

TEST(SegmentOracle, ListsThatLookAtEveryKeyDoNotMakeTheSweepQuadratic) {
  std::vector<FinishedRun> runs;
  for (const int keys : {4000, 40'000}) {
    WayToRun way{
        kPlainQuorum,
        fmt::format(R"(, "nodes": 1, "nemesis": "none", "time_limit": "2s", "fill": {})", keys)};
    way.design.shape = Shape::kOneNode;
    way.design.copies = {.lists = true, .list_time_per_key = microseconds(7)};
    Truth truth;
    ASSERT_TRUE(certify_model(way.design, 1, truth, way.asked(runs)).ok());
    EXPECT_EQ(runs.back().verdict.word(), Word::kValid) << runs.back().verdict.reason;
    EXPECT_TRUE(unchecked_in(runs.back().verdict).empty());
  }
  EXPECT_LT(runs[1].duration, runs[0].duration * 12);  // in virtual time
}

// Its proof needs at most the audit's time after it began to show.
bool is_proven_by(const Verdict& whole, Nanos time) {
  return std::ranges::any_of(findings_of(whole), [&](const RunFinding& finding) {
    // A backup's flaw has the time of the backup.
    return finding.time < time - seconds(20) && finding.check != "fill/restore";
  });
}

TEST(SegmentOracle, WhatIsCutShortNeitherPassesNorFails) {
  const auto [first, last] = seeds_to_run(45);
  Property blameless{"a cut blames no correct store"},
      uncounted{"a run that was cut short does not pass"}, stays{"a proven failure stays"},
      punctual{"a deadline ends the run"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    Rng rng = Rng(seed).stream("cut");
    const WayToRun way =
        rng.chance(1, 2) ? way_with_restore(seed) : plain_way(seed, rng.chance(1, 3));
    std::vector<FinishedRun> whole, runs;
    Truth uncut{.signal_at = seconds(86'400)}, truth;
    ASSERT_TRUE(certify_model(way.design, seed, uncut, way.asked(whole)).ok()) << seed;

    // Most stages lie near the end.
    const int64_t end_ms = to_ms(whole[0].duration);
    const Nanos cut = milliseconds(
        rng.between(rng.chance(1, 2) ? 1000 : std::max<int64_t>(1000, end_ms - 15'000), end_ms));
    const bool by_deadline = seed % 3 == 0;
    Asked asked =
        way.asked(runs, by_deadline ? fmt::format(R"(, "deadline": "{}ms")", to_ms(cut)) : "");
    if (!by_deadline) truth.signal_at = cut;
    if (seed % 3 == 1) asked.max_time = seconds(3600);
    const auto certificate = certify_model(way.design, seed, truth, asked);
    ASSERT_TRUE(certificate.ok()) << seed << ": " << certificate.error().message;
    const std::string story = story_of(seed, way, *certificate) + "; cut at " + format_point(cut);
    const FinishedRun& run = runs[0];

    if (way.is_correct())
      blameless.expect(!has_failure(*certificate) && run.verdict.word() < Word::kBlocked, story);
    if (run.was_interrupted) uncounted.expect(certificate->verdict() != Status::kValid, story);
    if (by_deadline && !way.soaks) punctual.expect(run.duration < cut + seconds(5), story);
    if (run.verdict.word() >= Word::kBlocked ||
        (!by_deadline && !way.soaks && is_proven_by(whole[0].verdict, cut)))
      stays.expect(has_failure(*certificate), story);
  }
  for (const Property& property : {blameless, uncounted, stays, punctual})
    property.report(last - first);
}

}  // namespace
}  // namespace assay::oracle
