#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/testing/test_history.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/run_script.h"

namespace assay {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

Verdict judge_exits(std::string_view script) {
  return node_exits_checker().check(history_of(script), Budget{});
}

TEST(NodeExits, ThatWereAskedForAreValid) {
  const Verdict verdict = judge_exits(R"(
    observer info exit {"node":"n1","code":-1,"signal":9,"expected":true} time=1s
    observer info exit {"node":"n2","code":0,"signal":0,"expected":true} time=2s
  )");
  EXPECT_EQ(verdict.word(), Word::kValid);
  EXPECT_EQ(verdict.reason, "no node exited unexpectedly; 2 expected exits");
}

TEST(NodeExits, ACrashIsInvalidAndNamesTheLogLine) {
  const Verdict verdict = judge_exits(R"(
    observer info log {"node":"n2","line":"apply: index went back","finding":"panic"} time=13s
    observer info exit {"node":"n2","code":-1,"signal":6,"expected":false} time=13200ms
  )");
  EXPECT_EQ(verdict.safety, Safety::kInvalid);
  EXPECT_EQ(verdict.reason,
            "crash: n2 exited unexpectedly at 13.2 s (signal 6), n2 logged at 13.0 s: apply: "
            "index went back");
  ASSERT_TRUE(verdict.witness);
  EXPECT_THAT(verdict.counts, Contains(Pair("exits unexpected", 1)));
}

TEST(NodeExits, ALineOfJsonIsShownByItsMessage) {
  for (const std::string end : {R"(\"})", ""}) {
    const Verdict verdict = judge_exits(
        R"(observer info log {"node":"n2","line":"{\"ts\":1,\"msg\":\"no member\",\"stack\":\"main)" +
        end + R"(","finding":"panic"} time=13s)");
    EXPECT_THAT(verdict.reason, testing::EndsWith("n2 logged at 13.0 s: no member"));
  }
}

TEST(NodeExits, ALineOfJsonKeepsItsError) {
  const Verdict verdict = judge_exits(
      R"(observer info log {"node":"n2","line":"{\"msg\":\"no start\",\"error\":\"bad log\"}","finding":"panic"} time=13s)");
  EXPECT_THAT(verdict.reason, testing::EndsWith("n2 logged at 13.0 s: no start: bad log"));
}

TEST(NodeExits, ASlowShutdownIsExplainedByTheFatalLineOfTheSameProcess) {
  const auto reason_of = [](const std::string& finding, const std::string& between) {
    return judge_exits(R"(observer info log {"node":"n2","line":"BOOT FAILED","finding":")" + finding +
                       "\"} time=10s\n" + between +
                       R"(observer info exit {"node":"n2","code":1,"signal":0,"expected":false} time=15s)")
        .reason;
  };
  const std::string bare = "crash: n2 exited unexpectedly at 15.0 s (code 1)";
  EXPECT_EQ(reason_of("fatal", ""), bare + ", n2 logged at 10.0 s: BOOT FAILED");
  EXPECT_EQ(reason_of("fatal", "observer info start {\"node\":\"n2\"} time=11s\n"), bare);
  EXPECT_EQ(reason_of("slow disk", ""), bare);
}

TEST(NodeExits, OnlyTheVictimOfTheCorruptionFaultMayReportCorruption) {
  const auto verdict_of = [](const std::string& kind, const std::string& node) {
    return judge_exits("nemesis info start-" + kind + " null time=1s\n" +
                 "nemesis info start-" + kind + R"( {"victims":["n1"],"installed":true,"bit":true} time=2s
      observer info log {"node":")" + node + R"(","line":"bad checksum","finding":"corruption"} time=3s)").safety;
  };
  EXPECT_EQ(verdict_of("corruption", "n1"), Safety::kValid);
  EXPECT_EQ(verdict_of("corruption", "n2"), Safety::kInvalid);
  EXPECT_EQ(verdict_of("disk-error", "n1"), Safety::kInvalid);
}

TEST(NodeExits, APanicOverACorruptedFileIsFailStopUntilTheBitIsRestored) {
  const std::string fault = R"(
    nemesis info start-corruption null time=1s
    nemesis info start-corruption {"victims":["n1"],"installed":true,"bit":true} time=2s
    observer info log {"node":"n1","line":"bad record","finding":"panic"} time=2500ms
    nemesis info stop-corruption null time=3s
    observer info start {"node":"n1"} time=3100ms
    nemesis info stop-corruption {"healed":true} time=3200ms
  )";
  EXPECT_EQ(judge_exits(fault).safety, Safety::kValid);
  const Verdict again = judge_exits(
      fault + R"(observer info log {"node":"n1","line":"lost entries","finding":"panic"} time=3300ms)");
  EXPECT_EQ(again.safety, Safety::kInvalid);
  EXPECT_THAT(again.reason, HasSubstr("lost entries"));
}

TEST(NodeExits, AGraveFindingIsInvalidOthersAreShown) {
  const Verdict grave = judge_exits(
      R"(observer info log {"node":"n2","line":"record 7: bad checksum","finding":"corruption"})");
  EXPECT_EQ(grave.safety, Safety::kInvalid);
  EXPECT_THAT(grave.reason, HasSubstr("record 7: bad checksum"));
  const Verdict other =
      judge_exits(R"(observer info log {"node":"n2","line":"took 2 s","finding":"slow"})");
  EXPECT_EQ(other.safety, Safety::kValid);
  EXPECT_THAT(other.facts, Contains(Pair("finding slow", HasSubstr("took 2 s"))));
}

TEST(NodeExits, WithoutObserverIsVacuous) {
  EXPECT_EQ(judge_exits("0 invoke read k\n0 ok read k 1\n").word(), Word::kVacuous);
}

TEST(NodeExits, AnExitJustBeforeAHarnessFailureProvesNothing) {
  const auto ended = [](int64_t at, const std::string& why) {
    run_script::Script script;
    script.op(100, 101, "read", "n1")
        .observe(1000, "exit", R"({"node":"n1","signal":9,"expected":false})")
        .observe(at, "phase", R"({"phase":"end","why":")" + why + "\"}");
    return judge_exits(script.text()).word();
  };
  EXPECT_EQ(ended(2000, "the harness failed: agent lost"), Word::kUnknown);
  EXPECT_EQ(ended(20'000, "the harness failed: agent lost"), Word::kInvalid);
  EXPECT_EQ(ended(2000, "the run was interrupted"), Word::kInvalid);
}

TEST(NodeExits, ANodeMayPanicOnABrokenDiskButNotAfterItsRestart) {
  const auto panic = [](const std::string& fault, const std::string& node, int64_t at) {
    run_script::Script script;
    script.fault(fault, 1000, 3000, R"({"victims":["n1"],"installed":true,"bit":true})")
        .observe(3005, "start", R"({"node":"n1"})")
        .observe(at, "log", R"({"line":"panic","finding":"panic","node":")" + node + "\"}");
    return judge_exits(script.text()).word();
  };
  EXPECT_EQ(panic("disk-full", "n1", 2000), Word::kValid);
  EXPECT_EQ(panic("disk-full", "n2", 2000), Word::kInvalid);
  EXPECT_EQ(panic("disk-full", "n1", 3100), Word::kInvalid);
  EXPECT_EQ(panic("power-loss", "n1", 2000), Word::kInvalid);
}

TEST(NodeExits, ANodeMayCallAFileCorruptThatItFailsToRead) {
  const auto under = [](const std::string& call) {
    run_script::Script script;
    std::string text = script.fault("disk-error", 1000, 3000, R"({"victims":["n1"],"installed":true,"bit":true})")
        .observe(2000, "log", R"({"line":"bad file","finding":"corruption","node":"n1"})").text();
    return judge_exits(text.insert(text.find(R"("shape")"), R"("set":{"call":")" + call + R"("},)")).word();
  };
  EXPECT_EQ(under("read"), Word::kValid);
  EXPECT_EQ(under("write"), Word::kInvalid);
}

TEST(NodeExits, AFatalErrorIsInvalidUnlessAnExitOrAFaultAccountsForIt) {
  const auto fatal = [] {
    return run_script::Script().observe(2000, "log", R"({"node":"n1","line":"FATAL: x","finding":"fatal"})");
  };
  const auto anomalies = [](const run_script::Script& script) { return judge_exits(script.text()).anomalies.size(); };
  const std::string killed = R"({"node":"n1","signal":9,"expected":true})";
  const std::string on_n1 = R"({"victims":["n1"],"installed":true,"bit":true})";
  EXPECT_EQ(judge_exits(fatal().text()).word(), Word::kInvalid);
  EXPECT_EQ(anomalies(fatal().observe(9000, "exit", killed)), 1u);
  EXPECT_EQ(anomalies(fatal().observe(1500, "exit", killed).observe(1800, "start", R"({"node":"n1"})")), 1u);
  EXPECT_EQ(anomalies(fatal().fault("partition", 1000, 3000, on_n1)), 1u);
  EXPECT_EQ(anomalies(fatal().observe(9000, "exit", R"({"node":"n1","code":1})")), 1u);
  EXPECT_EQ(anomalies(fatal().observe(2100, "exit", killed)), 0u);
  EXPECT_EQ(anomalies(fatal().fault("disk-error", 1000, 3000, on_n1)), 0u);
  EXPECT_EQ(anomalies(fatal().fault("membership", 1000, 3000, on_n1)), 0u);
}

TEST(NodeExits, APanicUnderAFaultMayGoOnAfterIt) {
  const std::string panic = R"({"node":"n1","line":"abort","finding":"panic"})";
  const auto late = [&] {
    return run_script::Script().fault("disk-error", 1000, 3000, R"({"victims":["n1"],"installed":true,"bit":true})").observe(8000, "log", panic);
  };
  EXPECT_EQ(judge_exits(late().text()).word(), Word::kInvalid);
  EXPECT_EQ(judge_exits(late().observe(2500, "log", panic).text()).word(), Word::kValid);
  EXPECT_EQ(judge_exits(late().observe(2500, "log", panic).observe(2800, "start", R"({"node":"n1"})").text()).word(), Word::kInvalid);
}

TEST(NodeExits, ThatACustomFaultAllowedAreCounted) {
  const Verdict verdict = judge_exits(
      R"(observer info exit {"node":"n1","code":2,"expected":true,"allowed_by":"backup"})");
  EXPECT_EQ(verdict.word(), Word::kValid);
  EXPECT_THAT(verdict.counts, Contains(Pair("exits during backup", 1)));
}

TEST(NodeExits, ThatWerePlannedAreCounted) {
  const Verdict verdict = judge_exits(R"(observer info exit {"node":"n1","code":75,"expected":true,"planned":true})");
  EXPECT_EQ(verdict.word(), Word::kValid);
  EXPECT_THAT(verdict.counts, Contains(Pair("exits planned", 1)));
}

}  // namespace
}  // namespace assay
