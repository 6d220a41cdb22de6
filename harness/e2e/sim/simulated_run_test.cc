// `assay run --backend sim`.
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "harness/e2e/sim/testing_simulation.h"

namespace assay::e2e {
namespace {

using SimulatedRun = SimulationTest;
using testing::HasSubstr;

std::string after_header(const std::string& history) { return history.substr(history.find('\n')); }

TEST_F(SimulatedRun, ASeedRepeatsTheHistoryByteForByte) {
  for (const char* workload : {"register", "watch", "bank", "list-append"}) {
    const auto history_of = [&](int seed) {
      simulate(fmt::format(
          "--workload {} --seed {} --rate 100 --time 8s --stress --set sim.aim-crashes=true "
          "--nemesis partition,pause,power-loss,messages,clock",
          workload, seed));
      return after_header(latest("history.jsonl"));
    };
    const std::string first = history_of(7);
    EXPECT_THAT(first, HasSubstr("start-partition"));
    EXPECT_TRUE(history_of(7) == first) << workload;
    EXPECT_FALSE(history_of(8) == first) << workload;
  }
}

TEST_F(SimulatedRun, TracingChangesNoOperation) {
  const std::string options = "--seed 3 --rate 50 --time 5s --nemesis messages,kill";
  const Value plain = simulate(options).json()["operations"];
  const std::vector<Value> statuses = observed(f::status);
  EXPECT_EQ(simulate(options + " --set sim.trace=true").json()["operations"], plain);
  EXPECT_TRUE(observed(f::status) == statuses);
  EXPECT_GT(observed(f::message).size(), 100U);
}

TEST_F(SimulatedRun, EverySimulatedFaultTakesEffectAndIsSurvived) {
  for (const char* fault :
       {"partition", "pause", "kill", "delay", "loss", "power-loss", "disk-error", "disk-full",
        "freeze", "crash-loop", "clock", "messages", "corruption", "disk-delay"}) {
    const Ended ended =
        simulate(fmt::format("--nemesis {} --nodes 3 --seed 1 --rate 200 --time 15s", fault));
    EXPECT_EQ(ended.code, 0) << fault << ended.err;
    EXPECT_GT(ended.json()["faults"][fault].int_or("bit", 0), 0) << fault;
  }
}

TEST_F(SimulatedRun, LeadershipTransfersTakeEffectAndRepeatWithTheSeed) {
  // With eleven nodes, member IDs are not in the order of the nodes.
  for (const int nodes : {2, 11}) {
    const std::string options =
        fmt::format("--nemesis transfer --nodes {} --seed 1 --rate 200 --time 15s", nodes);
    const Ended ended = simulate(options);
    EXPECT_EQ(ended.code, 0) << ended.err;
    EXPECT_GT(ended.json()["faults"]["transfer"].int_or("bit", 0), 0);
    const std::string history = after_header(latest("history.jsonl"));
    simulate(options);
    EXPECT_TRUE(after_header(latest("history.jsonl")) == history);
  }
}

TEST_F(SimulatedRun, ALeadershipTransferNeedsTheRaftTargetAndASecondNode) {
  EXPECT_EQ(simulate("--nemesis transfer --target naive-local-reads").code, 254);
  const Ended alone = simulate("--nemesis transfer --nodes 1");
  EXPECT_EQ(alone.code, 254);
  EXPECT_THAT(alone.err, HasSubstr("at least two nodes"));
}

// A node that a crash loop had just killed stayed down after the other fault, and the loop spun.
TEST_F(SimulatedRun, OverlappingCrashFaultsLeaveNoNodeDown) {
  const Ended ended = command(
      "run --backend sim --swarm --seeds 1..60 --rate 20 --time 20s --json "
      "--nemesis crash-loop,power-loss,disk-error,corruption");
  const Value verdicts = ended.json()["verdicts"];
  EXPECT_EQ(verdicts.int_or("valid", 0) + verdicts.int_or("vacuous", 0), 60) << ended.out;
  EXPECT_GE(verdicts.int_or("valid", 0), 40) << verdicts.to_json();
}

TEST_F(SimulatedRun, TheFinalReadsDoNotWaitOutTheRecoveryTimeForACrashedNode) {
  const auto operations = [&](const std::string& recovery_time) {
    const Ended ended = simulate(
        "--nodes 3 --seed 1 --rate 100 --time 30s --stress --nemesis power-loss:one --fail-fast "
        "--set sim.invariants=false --set sim.bug=torn-tail-fatal --recovery-time " +
        recovery_time);
    EXPECT_EQ(ended.code, 1) << ended.err;
    return ended.json()["operations"].to_json();
  };
  EXPECT_EQ(operations("10s"), operations("60s"));
}

TEST_F(SimulatedRun, NodesThatResendASnapshotForeverEndTheRun) {
  const Ended ended = simulate(
      "--nodes 3 --rate 100 --time 15s --seed 179 --workload churn --stress --nemesis kill "
      "--set sim.bug=restore-lowers-revision --set sim.invariants=false");
  EXPECT_THAT(ended.err, HasSubstr("the nodes sent each other"));
  EXPECT_EQ(ended.code, 1);  // the stale read before it stands
}

TEST_F(SimulatedRun, AViolatedInvariantIsNamedAndEndsTheLoad) {
  const std::string options =
      "--seed 1 --nodes 3 --rate 100 --time 60s --fail-fast --set sim.bug=term-and-vote-in-memory";
  ASSERT_EQ(simulate(options).code, 1);
  EXPECT_THAT(latest("verdict.json"), HasSubstr("the invariant "));
  EXPECT_EQ(observed(f::proof).size(), 1U);
  EXPECT_EQ(command("check results/runs/latest").code, 1);
  simulate(options + " --set sim.invariants=false");
  EXPECT_THAT(latest("verdict.json"), testing::Not(HasSubstr("invariant")));
}

TEST_F(SimulatedRun, AScriptDisturbsExactlyTheMessagesThatItNames) {
  for (const auto& [action, fault] :
       {std::pair("drop", "dropped"), std::pair("delay", "delayed"),
        std::pair("duplicate", "duplicated"), std::pair("reorder", "reordered")}) {
    write("spec.json",
          fmt::format(R"({{"workload": "script", "nodes": 3, "nemesis": "none", "script": [
        {{"wait": "converged"}},
        {{"nemesis": "messages", "action": "{}", "type": "append", "from": "n1", "to": "n2", "by": "100ms"}},
        {{"on": "n1", "f": "write", "key": "k", "value": 1}}, {{"on": "n2", "f": "read", "key": "k"}}]}})",
                      action));
    ASSERT_EQ(simulate("spec.json --seed 1 --set sim.trace=true --set raft.first-leader=n1").code,
              0)
        << action;
    std::vector<Value> disturbed = observed(f::message);
    std::erase_if(disturbed, [](const Value& message) { return message["fault"] == Value(""); });
    ASSERT_EQ(disturbed.size(), 1U) << action;
    EXPECT_EQ(disturbed[0]["fault"], Value(fault));
    EXPECT_EQ(disturbed[0]["type"], Value("append"));
    EXPECT_EQ(disturbed[0]["to"], Value("n2"));
    EXPECT_EQ(disturbed[0]["delivered"], Value(std::string_view(action) != "drop"));
  }
}

TEST_F(SimulatedRun, AScriptOutlastsTheTimeLimitAndIsVacuousIfARuleMatchesNothing) {
  const auto script_with = [&](const char* type) {
    write(
        "spec.json",
        fmt::format(
            R"({{"workload": "script", "nodes": 3, "nemesis": "none", "time_limit": "1s", "script": [
        {{"wait": "blocked", "for": "3s"}}, {{"nemesis": "messages", "action": "drop", "type": "heartbeat"}},
        {{"nemesis": "messages", "action": "drop", "type": "{}"}},
        {{"on": "n1", "f": "write", "key": "k", "value": 1, "as": "late"}}, {{"wait": "converged"}}]}})",
            type));
    return simulate("spec.json --seed 1").code;
  };
  EXPECT_EQ(script_with("append"), 0);
  EXPECT_THAT(latest("history.jsonl"), HasSubstr(R"("step":"late")"));
  EXPECT_EQ(script_with("snapshot-chunk"), 4);
}

TEST_F(SimulatedRun, ASingleNodeIsDrawnToo) {
  simulate("--nodes 1 --nemesis kill --time 2s --rate 50 --seed 1 --set sim.trace=true");
  EXPECT_THAT(latest("space-time.svg"), HasSubstr("n1 crashes"));
}

TEST_F(SimulatedRun, WhatCannotBeSimulatedIsRefusedInOneLine) {
  const auto script = [&](const std::string& name, const std::string& step) {
    write(name, R"({"workload": "script", "nemesis": "none", "script": [)" + step + "]}");
  };
  script("drop.json", R"({"nemesis": "messages", "action": "drop"})");
  script("type.json", R"({"nemesis": "messages", "action": "drop", "type": "ballot"})");
  script("count.json", R"({"nemesis": "messages", "action": "drop", "count": -1})");
  const std::pair<const char*, const char*> refusals[] = {
      {"run --backend sim --target etcd", "expected a target that can be simulated"},
      {"certify --backend sim --target memory", "expected a target that can be simulated"},
      {"run --backend fast", "expected process or sim"},
      {"run --backend sim --leave-running", "expected --backend process"},
      {"run --backend sim --nemesis starve", "does not model CPU time"},
      {"run --backend sim --set sim.latency=0s", "sim.latency: expected"},
      {"run --backend sim --set sim.bug=sync-error-ignored", "that the simulator can trigger"},
      {"run --backend sim --target naive-local-reads --set sim.bug=local-reads",
       "expected --target raft"},
      {"run --set sim.trace=true", "without --backend sim"},
      {"run --nemesis messages", "it needs --backend sim"},
      {"run drop.json", "script step 1: message faults are not possible: it needs --backend sim"},
      {"run type.json --backend sim", "found \"ballot\""},
      {"run count.json --backend sim", "messages.count"},
      {"experiment flp --backend process", "expected sim"},
      {"calibrate --backend sim --bug write-error-ignored", "use --backend process"}};
  for (const auto& [arguments, reason] : refusals) {
    const Ended ended = command(arguments);
    EXPECT_EQ(ended.code, 254) << arguments;
    EXPECT_THAT(ended.err, HasSubstr(reason)) << arguments;
    EXPECT_EQ(std::ranges::count(ended.err, '\n'), 1) << ended.err;
  }
  EXPECT_FALSE(std::filesystem::exists(path("results")));
}

TEST_F(SimulatedRun, KeepDataWritesTheSimulatedFiles) {
  ASSERT_EQ(simulate("--nodes 1 --nemesis none --time 1s --seed 1 --keep-data").code, 0);
  EXPECT_FALSE(std::filesystem::is_empty(path("results/runs/latest/nodes/n1/data")));
}

TEST_F(SimulatedRun, AnInterruptSavesAHistoryThatIsNotValid) {
  Program running(assay({"run", "--backend=sim", "--time=100h", "--deadline=200h", "--rate=1",
                         "--out", path("results/runs")}));
  ASSERT_TRUE(
      eventually([&] { return latest("history.jsonl").find("\"ok\"") != std::string::npos; },
                 std::chrono::seconds(60)));
  running.signal(SIGINT);
  EXPECT_EQ(running.wait().code, 130);
  EXPECT_THAT(latest("history.jsonl"), HasSubstr("the run was interrupted"));
}

}  // namespace
}  // namespace assay::e2e
