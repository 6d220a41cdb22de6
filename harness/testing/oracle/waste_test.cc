// A run spends no time on what cannot change its verdict. All times here are virtual.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/history/action_calls.h"
#include "checkers/history/fill_records.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/fact_table.h"
#include "harness/plan/spec.h"
#include "harness/run/live_run.h"
#include "harness/testing/oracle/model_target.h"
#include "harness/testing/testing_property.h"
#include "results/assessment/evidence.h"
#include "results/testing/temp_folder.h"

namespace assay::oracle {
namespace {
namespace waste {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;

constexpr const char* kFast = R"(, "fail_fast": true)";

// The verdict is that of the stored history alone.
struct OneRun : Checked {
  Recorded recorded;

  int64_t audit_calls() const {
    return std::ranges::count(action_calls(history), true, &ActionCall::in_audit);
  }
  int64_t restores() const {
    return std::ranges::count(copy_checks(history), CopyKind::kRestore, &CopyCheck::kind);
  }
  int64_t requests_in(std::string_view phase) const {
    int64_t count = 0;
    for (size_t id = 0; id < history.size(); ++id) count += phase_of(history[id]) == phase;
    return count;
  }
  std::vector<std::string> names() const { return fingerprints(verdict); }
};

OneRun run_model(const Design& design, const std::string& members,
                 std::vector<KnownFailure> known = {}, uint64_t seed = 1) {
  Truth truth;
  use_model(design, truth);
  TestSpec spec;
  const auto parsed = parse_spec(
      fmt::format(R"({{"target": "model", "backend": "sim", "nodes": {}, "rate": 80, "seed": {},
                      "workload": "register", {}}})",
                  design.nodes(), seed, members),
      "test", spec);
  ASSAY_CHECK(parsed.ok(), "%s", parsed.error().message.c_str());
  auto plan = make_plan(spec);
  ASSAY_CHECK(plan.ok(), "%s", plan.error().message.c_str());
  const TempFolder scratch;
  const auto folder = RunFolder::create(scratch.path(), {}, 0);
  Console console({.verbosity = -1});
  const Recorded recorded = LiveRun(*plan, *folder, console, {{std::move(known)}}).record();
  EXPECT_FALSE(recorded.failure) << recorded.failure->message;
  return {std::move(*check_file(folder->history_path(), {}, {.jobs = 1})), recorded};
}

Design quorum(std::optional<Flaw> flaw = {}) {
  return {.shape = Shape::kQuorum,
          .data = Data::kKeys,
          .durability = Durability::kSync,
          .status = true,
          .flaw = flaw};
}

Design with_backups(Design design) {
  design.copies.backup_time = milliseconds(200);
  return design;
}

const Flaw kOneExits{FlawEffect::kExit, FlawScope::kOneNode, FlawTrigger::kAlways};
const std::string kLongPauses = R"("nemesis": "pause", "time_limit": "30s")";

// --- With --fail-fast

TEST(FailFastOracle, OnlyTheFinalReadsFollowAProof) {
  Design design = with_backups(quorum(kOneExits));
  design.status = false;  // so the store forgets with the first node, whoever leads
  design.item_flaw = ItemFlaw::kLastShardForgets;
  const std::string members = R"("nemesis": "backup,pause", "fill": 200, "time_limit": "20s")";
  const OneRun whole = run_model(design, members), fast = run_model(design, members + kFast);
  ASSERT_TRUE(fast.recorded.proof);
  EXPECT_THAT(whole.names(), Contains("lost-write"));
  EXPECT_THAT(fast.names(), Contains("lost-write"));
  EXPECT_GT(whole.requests_in("recovery"), 0);
  EXPECT_EQ(fast.audit_calls() + fast.restores() + fast.requests_in("recovery"), 0);
  EXPECT_GT(fast.requests_in("final"), 0);
  EXPECT_FALSE(copy_checks(fast.history).empty());
  for (const FaultInterval& fault : fault_intervals(fast.history)) {
    EXPECT_LE(fault.asked, fast.recorded.proof->time);
    EXPECT_TRUE(fault.healed);
  }
}

TEST(FailFastOracle, NoAuditFollowsAViolationThatNoMonitorSaw) {
  const Design design =
      with_backups(quorum(Flaw{FlawEffect::kLose, FlawScope::kAll, FlawTrigger::kAlways}));
  const OneRun run = run_model(
      design, std::string(R"("nemesis": "backup", "time_limit": "5s", "fill": 0)") + kFast);
  EXPECT_THAT(run.names(), Contains("lost-write"));
  EXPECT_FALSE(action_calls(run.history).empty());
  EXPECT_EQ(run.audit_calls(), 0);
}

TEST(FailFastOracle, ARunGoesOnPastWhatMayBeKnown) {
  const auto ends_early = [](const KnownFailure& entry) {
    const OneRun run = run_model(quorum(kOneExits), kLongPauses + kFast, {entry});
    EXPECT_THAT(run.names(), Contains(StartsWith("crash")));
    return run.recorded.proof.has_value();
  };
  EXPECT_FALSE(ends_early({.fingerprint = "crash: code 2"}));
  EXPECT_FALSE(ends_early({.symptoms = {"lost-write"}, .secondary = {"crash: *"}}));
  EXPECT_TRUE(ends_early({.fingerprint = "crash: code 3"}));
  EXPECT_TRUE(ends_early({.fingerprint = "crash: code 2", .expired = true}));
}

TEST(FailFastOracle, ANewViolationEndsTheRunAfterAKnownOne) {
  Design design = quorum(kOneExits);
  design.flaw->is_brief = true;
  design.sequel = Flaw{FlawEffect::kCorrupt, FlawScope::kAll, FlawTrigger::kAlways};
  const OneRun run = run_model(design, kLongPauses + kFast, {{.fingerprint = "crash: code 2"}});
  ASSERT_TRUE(run.recorded.proof);
  EXPECT_NE(run.recorded.proof->checker, "node-exits");
  EXPECT_LT(run.recorded.duration, seconds(30));
}

TEST(FailFastOracle, AnOutageEndsTheLoadUnlessItIsKnown) {
  const Design design = quorum(Flaw{FlawEffect::kRefuse, FlawScope::kAll, FlawTrigger::kAlways});
  const OneRun fresh = run_model(design, kLongPauses + kFast),
               known = run_model(design, kLongPauses + kFast, {{.fingerprint = "unavailable"}});
  EXPECT_EQ(fresh.verdict.word(), Word::kBlocked);
  EXPECT_LT(fresh.recorded.duration, seconds(30));
  EXPECT_GT(known.recorded.duration, seconds(30));
}

TEST(FailFastOracle, EndingEarlyNeitherInventsNorLosesAFailure) {
  const auto [first, last] = seeds_to_run(10);
  Property same{"a run without a failure is the same"}, fails{"a failure stays one"},
      confirmed{"the final check confirms a proof"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    Design design = seed % 4 == 0 ? draw_design_with_clients(seed) : draw_design(seed);
    if (seed % 5 == 1) design.flaw = kOneExits;
    if (design.data == Data::kLog || design.data == Data::kQueue) continue;
    const std::string members = R"("nemesis": "pause,kill", "time_limit": "20s")";
    const OneRun whole = run_model(design, members, {}, seed),
                 fast = run_model(design, members + kFast, {}, seed);
    const std::string story = fmt::format("seed {} ({}): {}, but {}", seed, to_string(design),
                                          whole.verdict.reason, fast.verdict.reason);
    if (whole.verdict.word() < Word::kBlocked) {
      same.expect(fast.verdict.word() == whole.verdict.word() &&
                      fast.history.size() == whole.history.size(),
                  story);
    } else {
      fails.expect(fast.verdict.word() >= Word::kBlocked, story);
    }
    if (fast.recorded.proof) confirmed.expect(fast.verdict.safety == Safety::kInvalid, story);
  }
  for (const Property& property : {same, fails, confirmed}) property.report(last - first);
}

// --- A node that cannot start

// How long the run takes must not depend on how long it would wait.
void expect_no_wait(const Design& design, const std::string& members, const char* setting) {
  const auto with = [&](const char* time) {
    return run_model(design, members + fmt::format(fmt::runtime(setting), time));
  };
  const OneRun brief = with("30s"), patient = with("120s");
  EXPECT_THAT(patient.names(), ElementsAre(StartsWith("crash")));
  EXPECT_EQ(brief.recorded.duration, patient.recorded.duration);
}

constexpr const char* kJoinTime = R"(, "set": {{"membership.timeout": "{}"}})";

TEST(CrashedNodeOracle, AJoinIsGivenUpOnceTheNewNodePanicsAtEachStart) {
  Design design = quorum();
  design.changes_members = design.joiners_panic = true;
  expect_no_wait(design, R"("nemesis": "membership", "time_limit": "5s")", kJoinTime);
}

TEST(CrashedNodeOracle, AChangeOfMembersDoesNotWaitForACrashedVoter) {
  Design design = quorum(Flaw{FlawEffect::kExit, FlawScope::kAll, FlawTrigger::kAlways});
  design.changes_members = true;
  expect_no_wait(design, R"("nemesis": "membership", "time_limit": "5s")", kJoinTime);
}

TEST(CrashedNodeOracle, NeitherTheFinalReadsNorTheFillWaitForCrashedNodes) {
  for (const FlawScope scope : {FlawScope::kOneNode, FlawScope::kOneKind})
    for (const char* faults : {R"("none")", R"("kill")"})
      expect_no_wait(quorum(Flaw{FlawEffect::kExit, scope, FlawTrigger::kAlways}),
                     fmt::format(R"("nemesis": {}, "fill": 200, "time_limit": "5s")", faults),
                     R"(, "recovery_time": "{}")");
}

// --- What another run has covered

const std::string kBackups = R"("nemesis": "backup", "fill": 200, "time_limit": "5s")";
constexpr const char* kBothCovered =
    R"(, "covered": ["action backup", "claim actions.backup.restore"])";

TEST(CoveredOracle, ACoveredActionIsNeitherAuditedNorRestored) {
  const OneRun first = run_model(with_backups(quorum()), kBackups),
               later = run_model(with_backups(quorum()), kBackups + kBothCovered);
  EXPECT_GT(first.audit_calls(), 0);
  EXPECT_TRUE(evidence_of(first.verdict).exercised.contains(item::restore("backup")));
  EXPECT_EQ(later.audit_calls() + later.restores(), 0);
  EXPECT_EQ(later.verdict.word(), Word::kValid) << later.verdict.reason;
  EXPECT_THAT(unchecked_in(later.verdict), IsEmpty());
  EXPECT_FALSE(evidence_of(later.verdict).exercised.contains(item::restore("backup")));
}

TEST(CoveredOracle, ARestoreIsCoveredApartFromItsAction) {
  EXPECT_GT(
      run_model(with_backups(quorum()), kBackups + R"(, "covered": ["action backup"])").restores(),
      0);
}

TEST(CoveredOracle, OnlyAFaultThatMeetsTheActionBringsItsAuditBack) {
  const auto run = [](const char* timing) {
    return run_model(with_backups(quorum()),
                     fmt::format(R"("nemesis": "backup,pause", "fill": 200, "time_limit": "10s",
                                    {}{})",
                                 timing, kBothCovered));
  };
  const OneRun apart = run(R"("sequences": "none")"), met = run(R"("episodes": "backup+pause")");
  EXPECT_EQ(apart.audit_calls() + apart.restores(), 0);
  EXPECT_GT(met.audit_calls(), 0);
  EXPECT_GT(met.restores(), 0);
}

}  // namespace waste
}  // namespace
}  // namespace assay::oracle
