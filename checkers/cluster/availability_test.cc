#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/cluster/incidents.h"
#include "checkers/history/history_io.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/run_script.h"
#include "checkers/testing/test_history.h"
#include "checkers/testing/testing_paths.h"

namespace assay::availability_test {
namespace {

using run_script::Script;
using testing::HasSubstr;
using enum Word;
using Names = std::vector<std::string>;

const Names kAll = {"n1", "n2", "n3"};
const std::string kPrimary = R"(,"claims":{"failover":false})";

std::string hits(const char* node) {
  return fmt::format(R"({{"victims":["{}"],"installed":true,"bit":true}})", node);
}

Verdict checked(const Script& script, const std::string& members = "",
                const Checker& checker = availability_checker()) {
  return checker.check(
      history_of(script.text(), R"({"rules":8,"nodes":["n1","n2","n3"])" + members + "}"), {});
}

// Each node is asked for each kind twice a second for 30 s. Some fail between the given seconds.
Script failing(int64_t from, int64_t to, const Names& nodes = kAll,
               const Names& kinds = {"read", "write", "cas"}, const char* error = "unavailable") {
  Script script;
  for (int64_t at = 100; at < 30'000; at += 500) {
    for (const std::string& node : kAll) {
      for (const char* kind : {"read", "write", "cas"}) {
        const bool fails = at >= from * 1000 && at < to * 1000 &&
                           std::ranges::count(nodes, node) > 0 &&
                           std::ranges::count(kinds, kind) > 0;
        script.op(at, at + 1, kind, node, fails ? "fail" : "ok",
                  fails ? fmt::format("error={}", error) : "");
      }
    }
  }
  return script;
}

Script led_by(const char* node, Script script) {
  return script.observe(50, "status", fmt::format(R"({{"node":"{}","role":"leader"}})", node));
}

// n2 is far behind from the start, and advances until the given second.
Script catching_up(int64_t until, Script script) {
  for (int64_t at = 0; at < 30'000; at += 200)
    script.observe(at, "status", R"({"node":"n1","role":"leader","applied":99999})")
        .observe(at, "status",
                 fmt::format(R"({{"node":"n2","applied":{}}})", std::min(at, until * 1000)));
  return script;
}

TEST(Outages, BlockOnlyPastTheAllowedTime) {
  EXPECT_EQ(checked(failing(5, 9)).word(), kValid);
  EXPECT_EQ(checked(failing(5, 9), R"(,"thresholds":{"gap_ms_max":2000})").word(), kBlocked);
  EXPECT_THAT(checked(failing(5, 13)).reason, HasSubstr("the outage lasted 8 s (allowed: 5 s)"));
  EXPECT_THAT(checked(failing(22, 99)).reason, HasSubstr("still unavailable after 7.5 s"));
}

TEST(Outages, OfOneKindBlockIfEveryNodeWasAsked) {
  EXPECT_THAT(checked(failing(5, 13, kAll, {"cas"})).reason,
              HasSubstr("no cas succeeded from 5.1 s"));
  EXPECT_EQ(checked(failing(5, 13, kAll, {"write", "cas"}, "not-leader")).word(), kBlocked);
  EXPECT_EQ(checked(failing(5, 13, kAll, {"cas"}, "mismatch")).word(), kValid);
}

TEST(Outages, OfWritesAreNotEndedByDeletes) {
  Script script = failing(5, 13, kAll, {"write", "cas"});
  for (int64_t at = 5200; at < 13'000; at += 500) script.op(at, at + 1, "delete", "n1");
  EXPECT_EQ(checked(script).word(), kBlocked);
}

TEST(Outages, CountOnlyForThoseWhoAskAMajority) {
  const auto word = [](const char* node, const char* fault, const std::string& effect) {
    Script script;
    script.load(100, 100, 50, kAll)
        .fault(fault, 5200, 15'000, effect)
        .op(6000, 14'000, "read", node, "info")
        .load(15'100, 100, 20, kAll);
    return checked(script).word();
  };
  const std::string cut = R"({"victims":["n3"],"cut":[["n1","n3"],["n3","n1"],["n2","n3"],)"
                          R"(["n3","n2"]],"installed":true,"bit":true})";
  EXPECT_EQ(word("n1", "partition", cut), kBlocked);
  EXPECT_EQ(word("n3", "partition", cut), kValid);
  EXPECT_EQ(word("n1", "kill", R"({"victims":["n1","n2","n3"],"installed":true,"bit":true})"),
            kValid);
}

TEST(Outages, IncludeARunWithoutAnyProgress) {
  EXPECT_EQ(checked(failing(0, 99)).word(), kBlocked);
}

TEST(Outages, DoNotIncludeTheIdleTimeOfARecordedRun) {
  const auto history = read_history(source_dir() + "/checkers/testdata/false-blocked.jsonl.gz");
  ASSERT_TRUE(history.ok()) << history.error().message;
  const Verdict verdict = availability_checker().check(*history, {});
  EXPECT_EQ(verdict.progress, Progress::kOk) << verdict.reason;
}

TEST(Outages, DoNotIncludeRedirectsToALeaderThatWasNotAsked) {
  const auto word = [](const char* error) {
    Script script;
    for (int64_t at = 100; at < 9000; at += 500)
      script.op(at, at + 1, "read", "n2", "fail", error)
          .op(at, at + 1, "read", "n3", "fail", error);
    return checked(script.load(9000, 100, 10, {"n1"})).word();
  };
  EXPECT_EQ(word("error=not-leader"), kValid);
  EXPECT_EQ(word("error=unavailable"), kBlocked);
}

TEST(Outages, DoNotIncludeTimeWithoutRequests) {
  Script script;
  script.load(100, 100, 10, kAll).op(2000, 2001, "read", "n1", "info").load(20'000, 100, 10, kAll);
  EXPECT_EQ(checked(script).progress, Progress::kOk);
}

TEST(Outages, RunOnAcrossFaultsThatCannotHitTheLeader) {
  Script script = failing(5, 13);
  for (int64_t at = 1000; at < 20'000; at += 3000) script.fault("kill", at, at + 2000, hits("n3"));
  EXPECT_EQ(checked(led_by("n1", script)).word(), kBlocked);
  EXPECT_EQ(checked(script, kPrimary).word(), kBlocked);
  EXPECT_EQ(checked(led_by("n3", script)).word(), kValid);
  const Verdict unknown_leader = checked(script);
  EXPECT_EQ(unknown_leader.word(), kValid);
  EXPECT_THAT(unknown_leader.facts,
              testing::Contains(testing::Pair("not claimed", HasSubstr("from 5.1 s to 13.1 s"))));
}

TEST(Outages, BeginAgainWhenNoMajorityStayedHealthy) {
  Script script = led_by("n1", failing(5, 13));
  script.fault("kill", 4000, 9000, hits("n3")).fault("kill", 9100, 14'000, hits("n2"));
  EXPECT_EQ(checked(script).word(), kValid);
}

TEST(Outages, BesideADisturbingNodeBlockOnlyUnderAHealthyLeader) {
  const Script starved = failing(5, 13).fault("starve", 4000, 14'000, hits("n3"));
  EXPECT_EQ(checked(led_by("n1", starved)).word(), kBlocked);
  EXPECT_EQ(checked(led_by("n3", starved)).word(), kValid);
  const Script bridged =
      failing(5, 13).fault("partition", 4000, 14'000,
                           R"({"cut":[["n1","n3"],["n3","n1"]],"installed":true,"bit":true})");
  EXPECT_EQ(checked(led_by("n2", bridged)).word(), kBlocked);
  EXPECT_EQ(checked(led_by("n3", bridged)).word(), kBlocked);
  EXPECT_EQ(checked(bridged).word(), kValid);
}

TEST(Outages, FollowTheClaims) {
  const auto read_only = [](const char* fault) {
    return led_by("n1", failing(5, 13, kAll, {"write", "cas"}))
        .fault(fault, 4000, 14'000, hits("n3"));
  };
  EXPECT_EQ(checked(read_only("kill")).word(), kBlocked);
  EXPECT_EQ(checked(read_only("disk-full")).word(), kValid);
  EXPECT_THAT(checked(read_only("kill"), kPrimary).reason, HasSubstr("(8 s for writes)"));
  EXPECT_EQ(checked(read_only("kill"), R"(,"claims":{"guaranteed-failover":false})").word(),
            kValid);
}

TEST(Outages, IncludeStartUpIfARecoveryTimeIsStated) {
  const Script script =
      failing(5, 14).fault("kill", 5000, 6000, hits("n1"), R"({"healed":true})", 8000);
  EXPECT_EQ(checked(script, kPrimary).word(), kValid);
  EXPECT_THAT(checked(script, kPrimary + R"(,"timing":{"recovery_time":4000000000})").reason,
              HasSubstr("a majority had been restarted"));
}

TEST(Outages, DoNotIncludeTimeInWhichANeededNodeCatchesUp) {
  const Script script = failing(5, 13).fault("kill", 4000, 14'000, hits("n3"));
  EXPECT_EQ(checked(catching_up(13, script)).word(), kValid);
  EXPECT_EQ(checked(catching_up(6, script)).word(), kBlocked);
  EXPECT_EQ(checked(catching_up(13, failing(5, 13))).word(), kBlocked);
}

TEST(Excuses, NeedACauseThatCanExplainTheWholeOutage) {
  const auto paused_at = [](int64_t at) {
    return checked(failing(5, 13).observe(at, "host", R"({"stall":1500000000})"));
  };
  EXPECT_EQ(paused_at(9000).word(), kUnknown);
  EXPECT_EQ(paused_at(9000).excuses.at(0).evidence, "host stalled 1.5 s at 7.5 s");
  EXPECT_EQ(paused_at(6000).word(), kBlocked);
  EXPECT_EQ(paused_at(13'000).word(), kBlocked);
}

TEST(Excuses, AreNamedButChangeNothingWhereProgressWasSeen) {
  const Verdict verdict = checked(failing(0, 0).observe(10'000, "host", R"({"stall":2300000000})"));
  EXPECT_EQ(verdict.progress, Progress::kOk);
  EXPECT_THAT(verdict.reason, HasSubstr("host stalled 2.3 s at 7.7 s"));
}

TEST(Excuses, IncludeTheSimulatedDiskOnlyWhileItIsBusy) {
  const auto busy_until = [](int64_t end) {
    Script script = failing(5, 13);
    for (int64_t at = 1000; at < 20'000; at += 1000)
      script.observe(
          at, "usage",
          fmt::format(R"({{"node":"n2","simulated_disk":{}}})", std::min(at, end) * 600'000));
    return checked(script).word();
  };
  EXPECT_EQ(busy_until(13'000), kUnknown);
  EXPECT_EQ(busy_until(6000), kBlocked);
}

TEST(Excuses, DoNotIncludeTheLoadOfTheRunsOwnNodes) {
  const auto with_own = [](int load) {
    return checked(failing(5, 13).observe(
        9000, "host", fmt::format(R"({{"load_percent":2000,"nodes_load_percent":{}}})", load)));
  };
  EXPECT_EQ(with_own(200).word(), kUnknown);
  EXPECT_EQ(with_own(1900).word(), kBlocked);
}

TEST(Excuses, AClientExplainsTimeoutsOnlyWhileItRestarts) {
  const auto word = [](int64_t exits_until, const char* error) {
    Script script = failing(5, 20, kAll, {"read", "write", "cas"}, error);
    for (int64_t at = 5000; at < exits_until * 1000; at += 1000)
      for (const std::string& node : kAll)
        script.op(at, at + 1, "cas", node, "fail", "error=client-ended");
    return checked(script).word();
  };
  EXPECT_EQ(word(20, "timeout"), kUnknown);
  EXPECT_EQ(word(7, "timeout"), kBlocked);
  EXPECT_EQ(word(20, "unavailable"), kBlocked) << "the store itself said so";
}

TEST(Excuses, NameBrokenClientsAndTcp) {
  const Verdict broken = checked(failing(5, 13, kAll, {"read", "write", "cas"}, "client-ended"));
  EXPECT_EQ(broken.word(), kUnknown);
  EXPECT_EQ(broken.excuses.at(0).cause, ExcuseCause::kClient);
  const Verdict delayed = checked(
      failing(5, 13)
          .fault("partition", 1000, 3000, R"({"cut":[["n1","n2"]],"installed":true,"bit":true})",
                 R"({"healed":true,"backoff":[["n1","n2",9000000000]]})")
          .fault("kill", 4000, 14'000, hits("n3")));
  EXPECT_EQ(delayed.word(), kValid);
  EXPECT_EQ(delayed.excuses.at(0).cause, ExcuseCause::kBackoff);
}

TEST(FinalAudit, IsMetViolatedOrUndecided) {
  const auto n2 = [](int64_t healed, int64_t back, const char* error = "unavailable") {
    return failing(1, back, {"n2"}, {"write"}, error)
        .fault("kill", 1000, healed * 1000, hits("n2"));
  };
  EXPECT_EQ(checked(n2(2, 10)).word(), kValid);
  EXPECT_EQ(checked(n2(2, 99, "not-leader")).word(), kValid);
  EXPECT_EQ(checked(catching_up(20, n2(2, 20))).word(), kValid);
  EXPECT_EQ(checked(n2(2, 20)).word(), kBlocked);
  EXPECT_EQ(checked(n2(2, 99)).reason,
            "n2 served no write for 27.5 s after the last heal (allowed: 10 s)");
  EXPECT_EQ(checked(n2(25, 99)).word(), kUnknown);
  EXPECT_EQ(checked(catching_up(99, n2(2, 99))).word(), kUnknown);
}

TEST(FinalAudit, BlamesNoNodeUnderAFaultOrABackoffThatNeverEnded) {
  const auto word = [](const char* heal) {
    return checked(failing(1, 99, {"n2"})
                       .fault("partition", 1000, 3000,
                              R"({"cut":[["n1","n2"],["n2","n1"]],"installed":true,"bit":true})",
                              heal))
        .word();
  };
  EXPECT_EQ(word(R"({"healed":true})"), kBlocked);
  EXPECT_EQ(word(R"({"healed":false})"), kValid);  // non-vacuity withholds the pass
  EXPECT_EQ(word(R"({"healed":true,"backoff":[["n1","n2",40000000000]]})"), kUnknown);
}

TEST(FinalAudit, TellsASilentNodeFromAnUnreadableKey) {
  const auto finals = [](const char* on_n1, int64_t until) {
    Script script = failing(0, 0);
    return script.op(31'000, 31'001, "read", "n1", on_n1, "phase=final")
        .op(31'000, until, "read", "n2", "info", "phase=final");
  };
  EXPECT_THAT(checked(finals("ok", 43'000)).reason, HasSubstr("n2 did not answer the final reads"));
  EXPECT_EQ(checked(finals("ok", 43'000), "", readable_checker()).word(), kValid);
  EXPECT_EQ(checked(finals("info", 43'000), "", readable_checker()).word(), kBlocked);
  EXPECT_EQ(checked(finals("info", 33'000), "", readable_checker()).word(), kUnknown);
}

TEST(FinalAudit, AKeyIsCorruptOnlyIfANodeRejectsItBesideOthers) {
  const auto word = [](const char* error, bool serves_later) {
    const std::string bad =
        fmt::format("0 invoke read a @n1 phase=final\n0 fail read a error={}\n", error);
    const std::string good = "1 invoke read b @n1 phase=final\n1 ok read b 1\n";
    const std::string script = (serves_later ? bad + good : good + bad) +
                               "observer info phase {\"phase\":\"final\"} time=20s\n" + bad;
    const std::string header = R"({"nodes":["n1"],"timing":{"op_timeout":1000000000}})";
    return readable_checker().check(history_of(script, header), {}).word();
  };
  EXPECT_EQ(word("unavailable", true), kInvalid);
  EXPECT_EQ(word("unavailable", false), kBlocked) << "the node may have failed meanwhile";
  EXPECT_EQ(word("timeout", true), kBlocked);
}

TEST(Availability, HasOneSetOfRulesForEveryHistory) {
  const auto word = [](const char* header) {
    return availability_checker()
        .check(history_of(failing(5, 99, kAll, {"cas"}).text(), header), {})
        .word();
  };
  EXPECT_EQ(word(R"({"nodes":["n1","n2","n3"],"spec":{}})"), kBlocked);
  EXPECT_EQ(word(R"({"nodes":["n1","n2","n3"]})"), kBlocked);
  EXPECT_FALSE(availability_checker().applies(history_of("0 invoke read k\n0 ok read k 1\n")));
}

TEST(Incidents, AreErrorsAfterTheRecoveryAndFailuresOfTheClient) {
  const auto seen = [](int64_t from, const char* error) {
    Verdict run;
    run.add(checked(failing(from, from + 2, kAll, {"read"}, error)));
    return incidents_in(run);
  };
  EXPECT_EQ(seen(5, "unavailable"), (Incidents{.requests = 531, .errors = 12}));
  EXPECT_EQ(seen(5, "client-ended"), Incidents{.client_failures = 12});
  EXPECT_EQ(seen(0, "unavailable"), Incidents{}) << "it was still starting";
  EXPECT_EQ(seen(5, "not-leader"), Incidents{});
}

TEST(Availability, AStoreMayClaimToFailOverFromABrokenDisk) {
  const Script script = led_by("n1", failing(2, 20, kAll, {"write", "cas"}))
                            .fault("disk-error", 2000, 20'000, hits("n1"));
  EXPECT_EQ(checked(script).word(), kValid);
  EXPECT_EQ(checked(script, R"(,"claims":{"disk-failover":true})").word(), kBlocked);
}

TEST(Availability, AStuckClientExplainsOnlyTheOutageThatItWasFoundIn) {
  const auto word = [](int64_t from, int64_t to) {
    return checked(failing(from, to).observe(9900, "stuck-client",
                                             R"({"node":"n1","span":8000000000})"))
        .word();
  };
  EXPECT_EQ(word(2, 10), kUnknown);
  EXPECT_EQ(word(2, 20), kBlocked);
  EXPECT_EQ(word(12, 20), kBlocked);
}

}  // namespace
}  // namespace assay::availability_test
