// A result counts only the restarts and interruptions that happened, and the programs that ran.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "checkers/base/formatting.h"
#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

using testing::HasSubstr;
using testing::Not;

class WhatHappened : public testing::Test {
 protected:
  // A script starts the store, which is a copy of the rehearsal that the description does not name.
  void describe(const std::string& script, const std::string& more = "") const {
    std::filesystem::copy_file(bin_dir() + "/exec-rehearsal", path("stored"),
                               std::filesystem::copy_options::skip_existing);
    std::ofstream(path("stored"), std::ios::app) << "another hash";
    std::ofstream(path("node.sh")) << "set -- \"${0%/*}/stored\" serve \"$@\"\n" << script << "\n";
    std::ofstream(path("s.json"))
        << R"({"name": "s", "nodes_max": 1, "start": ["sh", "{bin}/node.sh", "{node}",
              "{folder}/data/state", "{peers:{node}={address}:{client_port}}"], "client": [")"
        << bin_dir() << R"(/exec-rehearsal", "client"],
              "claims": {"read": "linearizable", "durable": "process"},
              "errors": {"refused": {"definite": true}})"
        << more << "}\n";
  }
  std::string path(const std::string& name) const { return scratch_.path() + "/" + name; }
  Ended command(const std::vector<std::string>& arguments) const {
    Launch launch = assay(arguments);
    launch.folder = scratch_.path();
    return run(launch);
  }
  Ended run_with(std::vector<std::string> options) const {
    options.insert(options.begin(), {"run", "--target=./s.json", "--nodes=1", "--seed=1", "-v",
                                     "--rate=200", "--time-limit=1s", "--sequences=none"});
    return command(options);
  }
  Ended restart() const { return run_with({"--nemesis=restart", "--max-faults=1"}); }

  ScratchFolder scratch_;
};

constexpr const char* kDeafToTerm = R"(trap '' TERM; echo $$ >s.pid; exec "$@")";

TEST_F(WhatHappened, ARestartThatEndsInSigkillIsNone) {
  // In the second, the script ends at once and its server does not.
  for (const char* script : {kDeafToTerm, R"((trap '' TERM; exec "$@") & wait)"}) {
    describe(script, R"(, "shutdown": {"within": "200ms"})");
    const Ended ended = restart();
    EXPECT_EQ(ended.code, 4) << ended.out << ended.err;
    EXPECT_THAT(ended.out, testing::ContainsRegex("restart:.*took.*effect.*0.*was.*killed"));
  }
  describe(kDeafToTerm, R"j(, "shutdown": {"command": ["sh", "-c", "kill -9 $(cat s.pid)"]})j");
  EXPECT_EQ(restart().code, 4);
}

TEST_F(WhatHappened, ASignalThatEndsAStartIsNoRestart) {
  describe(fmt::format("sleep 0.3; {}", kDeafToTerm), R"(, "shutdown": {"within": "200ms"})");
  const Ended ended = run_with({"--nemesis=kill,restart", "--episodes=kill+restart"});
  EXPECT_THAT(ended.out, testing::ContainsRegex("restart [0-9]+ .0 took")) << ended.err;
}

TEST_F(WhatHappened, ADescriptionSaysHowItsStoreShutsDown) {
  for (const char* how :
       {R"("signal": "INT")", R"j("command": ["sh", "-c", "kill -USR1 $(cat s.pid)"])j"}) {
    describe(kDeafToTerm, fmt::format(R"(, "shutdown": {{{}}})", how));
    const Ended ended = restart();
    EXPECT_EQ(ended.code, 0) << how << ended.out << ended.err;
  }
}

TEST_F(WhatHappened, SeveralDaemonsStopInOrderOnlyAtSigterm) {
  describe(R"(exec "$@")", R"(, "daemons": {"a": ["sleep", "9"]}, "shutdown": {"signal": "INT"})");
  const Ended ended = restart();
  EXPECT_EQ(ended.code, 254);
  EXPECT_THAT(ended.err, HasSubstr(R"(expected only "within" beside "daemons")"));
}

TEST_F(WhatHappened, AFullQuotaIsNotTheStoresFault) {
  describe(R"sh("$@" & until [ -s data/state ]; do sleep 0.05; done
                echo "write: disk quota exceeded"; exit 1)sh");
  const Ended ended = run_with({"--nemesis=none"});
  EXPECT_EQ(ended.code, 255) << ended.out << ended.err;
  EXPECT_THAT(ended.err, HasSubstr("Disk quota exceeded"));
}

TEST_F(WhatHappened, AFaultIsDuringAnActionOnlyIfItLandedInside) {
  describe(R"(exec "$@")", R"(, "actions": {"slow": {"command": ["sleep", "0.6"], "once": false},
      "brief": {"command": ["true"], "once": false}},
      "faults": {"lag": {"begin": ["sh", "-c", "sleep 0.5; touch on"], "end": ["rm", "-f", "on"],
                         "verify": ["test", "-e", "on"]}})");
  const Ended slow = run_with({"--nemesis=slow,kill", "--episodes=slow+kill"});
  EXPECT_EQ(slow.code, 0) << slow.out << slow.err;
  EXPECT_THAT(text_of_file(path("results/runs/latest/verdict.json")),
              HasSubstr("1 of 1 fault pairs"));
  const Ended brief = run_with({"--nemesis=brief,lag", "--episodes=brief+lag"});
  EXPECT_EQ(brief.code, 0) << brief.out << brief.err;
  EXPECT_THAT(text_of_file(path("results/runs/latest/verdict.json")),
              testing::AllOf(HasSubstr("0 of 1 fault pairs"),
                             HasSubstr("brief+lag (the action ended first)")));
}

TEST_F(WhatHappened, AScriptsCrashPointCountsOnlyIfItCame) {
  ASSAY_SKIP_IF(prerequisites::missing_fuse());
  describe(R"(exec "$@")");
  // The compare-and-set never succeeds, and so gives the fault time to be armed.
  std::ofstream(path("spec.json")) << R"({"target": "./s.json", "workload": "script", "nodes": 1,
      "nemesis": "none", "seed": 1, "script": [{"on": "n1", "f": "write", "key": "k", "value": 0},
      {"nemesis": "begin", "fault": "crash-point", "node": "n1", "async": true},
      {"on": "n1", "f": "cas", "key": "k", "value": [8, 9], "until_ok": "1s"},
      {"on": "n1", "f": "write", "key": "k", "value": 1},
      {"wait": "answers"}, {"nemesis": "end", "fault": "crash-point"},
      {"on": "n1", "f": "read", "key": "k", "until_ok": "5s"}]})";
  const Ended came = command({"run", "spec.json"});
  EXPECT_EQ(came.code, 0) << came.out << came.err;
  EXPECT_THAT(came.out, HasSubstr("crash-point 1 (all took effect)"));
  const Ended never =
      command({"run", "spec.json", "--set=crash-point.at=before sync no following write no"});
  EXPECT_EQ(never.code, 4) << never.out << never.err;
  EXPECT_THAT(never.out, HasSubstr("the script's crash-point did not"));
}

TEST_F(WhatHappened, OnlyAProgramThatRanIdentifiesTheStore) {
  describe(R"("$@")", R"(, "install": ["/bin/true"])");
  std::ofstream(path("p.json"))
      << R"({"cases": [{"name": "one", "nodes": 1, "nemesis": "none", "time_limit": "1s"}]})";
  command({"certify", "--target=./s.json", "--profile=./p.json", "--case=one", "--out=c"});
  const auto verify = [this](const std::string& program) {
    const Ended ended = command({"verify", "c/latest", "--program", program});
    return ended.out + ended.err;
  };
  EXPECT_THAT(verify("stored"),
              testing::AllOf(HasSubstr("verified: "), Not(HasSubstr("--program:")),
                             Not(HasSubstr("certified hashes"))));
  for (const char* other : {"/bin/sh", "/bin/true", "s.json"})
    EXPECT_THAT(verify(other), HasSubstr("--program: expected a program that was the store"));
}

}  // namespace
}  // namespace assay::e2e
