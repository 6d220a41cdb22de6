// Real clusters, real faults, as a user would run them.
#include <errno.h>
#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sched.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <thread>

#include "checkers/history/history_io.h"
#include "checkers/history/vocabulary.h"
#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

namespace fs = std::filesystem;
using std::chrono::seconds;

class RealRun : public testing::Test {
 protected:
  Launch in_scratch(std::vector<std::string> arguments) const {
    Launch launch = assay(std::move(arguments));
    launch.folder = scratch_.path();
    return launch;
  }
  Ended run_json(std::vector<std::string> options) const {
    std::vector<std::string> arguments{"run", "--json"};
    arguments.insert(arguments.end(), options.begin(), options.end());
    return e2e::run(in_scratch(std::move(arguments)));
  }
  // For tests of the harness that need only a cluster's behaviour.
  Ended run_simulated(std::vector<std::string> options) const {
    options.insert(options.end(), {"--backend", "sim"});
    return run_seeded(options);
  }
  Ended run_seeded(std::vector<std::string> options) const {
    options.insert(options.end(), {"--seed", "1"});
    return run_json(options);
  }
  std::string latest(const std::string& file) const {
    return scratch_.path() + "/results/runs/latest/" + file;
  }
  void expect_nothing_left() const {
    const std::string run = fs::read_symlink(scratch_.path() + "/results/runs/latest").filename();
    EXPECT_TRUE(eventually([&] { return processes_of_run(run).empty(); }, seconds(5)));
  }

  ScratchFolder scratch_;
};

TEST_F(RealRun, FaultSequencesReachTheirSituationsOnAHealthyCluster) {
  const Ended ended = run_simulated({"--workload", "churn", "--nodes", "3", "--nemesis", "partition,kill",
                                "--sequences", "old-leader-returns,quorum-member-crashes", "--stress",
                                "--rate", "300", "--time-limit", "2s", "--min-faults", "8"});
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_NE(text_of_file(latest("verdict.json")).find("2 of 2 scenarios reached"), std::string::npos);
}

TEST_F(RealRun, AHealthyClusterIsValidUnderAllFaultsAndEachBit) {
  const Ended ended = run_seeded({"--time-limit", "12s", "--sequences", "none", "--min-faults", "12"});
  const Value result = ended.json();
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_EQ(result.text_or("verdict", ""), "valid");
  EXPECT_GT(result["operations"].int_or("ok", 0), 1000);
  for (const char* kind : {"partition", "pause", "kill"}) {
    EXPECT_GE(result["faults"][kind].int_or("bit", 0), 3) << kind << result["faults"].to_json();
    EXPECT_EQ(result["faults"][kind].int_or("healed", 0),
              result["faults"][kind].int_or("installed", -1))
        << kind;
  }
  for (const char* file : {"spec.json", "history.jsonl", "verdict.json", "report.html", "junit.xml",
                           "summary.md", "assay.log", "nodes/n1/node.log"}) {
    EXPECT_TRUE(fs::file_size(latest(file)) > 0) << file;
  }
  EXPECT_FALSE(fs::exists(latest("nodes/n1/data")));  // a valid run needs it no more
  expect_nothing_left();
}

TEST_F(RealRun, WithoutFaultsItIsValidAndNotVacuous) {
  const Ended ended = run_simulated({"--time-limit", "4s", "--nemesis", "none", "--nodes", "3"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(RealRun, TheVersionedWriterIsValidUnderFaults) {
  const Ended ended = run_simulated(
      {"--workload", "cas-versioned", "--time-limit", "6s", "--nodes", "3", "--nemesis", "kill,pause"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(RealRun, WatchersOfMemoryAreToldEverything) {
  const Ended ended =
      run_json({"--target", "memory", "--workload", "watch", "--time-limit", "12s", "--seed", "1"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(RealRun, WatchersAreToldEverythingOverPartitionsKillsAndCompactions) {
  const Ended ended =
      run_simulated({"--workload", "watch", "--nodes", "3", "--nemesis", "partition,kill",
                  "--time-limit", "14s"});
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  const auto verdict = parse_value(text_of_file(latest("verdict.json")));
  ASSERT_TRUE(verdict.ok());
  Value counts;
  for (const Value& child : (*verdict)["children"].as_array()) {
    if (child["name"] == Value("watch")) counts = child["counts"];
  }
  for (const char* what : {"changes told", "resumed", "resumed on another node",
                           "progress notifications", "compacted"}) {
    EXPECT_GE(counts.int_or(what, 0), 1) << what << counts.to_json();
  }
  expect_nothing_left();
}

TEST_F(RealRun, WorksForAnOrdinaryUserWithBinariesInAFolderOfItsOwn) {
  if (::getuid() != 0) GTEST_SKIP() << "only root can become nobody";
  if (!ordinary_users_may_have_namespaces())
    GTEST_SKIP() << "this system refuses namespaces to ordinary users";
  for (const char* program : {"assay", "assay-agent", "assay-raft"}) {
    fs::copy_file(bin_dir() + "/" + program, scratch_.path() + "/" + program);
  }
  Launch launch;
  launch.argv = {scratch_.path() + "/assay", "run", "--json", "--time-limit", "10s", "--seed", "2"};
  launch.env = {"PATH=/bin"};
  launch.folder = scratch_.path();
  launch.user = kNobody;
  const Ended ended = e2e::run(launch);
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_GE(ended.json()["faults"]["partition"].int_or("bit", 0), 1) << ended.out;
  expect_nothing_left();
}

TEST_F(RealRun, OnTheHostsNetworkThereArePausesAndKills) {
  const Ended ended = run_seeded(
      {"--net", "host", "--time-limit", "6s", "--nodes", "3"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_TRUE(ended.json()["faults"]["partition"].is_null());
  expect_nothing_left();
}

// What this machine lacks to inject a fault, or "".
std::string missing_for_fault(const std::string& fault) {
  if (fault.starts_with("power-loss") || fault.starts_with("disk-") || fault == "corruption")
    return prerequisites::missing_fuse();
  return prerequisites::missing_control_group_for(fault);
}

struct Canary {
  const char* name;
  std::vector<std::string> options;
};

// Repeats the fault sequence that exposes a bug. The first one usually does.
std::vector<std::string> until_detected(const char* bug, const char* fault, const char* sequence) {
  return {"--set", bug, "--nemesis", fault, "--sequences", sequence, "--nodes", "3",
          "--rate", "300", "--time-limit", "20s", "--backend", "sim", "--set", "sim.invariants=false"};
}

class Canaries : public RealRun, public testing::WithParamInterface<Canary> {};
INSTANTIATE_TEST_SUITE_P(
    All, Canaries,
    testing::Values(
        Canary{"LocalReads",
               {"--set", "raft.local-reads=true", "--nodes", "3", "--nemesis", "partition",
                "--sequences", "leader-isolated", "--time-limit", "120s", "--fail-fast"}},
        Canary{"EarlyAck", until_detected("raft.early-ack=true", "partition", "leader-isolated")},
        Canary{"BufferedAck", until_detected("raft.buffered-ack=true", "kill", "cluster-restart")},
        Canary{"UnsyncedAck",
               {"--set", "raft.unsynced-ack=true", "--nemesis", "power-loss", "--sequences", "cluster-restart",
                "--nodes", "3", "--rate", "300", "--time-limit", "120s", "--fail-fast"}},
        Canary{"WatchFromNow",
               {"--workload", "watch", "--set", "raft.watch-from-now=true", "--nodes", "3",
                "--nemesis", "none", "--time-limit", "6s", "--backend", "sim"}},
        Canary{"MemoryWatchFromNow",
               {"--target", "memory", "--workload", "watch", "--set", "memory.watch-from-now=5",
                "--time-limit", "6s"}},
        Canary{"MemoryLostWritesWatched",
               {"--target", "memory", "--workload", "watch", "--set", "memory.lost-writes=50",
                "--time-limit", "4s"}},
        Canary{"MemoryStaleReads",
               {"--target", "memory", "--set", "memory.stale-reads=50", "--time-limit", "4s"}},
        Canary{"MemoryLostWrites",
               {"--target", "memory", "--set", "memory.lost-writes=50", "--time-limit", "4s"}},
        Canary{"MemoryBlindCas",
               {"--target", "memory", "--set", "memory.blind-cas=50", "--time-limit", "4s"}}),
    [](const auto& param) { return std::string(param.param.name); });

TEST_P(Canaries, AreConvictedWithAWitnessOfAtMostSixOperations) {
  std::vector<std::string> options = GetParam().options;
  for (const std::string& option : options) ASSAY_SKIP_IF(missing_for_fault(option));
  options.insert(options.end(), {"--seed", "7", "--expect", "invalid"});
  const Ended ended = run_json(options);
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  const Value witness = ended.json()["witness"];
  EXPECT_LE(witness["operations"].as_array().size(), 6u) << witness.to_json();
  EXPECT_FALSE(witness["text"].is_null()) << witness.to_json();
}

TEST_F(RealRun, EtcdIsValidUnderPartitionsAndKills) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  const Ended ended = run_seeded(
      {"--target", "etcd", "--nodes", "3", "--nemesis", "partition,kill", "--time-limit", "20s"});
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  for (const char* kind : {"partition", "kill"})
    EXPECT_GE(ended.json()["faults"][kind].int_or("bit", 0), 1) << ended.out;
  // etcd keeps its connections through a short partition, so the agents see TCP back off.
  EXPECT_NE(text_of_file(latest("history.jsonl")).find(R"("backoff":[["n)"), std::string::npos);
  EXPECT_NE(text_of_file(latest("spec.json")).find("etcd.snapshot-count"), std::string::npos);
  EXPECT_NE(text_of_file(latest("nodes/n1/node.log")).find("starting an etcd server"),
            std::string::npos);
  expect_nothing_left();
}

TEST_F(RealRun, MembersOfEtcdHaveEqualHashesOnTheHostsNetworkToo) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  for (const char* compaction : {"off", "periodic:1s"}) {
    const Ended ended = run_json({"--target", "etcd", "--nodes", "3", "--net", "host", "--nemesis",
                                  "none", "--set", std::string("etcd.compaction=") + compaction,
                                  "--time-limit", "5s", "--seed", "1"});
    ASSERT_EQ(ended.code, 0) << compaction << ended.out << ended.err;
    const std::string history = text_of_file(latest("history.jsonl"));
    EXPECT_NE(history.find("\"f\":\"chain\""), std::string::npos) << compaction;
    expect_nothing_left();
  }
}

TEST_F(RealRun, SerializableReadsOfEtcdAreConvicted) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  const Ended ended = run_json({"--target", "etcd", "--nodes", "3", "--nemesis", "partition",
                                "--set", "etcd.serializable-reads=true", "--rate", "300",
                                "--time-limit", "120s", "--fail-fast", "--seed", "1"});
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
}

TEST_F(RealRun, EtcdThatRunsAlreadyIsTestedByItsAddresses) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  Program cluster(
      in_scratch({"run", "--target", "etcd", "--nodes", "3", "--net", "host", "--nemesis", "none",
                  "--time-limit", "120s", "--seed", "1", "--rate", "10"}));
  ASSERT_TRUE(eventually(
      [&] {
        return fs::exists(latest("history.jsonl")) &&
               text_of_file(latest("history.jsonl")).find("\"ok\"") != std::string::npos;
      },
      seconds(40)));
  std::string endpoints;
  for (const char* node : {"n1", "n2", "n3"}) {
    const std::string log = text_of_file(latest(std::string("nodes/") + node + "/node.log"));
    const size_t at = log.find("\"advertise-client-urls\":[\"http://");
    ASSERT_NE(at, std::string::npos) << log;
    const size_t begin = log.find("http://", at) + 7;
    endpoints += (endpoints.empty() ? "" : ",") + log.substr(begin, log.find('"', begin) - begin);
  }
  const Launch launch = in_scratch(
      {"run", "--out", scratch_.path() + "/outside", "--target", "etcd-endpoints", "--set",
       "etcd-endpoints.endpoints=" + endpoints, "--time-limit", "5s", "--seed", "1", "-v"});
  // Twice: what the first left in the store is not the second's.
  for (int i = 0; i < 2; ++i) {
    const Ended ended = e2e::run(launch);
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
    EXPECT_NE(ended.out.find("kill: etcd-endpoints starts no nodes"), std::string::npos)
        << ended.out;
  }
  cluster.signal(SIGTERM);
  cluster.wait(seconds(20));
}

TEST_F(RealRun, EndpointsThatDoNotAnswerAreTheEnvironmentsFailure) {
  const Ended ended =
      run_json({"--target", "etcd-endpoints", "--set", "etcd-endpoints.endpoints=127.0.0.1:1",
                "--time-limit", "2s", "--seed", "1"});
  EXPECT_EQ(ended.code, 255) << ended.out << ended.err;
  EXPECT_NE(ended.err.find("n1 at 127.0.0.1:1 does not answer"), std::string::npos) << ended.err;
}

TEST_F(RealRun, WithoutEtcdOneLineNamesThePackage) {
  Launch launch = in_scratch({"run", "--target", "etcd", "--time-limit", "2s", "--seed", "1",
                              "--nodes", "1", "--net", "host", "--nemesis", "none"});
  launch.env = {"PATH=" + scratch_.path()};
  const Ended ended = e2e::run(launch);
  EXPECT_EQ(ended.code, 255) << ended.out;
  EXPECT_NE(ended.err.find("package etcd-server"), std::string::npos) << ended.err;
}

class CanariesAtRest : public RealRun, public testing::WithParamInterface<const char*> {};
INSTANTIATE_TEST_SUITE_P(All, CanariesAtRest,
                         testing::Values("local-reads", "early-ack", "buffered-ack"),
                         [](const auto& param) {
                           std::string name = param.param;
                           name.erase(std::remove(name.begin(), name.end(), '-'), name.end());
                           return name;
                         });

TEST_P(CanariesAtRest, AreRightForOneClientWithoutFaults) {
  // The one worker is on n1.
  const Ended ended =
      run_simulated({"--set", "raft." + std::string(GetParam()) + "=true", "--nemesis", "none",
                "--concurrency", "1", "--nodes", "3", "--set", "raft.first-leader=n1", "--rate",
                "200", "--time-limit", "4s"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

struct Skipped {
  const char* name;
  const char* skip;  // what the agents leave out, and say that they have done
  std::vector<std::string> faults;
  const char* setting = "";
};

class SecretlyNotInstalled : public RealRun, public testing::WithParamInterface<Skipped> {};
INSTANTIATE_TEST_SUITE_P(
    All, SecretlyNotInstalled,
    testing::Values(
        Skipped{"OfLinks", "rule", {"partition", "loss", "rate", "reset", "disconnect", "delay"}},
        Skipped{"OfProcesses", "signal", {"pause", "kill", "crash-loop"}},
        Skipped{"OfWholeTrees", "signal", {"kill"}, "kill.tree=true"},
        Skipped{"OfControlGroupsAndClocks",
                "no-freeze,no-starve,no-memory-limit,no-clock",
                {"freeze", "starve", "memory-limit", "clock"}},
        Skipped{"OfDisks",
                "no-power-loss,no-disk-error,no-disk-full,no-disk-delay,no-corruption,no-crash-point",
                {"power-loss", "disk-error", "disk-full", "disk-delay", "corruption", "crash-point"}}),
    [](const auto& param) { return std::string(param.param.name); });

TEST_P(SecretlyNotInstalled, FaultsAreNeverReportedAsSurvived) {
  const Skipped& skipped = GetParam();
  std::string faults;
  for (const std::string& fault : skipped.faults) faults += (faults.empty() ? "" : ",") + fault;
  for (const std::string& fault : skipped.faults) ASSAY_SKIP_IF(missing_for_fault(fault));
  std::vector<std::string> arguments{"run", "--json",       "--nemesis", faults,   "--nodes",
                                     "3",   "--time-limit", "1s",        "--seed", "1"};
  if (*skipped.setting) arguments.insert(arguments.end(), {"--set", skipped.setting});
  Launch launch = in_scratch(arguments);
  launch.before_exec = [skip = std::string(skipped.skip)] {
    ::setenv("ASSAY_AGENT_SKIP", skip.c_str(), 1);
  };
  const Ended ended = e2e::run(launch);
  ASSERT_EQ(ended.code, 4) << ended.out << ended.err;
  for (const std::string& fault : skipped.faults) {
    const Value seen = ended.json()["faults"][fault];
    EXPECT_GE(seen.int_or("started", 0), 1) << fault << ended.out;
    EXPECT_EQ(seen.int_or("bit", -1), 0) << fault << ended.out;
  }
}

TEST_F(RealRun, FaultsOfLinksAreInForceBesideEachOtherBiteAndHeal) {
  const Ended ended = run_seeded(
      {"--nemesis", "loss:leader,rate:leader,reset:leader,disconnect:leader,partition:one",
       "--nodes", "3", "--time-limit", "15s", "--nemesis-interval", "5s", "--fault-duration",
       "3s"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  const std::string history = text_of_file(latest("history.jsonl"));
  for (const std::string kind : {"loss", "rate", "reset", "disconnect"}) {
    EXPECT_NE(history.find("start-" + kind), std::string::npos) << kind;
    EXPECT_NE(history.find("stop-" + kind), std::string::npos) << kind;
  }
  EXPECT_NE(history.find("\"bit\":true"), std::string::npos);
  EXPECT_EQ(history.find("\"installed\":false"), std::string::npos);
  EXPECT_EQ(history.find("\"healed\":false"), std::string::npos);
  expect_nothing_left();
}

TEST_F(RealRun, ProxiesOfLinksBiteAndHealOnOneAddress) {
  const Ended ended = run_seeded(
      {"--net", "loopback", "--nemesis",
       "partition:one,delay:one,reset:one,disconnect:one,stall:one", "--nodes", "3", "--time-limit",
       "8s"});
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  const Value faults = ended.json()["faults"];
  for (const char* kind : {"partition", "delay", "reset", "disconnect", "stall"}) {
    EXPECT_GE(faults[kind].int_or("bit", 0), 1) << kind << faults.to_json();
    EXPECT_EQ(faults[kind].int_or("healed", 0), faults[kind].int_or("installed", -1)) << kind;
  }
  expect_nothing_left();
}

TEST_F(RealRun, AWrongStoreIsConvictedThroughProxies) {
  const Ended ended =
      run_json({"--net", "loopback", "--set", "raft.local-reads=true", "--nemesis", "partition",
                "--nodes", "3", "--time-limit", "60s", "--seed", "1", "--fail-fast"});
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
}

TEST_F(RealRun, FaultsOfDisksBiteHealAndLoseNothingOfAStoreThatSyncs) {
  ASSAY_SKIP_IF(prerequisites::missing_fuse());
  const Ended ended =
      run_seeded({"--nemesis", "power-loss:one,disk-error:one,disk-full:one,disk-delay:one,corruption:one", "--set",
                  "power-loss.names=posix", "--nodes", "3", "--time-limit", "8s"});
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  const Value faults = ended.json()["faults"];
  for (const char* kind : {"power-loss", "disk-error", "disk-full", "disk-delay", "corruption"}) {
    EXPECT_GE(faults[kind].int_or("bit", 0), 1) << kind << faults.to_json();
    EXPECT_EQ(faults[kind].int_or("healed", 0), faults[kind].int_or("installed", -1)) << kind;
  }
  // Nothing is mounted any more; the data of a valid run is gone with it.
  const std::string run = fs::read_symlink(scratch_.path() + "/results/runs/latest").filename();
  EXPECT_EQ(text_of_file("/proc/self/mounts").find(run), std::string::npos);
  EXPECT_FALSE(fs::exists(latest("nodes/n1/data")));
  expect_nothing_left();
}

// Both ways in which a fault can be missing, told apart.
TEST_F(RealRun, AFaultThatANodeCannotHaveEndsTheRunBeforeItBegins) {
  for (const std::string kind : {"freeze", "clock"}) {
    Launch launch = in_scratch({"run", "--nemesis", kind, "--nodes", "3", "--time-limit", "8s"});
    launch.before_exec = [kind] { ::setenv("ASSAY_AGENT_SKIP", kind.c_str(), 1); };
    const Ended ended = e2e::run(launch);
    EXPECT_EQ(ended.code, 255) << ended.out << ended.err;
    EXPECT_NE(ended.err.find("\"" + kind + "\" is not possible on n"), std::string::npos)
        << ended.err;
    EXPECT_NE(ended.err.find("disabled for a test"), std::string::npos) << ended.err;
  }
}

class NodeFaultRuns : public RealRun, public testing::WithParamInterface<const char*> {};
INSTANTIATE_TEST_SUITE_P(All, NodeFaultRuns,
                         testing::Values("freeze", "crash-loop", "starve", "memory-limit", "clock"),
                         [](const auto& param) {
                           std::string name = param.param;
                           std::replace(name.begin(), name.end(), '-', '_');
                           return name;
                         });

TEST_P(NodeFaultRuns, TheSoundStoreSurvivesAndEveryFaultIsHealed) {
  const std::string kind = GetParam();
  ASSAY_SKIP_IF(missing_for_fault(kind));
  const Ended ended = run_seeded({"--nemesis", kind, "--nodes", "3", "--time-limit", "11s"});
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  const std::string history = text_of_file(latest("history.jsonl"));
  EXPECT_NE(history.find("\"bit\":true"), std::string::npos);
  EXPECT_EQ(history.find("\"healed\":false"), std::string::npos);
  if (kind == "clock") {
    EXPECT_NE(history.find("\"f\":\"clock\""), std::string::npos);
    EXPECT_NE(text_of_file(latest("report.html")).find("Offsets of the nodes"), std::string::npos);
  }
  expect_nothing_left();
}

TEST_F(RealRun, AnUnclaimedClockFaultIsRefusedWithTheReason) {
  const Ended ended =
      e2e::run(in_scratch({"run", "--target", "redis", "--nemesis", "clock", "--nodes", "3",
                           "--set", "redis.program=true", "--set", "redis.sentinel=true", "--set", "redis.cli=true"}));
  EXPECT_EQ(ended.code, 254) << ended.err;
  EXPECT_NE(ended.err.find("--set clock.method=auto"), std::string::npos) << ended.err;
}

TEST_F(RealRun, AnInterruptHealsSavesAndReports) {
  for (const int signal : {SIGINT, SIGTERM}) {
    Program program(in_scratch({"run", "--nodes", "3", "--time-limit", "60s", "--seed", "1"}));
    ASSERT_TRUE(eventually(
        [&] {
          return fs::exists(latest("history.jsonl")) &&
                 text_of_file(latest("history.jsonl")).find("start-") != std::string::npos;
        },
        seconds(40)));
    program.signal(signal);
    const Ended ended = program.wait(seconds(20));
    EXPECT_EQ(ended.code, 130) << ended.out << ended.err;
    EXPECT_TRUE(fs::exists(latest("report.html")));
    EXPECT_EQ(e2e::run(in_scratch({"check", "results/runs/latest"})).code, 2);
    expect_nothing_left();
    fs::remove_all(scratch_.path() + "/results");
  }
}

TEST_F(RealRun, PastItsDeadlineARunIsSavedAndUnknown) {
  const Ended ended = run_json({"--nodes", "3", "--time-limit", "60s", "--deadline", "6s", "--seed",
                                "1", "--nemesis", "none"});
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_NE(ended.json().text_or("reason", "").find("deadline"), std::string_view::npos)
      << ended.out;
  EXPECT_NE(text_of_file(latest("verdict.json")).find("a longer `--deadline`"), std::string::npos);
  expect_nothing_left();
}

TEST_F(RealRun, ADriverThatStoodStillSaysSo) {
  Program program(in_scratch({"run", "--nodes", "3", "--time-limit", "8s", "--seed", "1",
                              "--nemesis", "none", "--net", "host", "-v"}));
  ASSERT_TRUE(eventually(
      [&] { return text_of_file(latest("history.jsonl")).find("\"ok\"") != std::string::npos; },
      seconds(30)));
  program.signal(SIGSTOP);
  std::this_thread::sleep_for(seconds(2));  // the stall itself
  program.signal(SIGCONT);
  const Ended ended = program.wait();
  EXPECT_NE(ended.out.find("stalled"), std::string::npos) << ended.out;
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(RealRun, AStoreThatDiesAtItsStartIsTheSetUpsFailure) {
  fs::create_directory(scratch_.path() + "/bin");
  fs::copy_file(bin_dir() + "/assay-agent", scratch_.path() + "/bin/assay-agent");
  std::ofstream(scratch_.path() + "/bin/assay-raft")
      << "#!/bin/sh\necho no licence found >&2\nexit 3\n";
  fs::permissions(scratch_.path() + "/bin/assay-raft", fs::perms::all);
  const Ended ended =
      run_json({"--bin-dir", scratch_.path() + "/bin", "--nodes", "3", "--time-limit", "5s"});
  EXPECT_EQ(ended.code, 255) << ended.out << ended.err;
  const size_t named = ended.err.find(" exited before it responded");
  ASSERT_NE(named, std::string::npos) << ended.err;
  // The first exit ends the run, perhaps before the other nodes have printed anything.
  const std::string log = "nodes/" + ended.err.substr(named - 2, 2) + "/node.log";
  EXPECT_NE(text_of_file(latest(log)).find("no licence found"), std::string::npos) << ended.err;
  expect_nothing_left();
}

TEST_F(RealRun, APortInUseIsNamed) {
  Program holder(in_scratch({"run", "--net", "host", "--base-port", "24680", "--nodes", "1",
                             "--time-limit", "30s", "--nemesis", "none"}));
  ASSERT_TRUE(eventually(
      [&] {
        return fs::exists(latest("history.jsonl")) &&
               text_of_file(latest("history.jsonl")).find("\"ok\"") != std::string::npos;
      },
      seconds(30)));
  const Ended ended = run_json({"--net", "host", "--base-port", "24680", "--nodes", "1",
                                "--time-limit", "2s", "--nemesis", "none"});
  EXPECT_EQ(ended.code, 255) << ended.out;
  EXPECT_NE(ended.err.find("24680 is in use"), std::string::npos) << ended.err;
  holder.signal(SIGTERM);
  holder.wait(seconds(20));
}

TEST_F(RealRun, OfTwoRunsThatStartTogetherOneGetsThePorts) {
  const std::vector<std::string> arguments{
      "run",          "--net", "host",      "--base-port", "24780",  "--nodes", "1",
      "--time-limit", "2s",    "--nemesis", "none",        "--seed", "1"};
  Program one(in_scratch(arguments)), two(in_scratch(arguments));
  const Ended first = one.wait(), second = two.wait();
  EXPECT_EQ(std::min(first.code, second.code), 0) << first.err << second.err;
  EXPECT_EQ(std::max(first.code, second.code), 255) << first.out << second.out;
  EXPECT_NE((first.err + second.err).find("is in use"), std::string::npos);
}

// Hides nft from the program under test, in a mount namespace of its own.
class WithoutNft : public RealRun {
 protected:
  void SetUp() override {
    if (e2e::run({.argv = {"/bin/true"}, .before_exec = hide_nft}).code != 0)
      GTEST_SKIP() << "requires a mount namespace in which /usr/sbin/nft can be hidden";
  }
  Ended run_assay(std::vector<std::string> arguments) const {
    Launch launch = in_scratch(std::move(arguments));
    launch.before_exec = hide_nft;
    return e2e::run(launch);
  }

 private:
  static void hide_nft() {
    if (::unshare(CLONE_NEWNS) != 0 ||
        ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 ||
        ::mount("/dev/null", "/usr/sbin/nft", nullptr, MS_BIND, nullptr) != 0)
      ::_exit(119);
  }
};

TEST_F(WithoutNft, AnExplicitSandboxFailsAndNamesTheTool) {
  const Ended ended =
      run_assay({"run", "--net", "private", "--nodes", "3", "--time-limit", "5s", "--seed", "1"});
  EXPECT_EQ(ended.code, 255) << ended.out;
  EXPECT_NE(ended.err.find("nft not found"), std::string::npos) << ended.err;
  EXPECT_EQ(ended.out, "");
  expect_nothing_left();
}

TEST_F(WithoutNft, ARunFallsBackToLoopback) {
  const Ended ended = run_assay({"run", "--json", "--nodes", "3", "--nemesis", "partition:one",
                                 "--time-limit", "4s", "--min-faults", "3", "--seed", "19"});
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_NE(ended.err.find("using --net loopback"), std::string::npos) << ended.err;
  EXPECT_GE(ended.json()["faults"]["partition"].int_or("bit", 0), 1) << ended.out;
}

TEST_F(WithoutNft, CertifyFallsBackToLoopback) {
  const Ended ended = run_assay({"certify", "--target", "raft", "--plan"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_NE(ended.err.find("using --net loopback"), std::string::npos) << ended.err;
}

TEST_F(RealRun, AFullDiskForTheRunFolderIsTheEnvironmentsFailure) {
  ASSAY_SKIP_IF(prerequisites::missing_mounts());
  const std::string small = scratch_.path() + "/small";
  fs::create_directory(small);
  ASSERT_EQ(::mount("none", small.c_str(), "tmpfs", 0, "size=300k"), 0);
  const Ended ended =
      run_json({"--target", "memory", "--time-limit", "5s", "--rate", "5000", "--out", small});
  ::umount(small.c_str());
  EXPECT_EQ(ended.code, 255) << ended.out << ended.err;
  EXPECT_NE(ended.err.find("No space left"), std::string::npos) << ended.err;
}

// The points of a recorded history that tell when its load ended, and why; -1: it says nothing.
struct EndOfLoad {
  int64_t time = -1;   // of the phase that follows
  int64_t proof = -1;  // index of the line with which an anomaly was proven
};
EndOfLoad end_of_load(const std::string& path) {
  EndOfLoad end;
  auto history = read_history(path);
  EXPECT_TRUE(history.ok()) << history.error().message;
  for (const Observation& seen : history->observations()) {
    const Value& value = seen.op.value;
    if (seen.op.f == f::proof) end.proof = value.int_or("index", -1);
    if (seen.op.f == f::phase && value.text_or("phase", "") != "load" && end.time < 0)
      end.time = seen.op.time.count;
  }
  return end;
}

TEST_F(RealRun, FailFastEndsTheLoadAtAProvenAnomalyAndTheVerdictIsThatOfTheCheck) {
  const Ended ended = run_json({"--target", "memory", "--set", "memory.stale-reads=50",
                                "--time-limit", "120s", "--seed", "3", "--fail-fast"});
  ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_NE(ended.err.find("fail-fast: the violation on "), std::string::npos) << ended.err;
  const EndOfLoad end = end_of_load(latest("history.jsonl"));
  EXPECT_GE(end.proof, 0);
  EXPECT_LT(end.time, assay::seconds(120).count);
  EXPECT_NE(text_of_file(latest("history.jsonl")).find("\"phase\":\"end\""), std::string::npos);
  const Ended checked = e2e::run(in_scratch({"check", "--json", latest("history.jsonl")}));
  EXPECT_EQ(checked.code, 1) << checked.err;
  EXPECT_EQ(checked.json()["verdict"], ended.json()["verdict"]);
  EXPECT_EQ(checked.json()["reason"], ended.json()["reason"]);
  // Only a history that was read from a file has line numbers.
  EXPECT_EQ(std::regex_replace(checked.json()["witness"].to_json(), std::regex(R"("line":\d+,)"), ""),
            ended.json()["witness"].to_json());
  EXPECT_NE(text_of_file(latest("spec.json")).find("\"fail_fast\": true"), std::string::npos);
}

TEST_F(RealRun, FailFastLetsAHealthyRunTakeItsWholeTime) {
  const Ended ended = run_json({"--target", "memory", "--set", "memory.unknown-percent=2",
                                "--time-limit", "3s", "--seed", "3", "--fail-fast"});
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  const EndOfLoad end = end_of_load(latest("history.jsonl"));
  EXPECT_EQ(end.proof, -1);
  EXPECT_GE(end.time, assay::seconds(3).count);
}

TEST_F(RealRun, FailFastEndsTheLoadAfterASplitBrain) {
  const Ended ended = run_json({"--target", "naive-reachable-group", "--nodes", "3", "--workload", "set", "--nemesis", "partition",
                                "--nemesis-interval", "3s", "--fault-duration", "2s", "--time-limit", "120s", "--fail-fast"});
  ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
  // If both sides elect a leader in one term, that is proven first.
  EXPECT_THAT(ended.err, testing::ContainsRegex("is proven .(minority-silence|member-agreement)."));
  EXPECT_LT(end_of_load(latest("history.jsonl")).time, assay::seconds(120).count);
}

TEST_F(RealRun, FailFastHealsTheFaultsInForceAndGoesOnAsEver) {
  const Ended ended = run_json({"--set", "raft.local-reads=true", "--nemesis", "partition",
                                "--time-limit", "60s", "--seed", "1", "--fail-fast"});
  ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
  const EndOfLoad end = end_of_load(latest("history.jsonl"));
  EXPECT_GE(end.proof, 0);
  EXPECT_LT(end.time, assay::seconds(60).count);
  const Value faults = ended.json()["faults"]["partition"];
  EXPECT_EQ(faults.int_or("healed", 0), faults.int_or("installed", -1)) << ended.out;
  const std::string history = text_of_file(latest("history.jsonl"));
  for (const char* phase : {"heal", "recovery", "final", "end"})
    EXPECT_NE(history.find("\"phase\":\"" + std::string(phase) + "\""), std::string::npos) << phase;
  expect_nothing_left();
}

TEST_F(RealRun, ACampaignPassesFailFastOn) {
  const Ended ended = e2e::run(
      in_scratch({"run", "--target", "memory", "--set", "memory.stale-reads=50", "--time-limit",
                  "120s", "--seeds", "1..2", "--jobs", "2", "--fail-fast"}));
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_NE(ended.out.find("2 of 2 runs: 2 invalid"), std::string::npos) << ended.out;
  EXPECT_LT(end_of_load(latest("history.jsonl")).time, assay::seconds(120).count);
}

TEST_F(RealRun, IsRepeatedFromItsFolder) {
  const Ended first = run_json({"--target", "memory", "--set", "memory.stale-reads=50",
                                "--time-limit", "2s", "--seed", "3"});
  ASSERT_EQ(first.code, 1) << first.out << first.err;
  const Ended again = e2e::run(in_scratch({"rerun", "latest", "--times", "2"}));
  EXPECT_EQ(again.code, 1) << again.out << again.err;
  EXPECT_NE(again.out.find("reproduced 2 of 2"), std::string::npos) << again.out;
}

TEST_F(RealRun, SeveralSeedsGiveALineEachAndTheWorstCounts) {
  const Ended ended = e2e::run(in_scratch(
      {"run", "--target", "memory", "--time-limit", "1s", "--seeds", "1..4", "--jobs", "2"}));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_NE(ended.out.find("4 of 4 runs: 4 valid"), std::string::npos) << ended.out;
  const Ended stopped =
      e2e::run(in_scratch({"run", "--target", "memory", "--set", "memory.stale-reads=20",
                           "--time-limit", "1s", "--seeds", "1..50", "--stop-on", "invalid"}));
  EXPECT_EQ(stopped.code, 1) << stopped.out;
  EXPECT_EQ(stopped.out.find("50 of 50"), std::string::npos) << stopped.out;
}

TEST_F(RealRun, AScriptCutsAndHealsAsItSays) {
  std::ofstream(scratch_.path() + "/spec.json") << R"({
    "workload": "script", "nodes": 3, "nemesis": "none", "time_limit": "30s",
    "script": [
      {"wait": "leader", "for": "10s"},
      {"on": "n1", "f": "write", "key": "k", "value": 1, "as": "a"},
      {"nemesis": "cut", "from": "n1", "to": "n3"},
      {"on": "n2", "f": "cas", "key": "k", "value": [1, 2], "expected": "$a.revision"},
      {"nemesis": "heal"},
      {"wait": "converged", "for": "10s"},
      {"on": "n3", "f": "read", "key": "k"},
      {"nemesis": "cut", "from": "n2", "to": "n1"}
    ]})";
  const Ended ended = e2e::run(in_scratch({"run", "spec.json", "--json"}));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_NE(text_of_file(latest("history.jsonl")).find("start-partition"), std::string::npos);
}

TEST_F(RealRun, ACampaignThatIsKilledTakesItsRunsWithIt) {
  Program campaign(in_scratch(
      {"run", "--nodes", "1", "--nemesis", "none", "--time-limit", "60s", "--seeds", "1..3"}));
  ASSERT_TRUE(eventually([&] { return fs::exists(latest("history.jsonl")); }, seconds(30)));
  campaign.signal(SIGKILL);
  campaign.wait();
  const std::string run = fs::read_symlink(scratch_.path() + "/results/runs/latest").filename();
  EXPECT_TRUE(eventually([&] { return processes_of_run(run).empty(); }, seconds(10)));
}

TEST_F(RealRun, LeftRunningItHasAShellInEveryNodeAndEndsOnASignal) {
  Program program(in_scratch({"run", "--nodes", "3", "--time-limit", "2s", "--seed", "1",
                              "--nemesis", "none", "--leave-running"}));
  ASSERT_TRUE(program.wait_for(
      [](const Ended& e) { return e.err.find("left running") != std::string::npos; }, seconds(60)));
  const Ended shell = e2e::run(in_scratch({"shell", "latest", "n2", "--", "/bin/sh", "-c",
                                           "ip addr 2>/dev/null || /usr/sbin/ip addr"}));
  EXPECT_EQ(shell.code, 0) << shell.err;
  EXPECT_NE(shell.out.find("10."), std::string::npos) << shell.out;
  const Ended nowhere = e2e::run(in_scratch({"shell", "latest", "n4"}));
  EXPECT_EQ(nowhere.code, 254) << nowhere.err;
  program.signal(SIGTERM);
  const Ended ended = program.wait(seconds(20));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  expect_nothing_left();
}

TEST_F(RealRun, AReportIsMadeAgainFromTheFolderAlone) {
  ASSERT_EQ(run_json({"--target", "memory", "--time-limit", "1s", "--seed", "1"}).code, 0);
  for (const char* file : {"report.html", "junit.xml", "summary.md", "verdict.json"}) {
    const std::string before = text_of_file(latest(file));
    ASSERT_TRUE(fs::remove(latest(file)));
    if (std::string(file) == "verdict.json") std::ofstream(latest(file)) << before;
  }
  EXPECT_EQ(e2e::run(in_scratch({"check", "results/runs/latest"})).code, 0);
  for (const char* form : {"--html", "--junit", "--markdown"}) {
    EXPECT_EQ(e2e::run(in_scratch({"report", "latest", form})).code, 0) << form;
  }
  for (const char* file : {"report.html", "junit.xml", "summary.md"})
    EXPECT_GT(fs::file_size(latest(file)), 0u);
  const Ended json = e2e::run(in_scratch({"report", "latest", "--json"}));
  EXPECT_EQ(json.json().text_or("verdict", ""), "valid") << json.out;
  const Ended listed = e2e::run(in_scratch({"list", "runs"}));
  EXPECT_NE(listed.out.find("valid"), std::string::npos) << listed.out << listed.err;
}

}  // namespace
}  // namespace assay::e2e
