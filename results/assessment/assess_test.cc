#include "results/assessment/assess.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/json_text.h"
#include "checkers/base/rng.h"
#include "results/assessment/gaps.h"
#include "results/stored/evidence_json.h"
#include "results/testing/testing_evidence.h"

namespace assay::assess_test {
namespace {

using namespace testing_evidence;
using enum Status;
using ::testing::HasSubstr;
using Runs = std::vector<RunEvidence>;

Obligations claiming(const std::string& claims, const std::string& token = "opaque") {
  return obligations_of(
      *parse_json(R"({"token": ")" + token + R"(", "claims": {)" + claims + "}}", ""));
}
const char* const kTokenless = R"("guarded-write": false)";

Conclusion conclude(const Runs& runs, const Obligations& obligations = obligations_of({}),
                    const UntestableFaults& untestable = {}) {
  return assess(obligations, runs, {}, untestable).actual;
}

RunEvidence without(RunEvidence run, FaultEffect fault, bool planned = false) {
  std::erase_if(run.faults, [&](const FaultTally& tally) { return tally.effect == fault; });
  if (!planned) run.purpose.faults.erase(fault);
  return run;
}

RunEvidence control(Guarantee guarantee, const Verdict& check) {
  RunEvidence run = failing(check, "control");
  run.control_for = guarantee;
  return run;
}

TEST(Guarantees, WhatACrashLeftUndecidedIsForOtherRunsToDecide) {
  RunEvidence crashed = failing(violation("node-exits", {"code 1", seconds(2), seconds(2)}));
  RunEvidence slow = passing("slow");
  crashed.checks["readable"] = slow.checks["readable"] = "no node answered";
  const auto durability = [](const Runs& runs) {
    return row_of(conclude(runs), Guarantee::kCommitBeforeAck).status;
  };
  EXPECT_EQ(durability({crashed, passing()}), kValid);
  EXPECT_EQ(durability({crashed}), kUnknown);
  EXPECT_EQ(durability({crashed, without(passing(), FaultEffect::kPowerLoss, true)}), kVacuous);
  EXPECT_EQ(durability({slow, passing()}), kUnknown);
}

TEST(Obligations, FollowFromTheClaimsAlone) {
  const auto not_claimed = [](const std::string& claims) {
    const Conclusion conclusion = conclude({passing()}, claiming(claims));
    EXPECT_EQ(conclusion.verdict, kValid) << claims << ": " << conclusion.reason;
    return ids_with(conclusion, kNotClaimed);
  };
  EXPECT_EQ(not_claimed(R"("compacts": false, "isolation": "serializable")"), "V6");
  EXPECT_EQ(not_claimed(kTokenless), "V2 V3 V4 V5 V6 watch isolation");
  EXPECT_EQ(not_claimed(R"("replicated": false)"), "H2 H3 H5 V6 watch isolation");
  EXPECT_EQ(not_claimed(R"("quorum-writes": false, "replica-reads": false)"),
            "H2 H5 V6 watch isolation");
  EXPECT_EQ(not_claimed(R"("read": "stale")"), "H4 V6 watch isolation");
  EXPECT_EQ(not_claimed(R"("read": "stale", "converges": true)"),
            "H1 H3 H4 V1 V2 V3 V4 V5 V6 watch isolation");
  EXPECT_EQ(not_claimed(R"("read": "stale", "converges": true, "quorum-writes": false)"),
            "H1 H3 H4 H5 V1 V2 V3 V4 V5 V6 watch isolation");
  EXPECT_EQ(
      not_claimed(R"("guarded-write": false, "ops": ["list-txn"], "isolation": "serializable")"),
      "H1 H2 H3 H4 H5 V1 V2 V3 V4 V5 V6 watch");
  EXPECT_EQ(not_claimed(R"("guarded-write": false, "ops": ["log-append"])"),
            "H2 V2 V3 V4 V5 V6 watch isolation");
  const std::string queue = R"("guarded-write": false, "ops": ["enqueue"], "queue": {"delivery": )";
  EXPECT_EQ(not_claimed(queue + R"("at-least-once"})"), "H1 H2 H4 V2 V3 V4 V5 V6 watch isolation");
  EXPECT_EQ(not_claimed(queue + R"("at-most-once"})"),
            "H1 H2 H3 H4 H5 V1 V2 V3 V4 V5 V6 watch isolation");
}

TEST(Obligations, RequireOnlyTheFaultsThatTheStoreClaimsToSurvive) {
  using enum FaultEffect;
  const auto faults = [](const std::string& claims,
                         Guarantee guarantee = Guarantee::kCommitBeforeAck) {
    return claiming(claims).find(guarantee)->faults;
  };
  EXPECT_THAT(faults(R"("replicated": false)"), testing::ElementsAre(kPause, kCrash, kPowerLoss));
  EXPECT_THAT(faults(R"("durable": "process")"), testing::ElementsAre(kPartition, kPause, kCrash));
  EXPECT_THAT(faults(R"("durable": "none")"), testing::ElementsAre(kPartition, kPause));
  EXPECT_THAT(
      faults(R"("ops": ["read", "list-txn"], "isolation": "serializable")", Guarantee::kIsolation),
      testing::ElementsAre(kPartition, kPause, kCrash, kPowerLoss));
}

TEST(Assess, TheKindOfAnomalyDecidesTheRows) {
  const auto violated = [](const Verdict& check, Status status = kInvalid) {
    const Conclusion conclusion = conclude({passing(), failing(check)});
    EXPECT_EQ(conclusion.verdict, status);
    return ids_with(conclusion, status);
  };
  EXPECT_EQ(violated(violation("durable")), "H3 H5 V1");
  EXPECT_EQ(violated(violation("durable", {"update"})), "V4 V5");
  EXPECT_EQ(violated(violation("version-order", {"cas"})), "V3 V4");
  EXPECT_EQ(violated(violation("version-order", {"read"})), "H4");
  EXPECT_EQ(violated(violation("node-exits", {"code 1"})), "crashes");
  EXPECT_EQ(violated(violation("availability", {}, Word::kBlocked), kBlocked), "availability");
  EXPECT_EQ(violated(violation("member-agreement/convergence", {}, Word::kBlocked), kBlocked),
            "H2");
  EXPECT_EQ(violated(violation("later-checker")), "");
  const GuaranteeResult row =
      row_of(conclude({passing(), failing(violation("durable"))}), Guarantee::kNoSplitBrain);
  EXPECT_EQ(row.test_case, "failing");
  EXPECT_EQ(row.reason, "witness of durable");
}

TEST(Assess, WithoutRevisionsAStaleReadMayBeALostWrite) {
  const Conclusion stale =
      conclude({passing(), failing(violation("linearizable", {"read"}))}, claiming(kTokenless));
  EXPECT_EQ(ids_with(stale, kInvalid), "H4");
  EXPECT_EQ(ids_with(stale, kUnknown), "H3 H5 V1");
  const Conclusion cas =
      conclude({failing(violation("linearizable", {"cas"}))}, claiming(kTokenless));
  EXPECT_EQ(ids_with(cas, kInvalid), "H1");
}

TEST(Assess, IsNeverBetterThanItsWorstTestCase) {
  for (const Status status : {kVacuous, kUnknown, kFailed})
    EXPECT_EQ(conclude({passing(), {.completion = status}}).verdict, status);
  EXPECT_EQ(conclude({passing(), {.completion = kNotRun}}).verdict, kVacuous);
  EXPECT_EQ(
      conclude({passing(), {.completion = kVacuous, .set_aside = SetAside::kRetried}}).verdict,
      kValid);
  RunEvidence earlier = failing(violation("durable"));
  earlier.set_aside = SetAside::kRetried;
  EXPECT_EQ(ids_with(conclude({earlier, passing()}), kInvalid), "H3 H5 V1");
}

TEST(Assess, TellsAFaultWithoutEffectFromOneThatWasLeftOut) {
  const Conclusion without_effect = conclude({without(passing(), FaultEffect::kPowerLoss, true)});
  EXPECT_EQ(ids_with(without_effect, kVacuous), "H3 H5 V1");
  const Conclusion left_out = conclude({without(passing(), FaultEffect::kPowerLoss)});
  EXPECT_EQ(ids_with(left_out, kNotTested), "H3 H5 V1");
  EXPECT_EQ(left_out.verdict, kVacuous);
}

TEST(Assess, OnlyAFaultThatIsNotPossibleCanBeAccepted) {
  const Runs runs = {without(passing(), FaultEffect::kPartition)};
  UntestableFaults untestable{.allowed = {"partition"}};
  EXPECT_EQ(conclude(runs, obligations_of({}), untestable).verdict, kVacuous)
      << "the profile left it out";
  untestable.reasons[FaultEffect::kPartition] = "no network";
  const Conclusion accepted = conclude(runs, obligations_of({}), untestable);
  EXPECT_EQ(accepted.verdict, kValid);
  EXPECT_EQ(row_of(accepted, Guarantee::kNoSplitBrain).status, kNotTested);
  EXPECT_THAT(accepted.reason, HasSubstr("could not be tested here: safety under partitions"));
  EXPECT_EQ(conclude({}, obligations_of({}), untestable).verdict, kVacuous) << "nothing ran";
  untestable.allowed.clear();
  const Conclusion refused = conclude(runs, obligations_of({}), untestable);
  EXPECT_EQ(refused.verdict, kVacuous);
  EXPECT_THAT(refused.reason, HasSubstr("--allow-untested partition"));
}

TEST(Assess, AGuaranteeThatEveryRunWasBlindToIsAGap) {
  RunEvidence blind = passing();
  blind.unchecked = {{FactKind::kSource, "no log"}};
  EXPECT_THAT(conclude({blind}).reason, HasSubstr("--allow-untested crashes,unchecked-source "));
  EXPECT_EQ(conclude({blind}).verdict, kVacuous);
  const UntestableFaults one{.allowed = {"unchecked-source"}};
  EXPECT_EQ(conclude({blind}, obligations_of({}), one).verdict, kVacuous);
  EXPECT_EQ(conclude({blind, passing()}, obligations_of({}), one).verdict, kValid);
}

TEST(Assess, EachKindOfUncheckedFactIsAGapWithItsOwnName) {
  for (int kind = 0; kind < static_cast<int>(FactKind::kSoak); ++kind) {
    Runs runs{passing(), passing()};
    runs[0].unchecked = {{static_cast<FactKind>(kind), "why"}};
    const std::string name = "unchecked-" + std::string(to_string(runs[0].unchecked[0].kind));
    UntestableFaults others{.allowed = all_unchecked_gaps()};
    others.allowed.erase(name);
    EXPECT_EQ(conclude(runs, obligations_of({}), others).verdict, kVacuous) << name;
    EXPECT_EQ(conclude(runs, obligations_of({}), {.allowed = {name}}).verdict, kValid) << name;
  }
}

TEST(Assess, AClaimThatNoTestCaseCoversIsNotTested) {
  RunEvidence run = passing();
  run.checks.erase("isolation");
  EXPECT_EQ(ids_with(conclude({run}), kVacuous), "isolation");
  run.purpose.checks.erase("isolation");
  EXPECT_EQ(ids_with(conclude({run}), kNotTested), "isolation");
  EXPECT_EQ(conclude({run}).verdict, kVacuous);
}

TEST(Assess, ANegativeControlMustViolateItsOwnGuarantee) {
  const Guarantee reads = Guarantee::kLinearizableReads;
  EXPECT_EQ(conclude({passing(), control(reads, violation("linearizable"))}).verdict, kValid);
  const Conclusion missed = conclude({passing(), control(reads, violation("durable"))});
  EXPECT_EQ(ids_with(missed, kVacuous), "H4");
  EXPECT_EQ(missed.reason, "negative controls were not detected: control");
  const Conclusion not_run = conclude({passing(), {.name = "control", .control_for = reads}});
  EXPECT_EQ(row_of(not_run, reads).reason, "the negative control control did not run");
  EXPECT_EQ(not_run.reason, "test cases were not run: control");
}

Runs token_pair(RunEvidence first = passing("a"), RunEvidence second = passing("b")) {
  first.token_kind = "revision";
  second.token_kind = "key-version";
  return {first, second, control(Guarantee::kUniqueVersions, violation("revisions/tokens"))};
}
Obligations two_kinds() { return obligations_of({}, {"revision", "key-version"}); }

TEST(Assess, TokenIndependenceNeedsWholePairsAndAControl) {
  const auto v6 = [](const Runs& runs) {
    return row_of(conclude(runs, two_kinds()), Guarantee::kTokenIndependence).status;
  };
  EXPECT_EQ(v6(token_pair()), kValid);
  EXPECT_EQ(row_of(conclude(token_pair(), two_kinds()), Guarantee::kNoLostUpdates).runs, 1);
  EXPECT_EQ(v6(token_pair(passing(), failing(violation("update-chain")))), kInvalid);
  EXPECT_EQ(v6(token_pair(failing(violation("update-chain")), failing(violation("update-chain")))),
            kInvalid);
  EXPECT_EQ(v6(token_pair(passing(), {})), kVacuous);
  EXPECT_EQ(v6(token_pair(passing(), without(passing(), FaultEffect::kCrash, true))), kVacuous);
  for (const int missing : {0, 1, 2}) {
    Runs runs = token_pair();
    runs.erase(runs.begin() + missing);
    EXPECT_GE(v6(runs), kNotTested) << missing;
  }
}

TEST(KnownFailures, ExcuseFindingsAndNotRuns) {
  const KnownFailures known{.entries = {{"stale-read", "ticket"}, {"crash: code 1", "ticket"}}};
  const auto apart_from_known = [&](const RunEvidence& run) {
    const Assessment assessment = assess(obligations_of({}), Runs{passing(), run}, known);
    EXPECT_EQ(assessment.actual.verdict, kInvalid);
    return assessment.apart_from_known.verdict;
  };
  RunEvidence run = failing(violation("minority-silence/reads"));
  for (const Status completion : {kVacuous, kUnknown}) {
    run.completion = completion;
    EXPECT_EQ(apart_from_known(run), completion) << "a run goes on after a wrong answer";
    RunEvidence crashed = failing(violation("node-exits", {"code 1"}));
    crashed.completion = completion;
    EXPECT_EQ(apart_from_known(crashed), kValid) << "another run gives the evidence";
    EXPECT_EQ(assess(obligations_of({}), Runs{crashed}, known).apart_from_known.verdict, kVacuous);
  }
  run.completion = kValid;
  run.unchecked = {{FactKind::kSource, "a log was not read"}};
  EXPECT_EQ(apart_from_known(run), kVacuous);
  run.unchecked.clear();
  for (const Status completion : {kValid, kFailed}) {
    run.completion = completion;
    EXPECT_EQ(apart_from_known(run), completion);
  }
  run.findings =
      findings_of(run_with({violation("minority-silence/reads"), violation("update-chain")}));
  EXPECT_EQ(apart_from_known(run), kInvalid);
}

TEST(KnownFailures, TheWideEntriesOfEarlierReleasesOpenAndExcuseOnlyWhatTheyName) {
  const auto known = parse_known_failures(R"([{"fingerprint": "isolation", "reason": "ticket"},
      {"symptoms": ["isolation/G0"], "secondary": ["*"], "reason": "ticket"}])",
                                          "f", 0);
  ASSERT_TRUE(known.ok());
  const auto verdict_with = [&](const std::vector<Verdict>& checks) {
    RunEvidence run = passing();
    run.findings = findings_of(run_with(checks));
    return assess(obligations_of({}), Runs{run}, *known).apart_from_known.verdict;
  };
  EXPECT_EQ(verdict_with({violation("isolation/G0")}), kValid);
  EXPECT_EQ(verdict_with({violation("isolation/G1a")}), kInvalid);
  EXPECT_EQ(verdict_with({violation("isolation/G0"), violation("durable")}), kInvalid);
}

TEST(Assess, AFailureAfterAPowerLossBeyondTheClaimsIsAWarning) {
  const auto crashing_at = [](Nanos time) {
    RunEvidence run = failing(violation("node-exits", {"code 1", time, time}), "posix");
    run.purpose.beyond_claims = true;
    return run;
  };
  const Assessment warned = assess(obligations_of({}), Runs{passing(), crashing_at(seconds(2))});
  EXPECT_EQ(warned.actual.verdict, kValid);
  EXPECT_THAT(warned.actual.reason, HasSubstr("1 portability warning"));
  EXPECT_EQ(warned.excuses.at(0).fingerprint, "crash: code 1");
  EXPECT_EQ(conclude({crashing_at(seconds(2))}).verdict, kVacuous) << "it is no evidence";
  EXPECT_EQ(conclude({passing(), crashing_at(milliseconds(500))}).verdict, kInvalid)
      << "before the first power loss";
}

TEST(Assess, TheVerdictNamesAnOutageThatARetryReplaced) {
  RunEvidence first{.completion = kUnknown, .name = "restarts", .set_aside = SetAside::kRetried};
  EXPECT_THAT(conclude({first, passing()}).reason, testing::EndsWith("; 1 retry"));
  first.excuses = {{ExcuseCause::kHost, "no operation succeeded", "host stalled"}};
  EXPECT_THAT(conclude({first, passing()}).reason,
              testing::EndsWith("; 1 outage set aside, in restarts (host)"));
}

TEST(Assess, ARequiredFaultMustHitTheLeaderOrEachNode) {
  const auto sparing = [](std::vector<std::string> nodes) {
    RunEvidence run = passing();
    run.faults.back().spared = std::move(nodes);
    return run;
  };
  EXPECT_EQ(ids_with(conclude({sparing({"n1", "n2"}), sparing({"n2"})}), kVacuous), "H3 H5 V1");
  EXPECT_EQ(conclude({sparing({"n1", "n2"}), sparing({"n3"})}).verdict, kValid);
}

TEST(Assess, UndecidedFinalReadsLeaveDurabilityUndecided) {
  RunEvidence run = passing();
  run.checks["readable"] = "no node returned k1";
  EXPECT_EQ(ids_with(conclude({run}), kUnknown), "V1");
}

class RandomSuite {
 public:
  explicit RandomSuite(uint64_t seed) : rng_(seed) {
    const char* const claims[] = {kTokenless, R"("replicated": false)", R"("read": "sequential")",
                                  R"("durable": "none")"};
    obligations_ = one_in(2) ? two_kinds() : claiming(claims[rng_.below(4)]);
    for (const FaultEffect fault : kRequiredFaults) {
      if (one_in(3)) untestable_.reasons[fault] = "no";
      if (one_in(2)) untestable_.allowed.emplace(required_fault_name(fault));
    }
    if (one_in(2)) known_.entries = {{"stale-read", "r"}, {"isolation/G1a", "r"}, {"crash", "r"}};
    runs_ = token_pair();
    while (!one_in(3)) runs_.push_back(passing());
    for (RunEvidence& run : runs_) {
      if (obligations_.token_kinds.empty()) run.token_kind.clear();
      if (one_in(12)) run.set_aside = SetAside::kRetried;
      run.purpose.beyond_claims = one_in(8);
      if (one_in(6)) run = without(run, kRequiredFaults[rng_.below(4)]);
    }
  }

  // Adds a finding to a run of the target, or takes some evidence from any run.
  void worsen() {
    const char* const checks[] = {
        "durable",       "update-chain", "linearizable",     "minority-silence/reads",
        "isolation/G1a", "node-exits",   "revisions/tokens", "watch/reliable",
        "availability",  "sequential"};
    RunEvidence& run = runs_[rng_.below(runs_.size())];
    const uint64_t change = rng_.below(8);
    if (change == 0 && !run.control_for) {
      const Nanos time = milliseconds(static_cast<int64_t>(rng_.below(2000)));
      const Verdict check = violation(checks[rng_.below(10)], {"", time, time},
                                      one_in(4) ? Word::kBlocked : Word::kInvalid);
      run.findings.push_back(findings_of(run_with({check})).front());
    } else if (change == 0) {
      run.findings.clear();
    } else if (change == 1) {
      run.completion = std::max(run.completion, one_in(2) ? kNotRun : kVacuous);
      run.checks.clear();
    } else if (change == 2 && run.findings.empty()) {
      run.faults[rng_.below(run.faults.size())].took_effect = 0;
    } else if (!run.checks.empty()) {
      run.checks.erase(
          std::next(run.checks.begin(), static_cast<int>(rng_.below(run.checks.size()))));
    }
  }

  // Every status, with an accepted omission as slightly better than one that is not.
  std::vector<int> ranks() const {
    const Assessment assessment = assess(obligations_, runs_, known_, untestable_);
    std::vector<int> all;
    for (const Conclusion* conclusion : {&assessment.actual, &assessment.apart_from_known}) {
      all.push_back(static_cast<int>(conclusion->verdict));
      for (const GuaranteeResult& row : conclusion->guarantees)
        all.push_back(2 * static_cast<int>(row.status) - row.accepted);
    }
    return all;
  }

  ptrdiff_t skipped_runs() const {
    return std::ranges::count_if(runs_, [&](const RunEvidence& run) {
      return counted_in_suite(run, known_).completion != run.completion;
    });
  }

 private:
  bool one_in(uint64_t n) { return rng_.below(n) == 0; }

  Rng rng_;
  Obligations obligations_;
  UntestableFaults untestable_;
  KnownFailures known_;
  Runs runs_;
};

TEST(Assess, AddingAFindingOrRemovingEvidenceNeverImprovesAStatus) {
  int valid_at_first = 0, worsened = 0;
  for (uint64_t seed = 0; seed < 300; ++seed) {
    RandomSuite suite(seed);
    std::vector<int> before = suite.ranks();
    valid_at_first += before.front() == static_cast<int>(kValid);
    for (int step = 0; step < 20; ++step) {
      const ptrdiff_t skipped = suite.skipped_runs();
      suite.worsen();
      // The second half is apart from the known failures.
      if (suite.skipped_runs() > skipped)
        std::fill(before.begin() + std::ssize(before) / 2, before.end(), 0);
      const std::vector<int> after = suite.ranks();
      ASSERT_THAT(after, testing::Pointwise(testing::Ge(), before))
          << "seed " << seed << ", step " << step;
      worsened += after != before;
      before = after;
    }
  }
  EXPECT_GT(valid_at_first, 100);
  EXPECT_GT(worsened, 600);
}

TEST(EvidenceJson, ReadsBackWhatItWrites) {
  RunEvidence run = failing(violation("linearizable", {"read", seconds(1), seconds(2)}));
  run.purpose.beyond_claims = true;
  run.checks["watch"] = "out of time";
  const Value written = PlainForm().write(run);
  EXPECT_EQ(PlainForm().write(read_json_as<RunEvidence>(written)), written);
  EXPECT_EQ(read_json_as<RunEvidence>(written).findings.at(0).suspects, run.findings[0].suspects);
  const Value obligations = PlainForm().write(two_kinds());
  EXPECT_EQ(PlainForm().write(read_json_as<Obligations>(obligations)), obligations);
  EXPECT_EQ(conclude(token_pair(), read_json_as<Obligations>(obligations)).verdict, kValid);
}

}  // namespace
}  // namespace assay::assess_test
