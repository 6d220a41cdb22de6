#include "checkers/cluster/released_availability.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/history/history_io.h"
#include "checkers/history/test_history.h"
#include "checkers/registry.h"
#include "checkers/testing/run_script.h"
#include "checkers/testing/testing_paths.h"

namespace assay {
namespace {

using run_script::Script;
using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

const std::vector<std::string> kNodes = {"n1", "n2", "n3"};
const std::string kHeader = R"({"workload":"register","nodes":["n1","n2","n3"],)"
                            R"("timing":{"election_timeout_min":300000000}})";
const std::string kAllDown = R"({"victims":["n1","n2","n3"],"installed":true,"bit":true})";
const std::string kOneDown = R"({"victims":["n3"],"installed":true,"bit":true})";

Verdict judge(const Script& script, const std::string& header = kHeader) {
  return released_availability(history_of(script.text(), header));
}

TEST(ReleasedAvailability, ProgressThroughoutIsOk) {
  Script script;
  script.load(100, 100, 200, kNodes)
      .fault("kill", 5000, 8000, kOneDown)
      .op(21'000, 21'001, "read", "n1", "ok", "phase=final")
      .op(21'000, 21'002, "read", "n2", "ok", "phase=final");
  const Verdict verdict = judge(script);
  EXPECT_EQ(verdict.word(), Word::kValid) << verdict.reason;
  EXPECT_EQ(verdict.progress, Progress::kOk);
  EXPECT_THAT(verdict.reason, HasSubstr("longest gap 1 ms"));
  EXPECT_THAT(verdict.reason, HasSubstr("first success 91 ms after the last heal"));
  EXPECT_THAT(verdict.reason, HasSubstr("final operations succeeded on 2 nodes"));
  EXPECT_THAT(verdict.counts, Contains(Pair("heal to first ok ms", 91)));
}

TEST(ReleasedAvailability, ALongGapWhileAMajorityStandsIsBlocked) {
  Script script;
  script.load(100, 100, 50, kNodes)
      .fault("kill", 5200, 15'000, kOneDown)
      .op(6000, 14'000, "read", "n1", "info")
      .load(15'100, 100, 20, kNodes);
  const Verdict verdict = judge(script);
  EXPECT_EQ(verdict.word(), Word::kBlocked);
  EXPECT_THAT(verdict.reason, HasSubstr("although a majority was healthy"));
  EXPECT_THAT(verdict.counts, Contains(Pair("longest gap ms", 8000)));
}

TEST(ReleasedAvailability, ALinkIsNotHealthyWhileTcpBacksOffOnIt) {
  // n1 and n2 are the majority while n3 is down.
  const auto verdict = [](const std::string& backoff) {
    Script script;
    script.load(100, 100, 50, kNodes)
        .fault("partition", 1000, 3000, R"({"cut":[["n1","n2"]],"installed":true,"bit":true})",
               R"({"healed":true,"backoff":[)" + backoff + "]}")
        .fault("kill", 5200, 15'000, kOneDown)
        .op(6000, 14'000, "read", "n1", "info")
        .load(15'100, 100, 20, kNodes);
    return judge(script).word();
  };
  EXPECT_EQ(verdict(R"(["n1","n2",9000000000])"), Word::kValid);
  EXPECT_EQ(verdict(R"(["n1","n2",4000000000])"), Word::kBlocked);
  EXPECT_EQ(verdict(R"(["n1","n3",9000000000])"), Word::kBlocked);
  EXPECT_EQ(verdict(R"(7,["n1","n2"],["n1","n2","9s"])"), Word::kBlocked);
}

TEST(ReleasedAvailability, ANodeThatIsSilentAtTheEndIsUnknownIfItsLinkHadNotResumed) {
  const auto verdict = [](int64_t backoff_s) {
    Script script;
    script.load(100, 100, 200, {"n1", "n2"})
        .fault("partition", 1000, 3000, R"({"cut":[["n1","n3"]],"installed":true,"bit":true})",
               R"({"healed":true,"backoff":[["n1","n3",)" + std::to_string(backoff_s) + "000000000]]}")
        .op(21'000, 21'001, "read", "n1", "ok", "phase=final")
        .op(21'000, 26'000, "read", "n3", "info", "phase=final");
    return judge(script).word();
  };
  EXPECT_EQ(verdict(30), Word::kUnknown);
  EXPECT_EQ(verdict(3), Word::kBlocked);
}

TEST(ReleasedAvailability, AStatedRecoveryTimeIncludesStartUp) {
  const auto verdict = [](const std::string& kind, int64_t start_up, bool stated) {
    Script script;
    const int64_t ready = 6000 + start_up;
    script.load(100, 100, 40, kNodes)
        .fault(kind, 5000, 6000, kAllDown, R"({"healed":true})", start_up)
        .load(ready, 100, 20, kNodes);
    for (int64_t at = 5000; at < ready; at += 100) script.op(at, at + 1, "read", "n1", "fail");
    return judge(script, !stated ? kHeader
                                 : R"({"nodes":["n1","n2","n3"],"thresholds":{"gap_ms_max":3000},)"
                                   R"("timing":{"recovery_time":2000000000}})");
  };
  for (const char* kind : {"kill", "power-loss"}) {
    EXPECT_EQ(verdict(kind, 8000, true).word(), Word::kBlocked) << kind;
    EXPECT_THAT(verdict(kind, 8000, true).reason,
                HasSubstr("a majority had been restarted: the outage lasted 8 s (allowed: 3 s)"));
    EXPECT_EQ(verdict(kind, 2000, true).word(), Word::kValid) << kind;
    EXPECT_EQ(verdict(kind, 8000, false).word(), Word::kValid) << kind;
  }
  // The time that it takes to end other faults is not the store's.
  for (const char* kind : {"crash-loop", "pause"})
    EXPECT_EQ(verdict(kind, 8000, true).word(), Word::kValid) << kind;
}

TEST(ReleasedAvailability, AStoreThatOnlyReadsAfterTheLastHealIsBlocked) {
  const auto verdict = [](const std::string& error, int64_t writes_until) {
    Script script;
    script.load(100, 100, 30, kNodes).fault("kill", 2000, 3000, kOneDown);
    for (int64_t at = 3100; at < 12'000; at += 100) {
      script.op(at, at + 1, "read", "n1");
      if (at < writes_until) script.op(at, at + 1, "cas", "n2", "fail", "error=" + error);
    }
    return judge(script);
  };
  EXPECT_EQ(verdict("unavailable", 12'000).word(), Word::kBlocked);
  EXPECT_THAT(verdict("unavailable", 12'000).reason, HasSubstr("no write succeeded from 3.1 s"));
  EXPECT_EQ(verdict("unavailable", 6000).word(), Word::kValid);
  EXPECT_EQ(verdict("mismatch", 12'000).word(), Word::kValid);
  EXPECT_EQ(verdict("not-leader", 12'000).word(), Word::kValid);
}

TEST(ReleasedAvailability, SaysHowLongAnOutageLastedOrThatItDidNotEnd) {
  const auto reason = [](bool recovers) {
    Script script;
    script.load(100, 100, 50, kNodes)
        .fault("kill", 5200, 15'000, kOneDown)
        .op(6000, recovers ? 14'000 : 16'000, "read", "n1", recovers ? "ok" : "info")
        .load(15'100, 100, 20, kNodes);
    return judge(script).reason;
  };
  EXPECT_THAT(reason(true), HasSubstr("the outage lasted 8 s (allowed: 5 s)"));
  EXPECT_THAT(reason(false), HasSubstr("still unavailable after 9 s"));
}

// Reads succeed throughout. From 3 s to 31 s the writes to `asked` fail with `error`.
Script with_stalled_writes(const std::vector<std::string>& asked, const std::string& error) {
  Script script;
  script.load(100, 100, 20, kNodes).load(31'100, 100, 20, kNodes);
  for (int64_t at = 3000; at <= 31'000; at += 200) {
    script.op(at, at + 1, "read", "n1");
    for (const std::string& node : asked)
      script.op(at, at + 1, "write", node, "fail", "error=" + error);
  }
  return script;
}

TEST(ReleasedAvailability, AMajorityThatOnlyReadsIsBlocked) {
  for (const char* error : {"unavailable", "not-leader"}) {
    const Verdict verdict = judge(with_stalled_writes({"n1", "n2"}, error).fault("kill", 2900, 31'050, kOneDown));
    EXPECT_EQ(verdict.word(), Word::kBlocked) << error;
    EXPECT_THAT(verdict.reason, HasSubstr("no write succeeded from 3.0 s to 31.0 s"));
  }
}

TEST(ReleasedAvailability, AMajorityThatOnlyDeletesIsBlocked) {
  Script script = with_stalled_writes({"n1", "n2", "n3"}, "unavailable");
  for (int64_t at = 3100; at < 31'000; at += 200) script.op(at, at + 1, "delete", "n1");
  const Verdict verdict = judge(script);
  EXPECT_EQ(verdict.word(), Word::kBlocked);
  EXPECT_THAT(verdict.reason, HasSubstr("no write succeeded from 3.0 s to 31.2 s"));
}

TEST(ReleasedAvailability, StalledWritesThatWereNotDueAreStatedAndDoNotBlock) {
  const auto both = [] { return with_stalled_writes({"n1", "n2"}, "unavailable"); };
  Script changing = both();
  for (int64_t at = 2900; at < 31'000; at += 6000) changing.fault("kill", at, at + 3000, kOneDown);
  for (const Verdict& verdict :
       {judge(both().fault("disk-full", 2900, 31'050, kOneDown)), judge(changing),
        judge(both().fault("read-only-mode", 2900, 31'050, kOneDown)),
        judge(with_stalled_writes({"n2"}, "unavailable").fault("kill", 2900, 31'050, kOneDown)),
        judge(both().fault("kill", 2900, 31'050, kOneDown),
              R"({"nodes":["n1","n2","n3"],"claims":{"failover":false}})")}) {
    EXPECT_EQ(verdict.word(), Word::kValid) << verdict.reason;
    EXPECT_THAT(verdict.reason, testing::ContainsRegex(R"(\(2[6-8][.0-9]* s for writes\))"));
  }
}

TEST(ReleasedAvailability, WithoutGuaranteedFailoverAnOutageMayLastUntilTheHeal) {
  const auto verdict = [](int64_t healed, bool guaranteed) {
    Script script;
    script.load(100, 100, 20, kNodes).fault("kill", 2100, healed, kOneDown);
    for (int64_t at = 2200; at < 20'000; at += 100)
      script.op(at, at + 1, "write", at % 200 == 0 ? "n1" : "n2", "fail", "error=unavailable");
    script.load(20'000, 100, 20, kNodes);
    return judge(script, R"({"nodes":["n1","n2","n3"],"claims":{"guaranteed-failover":)" +
                             std::string(guaranteed ? "true" : "false") + "}}");
  };
  EXPECT_EQ(verdict(19'000, true).word(), Word::kBlocked);
  EXPECT_EQ(verdict(19'000, false).word(), Word::kValid);
  EXPECT_EQ(verdict(10'000, false).word(), Word::kBlocked);
}

TEST(ReleasedAvailability, WritesThatOnlyFollowersRedirectAreNoOutage) {
  const Verdict verdict = judge(with_stalled_writes({"n2", "n3"}, "not-leader"));
  EXPECT_EQ(verdict.word(), Word::kValid);
  EXPECT_THAT(verdict.reason, testing::Not(HasSubstr("for writes")));
}

TEST(ReleasedAvailability, WaitingLongerForANodeDoesNotExcuseIt) {
  const auto back_at = [](int64_t back) {
    Script script;
    script.load(100, 100, 300, {"n1", "n2"})
        .fault("kill", 2000, 3990, kOneDown)
        .observe(5000, "phase", R"({"phase":"recovery"})")
        .op(30'200, 30'201, "read", "n1", "ok", "phase=final");
    for (int64_t at = 4000; at < 30'000; at += 500)
      script.op(at, at + 1, "read", "n3", at < back ? "info" : "ok");
    script.op(30'000, 30'001, "read", "n3", back < 30'000 ? "ok" : "info", "phase=final");
    return judge(script.observe(30'300, "phase", R"({"phase":"end"})"));
  };
  EXPECT_EQ(back_at(12'000).word(), Word::kValid);
  EXPECT_THAT(back_at(20'000).reason, HasSubstr("n3 did not answer for 16 s after the last heal"));
  EXPECT_EQ(back_at(20'000).word(), Word::kBlocked);
  EXPECT_THAT(back_at(99'000).reason, HasSubstr("still unavailable after 26 s"));
}

TEST(ReleasedAvailability, OnlyWhoAsksTheMajorityIsOwedAnAnswer) {
  const std::string one_cut = R"({"victims":["n3"],"cut":[["n1","n3"],["n3","n1"],["n2","n3"],)"
                              R"(["n3","n2"]],"installed":true,"bit":true})";
  const auto word = [&](const std::string& node) {
    Script script;
    script.load(100, 100, 50, kNodes)
        .fault("partition", 5200, 15'000, one_cut)
        .op(6000, 14'000, "read", node, "info")
        .load(15'100, 100, 20, kNodes);
    return judge(script).word();
  };
  EXPECT_EQ(word("n3"), Word::kValid);
  EXPECT_EQ(word("n1"), Word::kBlocked);
}

TEST(ReleasedAvailability, WithoutAMajorityNothingIsDue) {
  Script script;
  script.load(100, 100, 50, kNodes)
      .fault("kill", 5200, 15'000, kAllDown)
      .op(6000, 14'000, "read", "n1", "info")
      .load(15'100, 100, 20, kNodes);
  EXPECT_EQ(judge(script).word(), Word::kValid);
}

TEST(ReleasedAvailability, AGapInWhichNobodyWaitedIsNone) {
  Script script;
  script.load(100, 100, 10, kNodes).load(20'000, 100, 10, kNodes);
  // From 1 s to 20 s nothing was invoked.
  const Verdict verdict = judge(script);
  EXPECT_EQ(verdict.progress, Progress::kOk) << verdict.reason;
}

TEST(ReleasedAvailability, TheThresholdOfTheHeaderDecides) {
  Script script;
  script.load(100, 100, 50, kNodes).op(5200, 8000, "read", "n1", "info").load(8100, 100, 5, kNodes);
  EXPECT_EQ(judge(script).word(), Word::kValid);
  const std::string strict =
      R"({"workload":"register","nodes":["n1","n2","n3"],"thresholds":{"gap_ms_max":2000}})";
  EXPECT_EQ(judge(script, strict).word(), Word::kBlocked);
}

TEST(ReleasedAvailability, WhatBrokenClientProgramsKeptFromHappeningIsUnknown) {
  const auto answered = [](const char* other) {
    Script script;
    script.load(100, 100, 10, kNodes);
    for (int64_t at = 1200; at < 9000; at += 100)
      script.op(at, at + 50, "read", "n1", "info", "error=client-lied");
    script.op(5000, 5050, "read", "n2", "info", std::string("error=") + other);
    return judge(script).word();
  };
  EXPECT_EQ(answered("client-ended"), Word::kUnknown);
  EXPECT_EQ(answered("timeout"), Word::kBlocked);
}

TEST(ReleasedAvailability, AStalledHostMakesItUnknown) {
  Script script;
  script.load(100, 100, 50, kNodes)
      .op(6000, 14'000, "read", "n1", "info")
      .observe(10'000, "host", R"({"stall":2300000000})")
      .load(15'100, 100, 20, kNodes);
  const Verdict verdict = judge(script);
  EXPECT_EQ(verdict.word(), Word::kUnknown);
  EXPECT_THAT(verdict.reason, HasSubstr("host stalled 2.3 s at 7.7 s"));

  Script short_stall;
  short_stall.load(100, 100, 50, kNodes)
      .op(6000, 14'000, "read", "n1", "info")
      .observe(10'000, "host", R"({"stall":200000000})")
      .load(15'100, 100, 20, kNodes);
  EXPECT_EQ(judge(short_stall).word(), Word::kBlocked);
}

TEST(ReleasedAvailability, AnOverloadedHostMakesItUnknown) {
  const auto verdict = [](int64_t at, const std::string& host_line) {
    Script script;
    script.load(100, 100, 50, kNodes)
        .op(6000, 14'000, "read", "n1", "info")
        .observe(at, "host", host_line)
        .load(15'100, 100, 20, kNodes);
    return judge(script, R"({"nodes":["n1","n2","n3"]})").word();  // no election timeout
  };
  for (const char* trouble : {R"({"load_percent":800,"idle_percent":5})", R"({"fsync":1500000000})", R"({"stall":1500000000})"}) {
    EXPECT_EQ(verdict(10'000, trouble), Word::kUnknown) << trouble;
    EXPECT_EQ(verdict(3000, trouble), Word::kBlocked) << trouble;
  }
  EXPECT_EQ(verdict(10'000, R"({"load_percent":700,"fsync":900000000,"stall":900000000})"), Word::kBlocked);
  EXPECT_EQ(verdict(10'000, R"({"load_percent":900,"idle_percent":10})"), Word::kBlocked);
}

TEST(ReleasedAvailability, ProgressThatWasSeenIsNotDegradedByAStall) {
  Script script;
  script.load(100, 100, 200, kNodes).observe(10'000, "host", R"({"stall":2300000000})");
  const Verdict verdict = judge(script);
  EXPECT_EQ(verdict.progress, Progress::kOk);
  EXPECT_THAT(verdict.reason, HasSubstr("host stalled 2.3 s at 7.7 s"));  // but it is told
}

// It may be the fault that keeps the node from answering.
TEST(ReleasedAvailability, UnderAFaultThatNeverEndedASilentNodeIsUnknown) {
  const auto ending = [](const char* end) {
    Script script;
    script.load(100, 100, 50, kNodes)
        .fault("full", 6000, 7000, R"({"victims":["n2"],"installed":true,"bit":true})", end)
        .observe(8'000, "phase", R"({"phase":"final"})")
        .op(8'100, 8'200, "read", "n1", "ok", "phase=final")
        .op(8'300, 9'300, "read", "n2", "info", "phase=final")
        .op(8'400, 8'500, "read", "n3", "ok", "phase=final")
        .observe(14'000, "phase", R"({"phase":"end"})");
    return judge(script).word();
  };
  EXPECT_EQ(ending(R"({"healed":true})"), Word::kBlocked);
  EXPECT_EQ(ending(R"({"healed":false})"), Word::kUnknown);
}

TEST(ReleasedAvailability, ANodeThatWasNotAskedToTheEndDoesNotBlock) {
  Script script;
  script.load(100, 100, 50, kNodes)
      .observe(6'000, "phase", R"({"phase":"final"})")
      .op(6'100, 6'200, "read", "n1", "ok", "phase=final")
      .op(6'300, 7'300, "read", "n2", "info", "phase=final")
      .observe(7'400, "phase", R"({"phase":"end","why":"the run was interrupted"})");
  EXPECT_EQ(judge(script).word(), Word::kUnknown) << judge(script).reason;
}

TEST(ReleasedAvailability, NoProgressBeforeTheFirstFaultIsBlocked) {
  Script script;
  script.op(100, 1100, "read", "n1", "info")
      .op(200, 1200, "write", "n2", "info")
      .fault("kill", 4000, 6000, kOneDown)
      .load(6100, 100, 50, kNodes);
  const Verdict verdict = judge(script);
  EXPECT_EQ(verdict.word(), Word::kBlocked) << verdict.reason;
}

TEST(ReleasedAvailability, NoProgressAtAllIsBlocked) {
  Script script;
  for (int i = 0; i < 50; ++i) script.op(100 + 100 * i, 1100 + 100 * i, "read", "n1", "info");
  EXPECT_EQ(judge(script).word(), Word::kBlocked);
}

TEST(ReleasedAvailability, NoProgressAfterTheLastHealIsBlocked) {
  Script script;
  script.load(100, 100, 40, kNodes)
      .fault("kill", 5000, 6000, kAllDown)
      .op(6100, 7100, "read", "n1", "info");
  const Verdict verdict = judge(script);
  EXPECT_EQ(verdict.word(), Word::kBlocked);
  EXPECT_EQ(verdict.reason, "no operation succeeded after the last heal");
}

TEST(ReleasedAvailability, ANodeThatDoesNotAnswerInTheEndBlocks) {
  Script script;
  script.load(100, 100, 60, kNodes)
      .op(8000, 8001, "read", "n1", "ok", "phase=final")
      .op(8000, 9000, "read", "n2", "info", "phase=final")
      .op(9100, 9101, "read", "n2", "ok", "phase=final")
      .op(8000, 9000, "read", "n3", "info", "phase=final")
      .op(9000, 10'000, "read", "n3", "fail", "phase=final");
  const Verdict verdict = judge(script);
  EXPECT_EQ(verdict.word(), Word::kBlocked);
  EXPECT_EQ(verdict.reason, "n3 did not answer within 5 s after the recovery");
}

TEST(ReleasedAvailability, ANodeThatSaysThatAnotherOneLeadsHasAnswered) {
  const auto ending = [](const char* n1, const char* error) {
    Script script;
    script.load(100, 100, 60, kNodes)
        .op(8000, 8001, "read", "n1", n1, "phase=final")
        .op(8000, 8001, "read", "n2", "ok", "phase=final")
        .op(8000, 8001, "read", "n3", "fail", std::string("phase=final error=") + error);
    return judge(script).word();
  };
  EXPECT_EQ(ending("ok", "not-leader"), Word::kValid);
  EXPECT_EQ(ending("ok", "unavailable"), Word::kBlocked);
}

TEST(ReleasedAvailability, TimeWithoutRequestsIsNotHeldAgainstTheStore) {
  const auto history =
      read_history(source_dir() + "/checkers/testdata/false-blocked.jsonl.gz");
  ASSERT_TRUE(history.ok()) << history.error().message;
  const Verdict verdict = released_availability(*history);
  EXPECT_EQ(verdict.progress, Progress::kOk) << verdict.reason;
}

TEST(ReleasedAvailability, RequestsThatAreRefusedAtOnceAndRetriedAreOffered) {
  Script script;
  script.load(100, 100, 10, kNodes).load(9000, 100, 10, kNodes);
  for (int64_t at = 2000; at < 9000; at += 500)
    script.op(at, at + 1, "read", "n1", "fail", "error=refused");
  EXPECT_EQ(judge(script).word(), Word::kBlocked);
}

TEST(ReleasedAvailability, ASlowStartBeforeAnEarlyFaultIsNotBlocked) {
  Script script;
  script.op(100, 1700, "read", "n1", "info")
      .fault("kill", 1800, 2500, kOneDown)
      .load(2000, 100, 50, kNodes);
  EXPECT_EQ(judge(script).word(), Word::kValid);
}

TEST(ReleasedAvailability, ASlowStoreIsBlockedOnlyAfterItsFailoverTime) {
  const auto asked_until = [](int64_t at) {
    Script script;
    script.load(100, 100, 40, kNodes)
        .fault("kill", 5000, 6000, kAllDown)
        .op(at, at + 1, "read", "n1", "fail", "phase=final");
    return judge(script, R"({"nodes":["n1","n2","n3"],"timing":{"election_timeout_min":1000000000}})")
        .word();
  };
  EXPECT_EQ(asked_until(12'000), Word::kUnknown);
  EXPECT_EQ(asked_until(16'500), Word::kBlocked);
}

TEST(ReleasedAvailability, ProgressIsNotDueUnderADegradedLeader) {
  const auto led_by = [](const std::string& leader, const char* fault) {
    Script script;
    script.load(100, 100, 50, kNodes)
        .fault(fault, 5200, 15'000, kOneDown)
        .op(6000, 14'000, "read", "n1", "info")
        .observe(13'000, "status", R"({"node":"n1","role":"follower","leader":")" + leader + "\"}")
        .load(15'100, 100, 20, kNodes);
    return judge(script).word();
  };
  EXPECT_EQ(led_by("n3", "starve"), Word::kValid);
  EXPECT_EQ(led_by("n2", "starve"), Word::kBlocked);
  EXPECT_EQ(led_by("n3", "kill"), Word::kBlocked);
}

}  // namespace
}  // namespace assay
