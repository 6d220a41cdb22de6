// What a cluster makes of what its agents say, with scripted agents and in virtual time.
#include "targets/backends/cluster/node_cluster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include "targets/testing/scripted_cluster.h"

namespace assay {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

class NodeClusterTest : public testing::Test {
 protected:
  void go_through(const NodeFault& fault, int node) {
    it_.cluster->begin_fault(fault, node, [](const auto&) {});
    it_.run_for(milliseconds(100));
    it_.cluster->end_fault(fault.kind, node, [](const auto&) {});
    it_.run_for(milliseconds(100));
  }
  void fall(int node, int signal) {
    it_.agents()[node]->fall(signal);
    it_.run_for(milliseconds(100));
  }
  void exit(int node, int code, Nanos wait = milliseconds(600)) {
    it_.agents()[node]->exit(code);
    it_.run_for(wait);
  }
  void close() {
    bool closed = false;
    it_.cluster->close(std::make_shared<bool>(false), [&] { closed = true; });
    it_.run_for(seconds(20));
    EXPECT_TRUE(closed);
  }

  ScriptedCluster it_{2};
};

TEST_F(NodeClusterTest, WhatAnAgentCannotUndoAtTheEndFailsTheRunAndIsNamed) {
  it_.agents()[1]->answers["close"] = {{"heal_error", "cuts: nft went away; disk-full: busy"}};
  close();
  EXPECT_THAT(it_.lost, ElementsAre(AllOf(HasSubstr("n2 (10.0.0.2)"), HasSubstr("nft went away"),
                                          HasSubstr("disk-full: busy"))));
}

TEST_F(NodeClusterTest, AClusterThatEndsInOrderHasNothingToSay) {
  close();
  EXPECT_THAT(it_.lost, ElementsAre());
}

const NodeFault kFullDisk{.kind = "disk-full", .ends_daemon = true, .fails_daemon = true};

TEST_F(NodeClusterTest, ADaemonThatEndsOfADiskFaultJustAfterItIsNoCrashAndStartsAgain) {
  go_through(kFullDisk, 0);
  EXPECT_THAT(it_.events, ElementsAre());
  fall(0, SIGABRT);
  EXPECT_THAT(it_.events, ElementsAre("end n1", "start n1"));
  EXPECT_TRUE(it_.cluster->runs(0));
}

TEST_F(NodeClusterTest, ADaemonThatEndsLongAfterADiskFaultOrAfterItsRestartHasCrashed) {
  go_through(kFullDisk, 0);
  fall(0, SIGABRT);
  fall(0, SIGABRT);  // started on a disk that works
  it_.agents()[1]->answers["unfault"] = {{"bit", false}};
  go_through(kFullDisk, 1);
  it_.run_for(NodeClusterOptions{}.aftermath);
  fall(1, SIGABRT);
  EXPECT_THAT(it_.events, ElementsAre("end n1", "start n1", "crash n1", "crash n2"));
}

TEST_F(NodeClusterTest, ADaemonThatOutlivesAFailedCallIsRestartedOnce) {
  for (const int node : {0, 1}) go_through(kFullDisk, node);
  fall(1, SIGABRT);
  it_.run_for(NodeClusterOptions{}.aftermath);
  EXPECT_THAT(it_.events, ElementsAre("end n2", "start n2", "end n1", "start n1"));
}

TEST_F(NodeClusterTest, AMemoryLimitThatHasEndedExplainsNothingButAKill) {
  const NodeFault limit{.kind = "memory-limit", .ends_daemon = true};
  for (int node : {0, 1}) go_through(limit, node);
  fall(0, SIGKILL);
  fall(1, SIGSEGV);
  EXPECT_THAT(it_.events, ElementsAre("end n1", "start n1", "crash n2"));
}

TEST_F(NodeClusterTest, AnExitDuringACustomFaultIsNamedOrACrash) {
  static struct : CustomFaults {
    FaultCommands fault_commands(const std::string& kind, const Layout&, const NodeInfo&) const override {
      return {.begin = {.argv = {"b"}}, .verify = {.argv = {"v"}}, .may_exit = kind == "backup"};
    }
  } faults;
  it_.store.set_custom_faults(&faults);
  for (const int node : {0, 1}) {
    it_.agents()[node]->answers["run"] = {{"code", 0}};
    it_.cluster->begin_own(node == 0 ? "backup" : "strict", node, [](const auto&) {});
    fall(node, SIGABRT);
  }
  EXPECT_THAT(it_.events, ElementsAre("end n1 during backup", "crash n2"));
}

TEST_F(NodeClusterTest, AShutdownJustAfterAOneTimeFaultIsItsEffectButAnAbortIsNot) {
  static struct : CustomFaults {
    FaultCommands fault_commands(const std::string&, const Layout&, const NodeInfo&) const override {
      return {.begin = {.argv = {"b"}}, .verify = {.argv = {"v"}}};
    }
  } faults;
  it_.store.set_custom_faults(&faults);
  for (const int node : {0, 1}) {
    it_.agents()[node]->answers["run"] = {{"code", 0}};
    it_.cluster->begin_own("stop", node, [&](const auto&) { it_.cluster->end_own("stop", node, [](const auto&) {}); });
    it_.run_for(milliseconds(100));
  }
  fall(1, SIGABRT);
  exit(0, 0);
  exit(0, 0);
  EXPECT_THAT(it_.events, ElementsAre("crash n2", "end n1 during stop", "start n1", "crash n1"));
}

TEST_F(NodeClusterTest, OnlyADeclaredExitCodeIsFollowedByARestart) {
  exit(0, 75);
  exit(1, 1);
  EXPECT_THAT(it_.events, ElementsAre("planned n1", "start n1", "crash n2"));
}

TEST_F(NodeClusterTest, AKillKeepsANodeDownWhereverItsRestartStands) {
  for (const Nanos wait : {milliseconds(100), microseconds(501'500)}) {
    exit(0, 75, wait);
    bool bit = false;
    it_.cluster->kill(0, [&](const Result<Effect>& seen) { bit = seen->bit; });
    it_.run_for(seconds(5));
    EXPECT_TRUE(bit);
    EXPECT_FALSE(it_.cluster->runs(0));
    it_.cluster->start(0, [](const auto&) {});
    it_.run_for(seconds(1));
    EXPECT_TRUE(it_.cluster->runs(0));
  }
}

TEST_F(NodeClusterTest, AHealWaitsForTheRestartAndTheEndOfTheRunCancelsIt) {
  exit(0, 75, milliseconds(100));
  it_.cluster->start(0, [&](const Result<Effect>& seen) { it_.events.push_back(seen->evidence); });
  it_.run_for(seconds(1));
  exit(0, 75, milliseconds(100));
  close();
  EXPECT_THAT(it_.events, ElementsAre("planned n1", "start n1", "n1 is responding", "planned n1", "end n2"));
}

TEST_F(NodeClusterTest, ANodeThatNeverStaysUpAfterTheFaultsHasCrashed) {
  for (int exits = 0; exits < 50; ++exits) exit(0, 75);
  it_.cluster->limit_restarts(seconds(10));
  for (int exits = 0; exits < 10; ++exits) exit(0, 75, seconds(3));
  EXPECT_THAT(it_.events, testing::Not(testing::Contains("crash n1")));
  EXPECT_FALSE(it_.cluster->has_restarting_node());
  do exit(0, 75);
  while (it_.cluster->has_restarting_node());
  EXPECT_EQ(it_.events.back(), "crash n1");
}

TEST(SlowStart, EachNewReasonIsToldOnceForAllNodes) {
  const ScriptedCluster it(3, nullptr, {}, [](Nanos now) {
    if (now < seconds(4)) return "timeout";
    return now < seconds(9) ? "no value" : "";
  });
  EXPECT_THAT(it.awaited, ElementsAre(HasSubstr("timeout"), HasSubstr("no value")));
}

TEST(SlowStart, AReasonThatStaysIsNotRepeated) {
  const ScriptedCluster it(3, nullptr, {},
                           [](Nanos now) { return now < seconds(9) ? "timeout" : ""; });
  EXPECT_THAT(it.awaited, ElementsAre(HasSubstr("timeout")));
}

TEST(SlowStart, AReasonThatKeepsChangingIsToldWhenTheWaitHasDoubled) {
  const ScriptedCluster it(3, nullptr, {}, [](Nanos now) {
    return now < seconds(9) ? "refused at " + std::to_string(now / milliseconds(1)) : "";
  });
  EXPECT_THAT(it.awaited, ElementsAre(HasSubstr("refused at 3"), HasSubstr("refused at 6")));
}

}  // namespace
}  // namespace assay
