// Stock workloads and workload programs in runs and certificates.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class OwnWorkloads : public testing::Test {
 protected:
  void SetUp() override { ASSAY_SKIP_IF(prerequisites::missing_program("redis-server")); }

  void write(const std::string& name, const std::string& text) const {
    std::ofstream(scratch_.path() + "/" + name) << text;
  }
  void describe(const std::string& members) const {
    write(
        "one.json",
        R"({"name": "one", "nodes_max": 1, "client": {"protocol": "resp"}, "claims": {"read": "linearizable"},
      "start": ["redis-server", "--port", "{client_port}", "--protected-mode", "no"], )" +
            members + "}");
  }
  std::string expect_exit(int code, std::vector<std::string> arguments) const {
    Launch launch = assay(std::move(arguments));
    launch.folder = scratch_.path();
    const Ended ended = run(launch);
    EXPECT_EQ(ended.code, code) << ended.out << ended.err;
    return ended.out + ended.err;
  }

  ScratchFolder scratch_;
};

TEST_F(OwnWorkloads, StockOnesPassWithTheirOwnCallsAndOnCompareAndSet) {
  for (const std::string ops : {"", R"("ops": ["read", "write", "cas"], )"}) {
    describe(ops + R"("workloads": {"set": {}, "counter": {}, "bank": {}, "unique-ids": {}})");
    EXPECT_THAT(expect_exit(0, {"try", "./one.json"}), testing::HasSubstr("workload unique-ids"));
    expect_exit(0, {"run", "--target", "./one.json", "--workload", "bank", "--nemesis", "none",
                    "--time-limit", "1s"});
  }
  expect_exit(0, {"run", "--target", "memory", "--workload", "long-fork", "--time-limit", "1s"});
}

TEST_F(OwnWorkloads, StockOnesNoticeAStoreThatForgets) {
  describe(R"("scratch": [])");
  for (const std::string workload : {"set", "counter", "unique-ids"})
    EXPECT_THAT(expect_exit(1, {"run", "--target", "./one.json", "--workload", workload,
                                "--nemesis", "kill", "--time-limit", "1s", "--max-faults", "1"}),
                testing::HasSubstr("(workload/" + workload + ")"));
}

TEST_F(OwnWorkloads, EachProgramHasItsRowAndOnlyANamedOneRunsLater) {
  write("model.py", R"(import sys
from assay_workload import *
open("ran", "w")
class W(Workload):
    def next(self, random, index): return random.choice([("read", None), ("write", index % 5)])
    def step(self, s, f, v): return (s, s) if f == "read" else (v + len(sys.argv) - 1, v)
serve(W))");
  describe(R"("ops": [], "workloads": {
    "right": {"command": ["python3", "{bin}/model.py"], "ops": {"write": "changes", "read": "observes"}},
    "wrong": {"command": ["python3", "{bin}/model.py", "x"], "ops": {"write": "changes", "read": "observes"}}})");
  write(
      "p.json",
      R"({"cases": [{"name": "w", "each_listed_workload": true, "nemesis": "pause", "time_limit": "2s", "rate": 200}]})");
  EXPECT_THAT(expect_exit(1, {"try", "./one.json"}),
              testing::HasSubstr("the model's read returns"));
  const std::string said = expect_exit(1, {"certify", "--control-time=0", "--target", "./one.json",
                                           "--profile", "p.json", "--out", "c", "-v"});
  EXPECT_THAT(said, testing::ContainsRegex("\n +VALID +Workload: right"));
  EXPECT_THAT(said, testing::HasSubstr("the store violates workload/wrong"));
  expect_exit(0, {"run", "--target", "./one.json", "--nemesis", "none", "--time-limit", "1s"});

  EXPECT_TRUE(std::filesystem::remove(scratch_.path() + "/ran"));
  EXPECT_THAT(
      expect_exit(0, {"verify", "--genuine", "c/latest"}),
      testing::ContainsRegex("2 of a workload program.*verified, but nothing was checked again"));
  expect_exit(0, {"verify", "--program", "model.py", "--program", "/usr/bin/redis-server",
                  "c/latest", "--expect", "invalid", "--profile", "p.json"});
  for (const char* demand : {"--backend=sim", "--profile=quick", "--program=p.json"})
    EXPECT_THAT(expect_exit(5, {"verify", "c/latest", "--expect=invalid", demand}),
                testing::HasSubstr("NOT ACCEPTED"));
  expect_exit(2, {"check", "latest"});
  expect_exit(0, {"report", "latest"});
  EXPECT_FALSE(std::filesystem::exists(scratch_.path() + "/ran"));
  expect_exit(0, {"check", "latest", "--model", "./model.py"});

  EXPECT_THAT(expect_exit(0, {"verify", "--genuine", "c/latest", "--model", "right=model.py"}),
              testing::HasSubstr("verified, but 1 history was not checked again"));
  EXPECT_THAT(expect_exit(5, {"verify", "--genuine", "c/latest", "--model", "model.py"}),
              testing::HasSubstr("verdict: expected invalid, found valid"));
  expect_exit(255, {"verify", "--genuine", "c/latest", "--model", "/bin/true"});
}

TEST_F(OwnWorkloads, TheStartersProgramPasses) {
  expect_exit(0, {"init", "s", "--workload"});
  expect_exit(0, {"run", "--target", "s/s.json", "--workload", "getset", "--nodes", "2",
                  "--nemesis", "none", "--time-limit", "1s"});
}

TEST_F(OwnWorkloads, AProgramFollowsTokensAndEndsTheLoadAtItsViolation) {
  write("client.py", R"(import os, socket
from assay_client import *
print("a banner", flush=True)
class C(Session):
    def connect(self):
        self.redis = socket.create_connection((self.host, self.port), self.time_left()).makefile("rwb", 0)
    def perform(self, request):
        os.write(1, b'{"id": 1, "type": "noise"}')
        self.redis.write(f"INCRBY {request['key']} {int(request['f'] == 'cas')}\r\n".encode())
        return {"value": 2**64 + int(self.redis.readline()[1:])}
serve(C))");
  write("model.py", R"(from assay_workload import *
class W(Workload):
    initial = 2**64
    def next_after(self, random, index, earlier):
        return random.choice(["cas", "get"]), earlier[-1].result if earlier else None
    def next_states(self, state, call):
        state += call.f == "cas"
        if (call.value or 0) <= state and call.returned(state): yield state
serve(W))");
  write(
      "own.json",
      R"({"name": "own", "nodes_max": 1, "ops": [], "claims": {"read": "linearizable"}, "scratch": [],
    "start": ["redis-server", "--port", "{client_port}", "--protected-mode", "no"],
    "client": {"command": ["python3", "{bin}/client.py"], "concurrent": true},
    "workloads": {"tokens": {"command": ["python3", "{bin}/model.py"], "ops": {"cas": "changes", "get": "observes"}}}})");
  EXPECT_THAT(expect_exit(0, {"try", "./own.json"}),
              testing::HasSubstr("breaks before the response: cas"));
  expect_exit(0, {"run", "--target=./own.json", "--rate=200", "--fail-fast", "--nemesis=pause",
                  "--time-limit=2s"});
  EXPECT_THAT(
      expect_exit(0, {"convert", "results/runs/latest/history.jsonl", "--to", "edn", "-o", "-"}),
      testing::ContainsRegex(":invoke[^\n]*:value 184467440737095516"));
  // Without --fail-fast, this would outlast the test.
  expect_exit(1, {"run", "--target=./own.json", "--rate=200", "--fail-fast", "--nemesis=kill",
                  "--nemesis-interval=1s", "--time-limit=9m"});
}

TEST_F(OwnWorkloads, AProgramSeesTheKeysThatTheStoreSees) {
  write("client.py", R"(from assay_client import *
class C(Session):
    def connect(self): pass
    def perform(self, request): return {"value": request["key"]}
serve(C))");
  write("model.py", R"(from assay_workload import *
class W(Workload):
    def next(self, random, index): return random.choice(["create", "name"]), None
    def next_states(self, state, call):
        if call.returned(call.key): yield state
serve(W))");
  Program listener({.argv = {"/usr/bin/env", "python3", "-c", R"(import socket
server = socket.create_server(("127.0.0.1", 0))
print(server.getsockname()[1], end="", flush=True)
while True: server.accept())"}});
  std::string port;
  ASSERT_TRUE(listener.wait_for([&](const Ended& so_far) { return !(port = so_far.out).empty(); },
                                std::chrono::seconds(60)));
  const std::map<std::string, std::string> key_by_cluster = {
      {R"("start": ["redis-server", "--port", "{client_port}"])", "w2-k"},
      {R"("endpoints": "127.0.0.1:)" + port + '"', "assay/[0-9a-f]+/w2-k"}};
  for (const auto& [cluster, key] : key_by_cluster) {
    write("own.json", "{" + cluster + R"(,
      "name": "own", "nodes_max": 1, "ops": [], "claims": {"read": "linearizable"},
      "client": {"command": ["python3", "{bin}/client.py"], "concurrent": true},
      "workloads": {
        "a": {"command": ["python3", "{bin}/model.py"], "ops": {"create": "changes", "name": "observes"}},
        "ttl": {"command": ["python3", "{bin}/model.py"], "ops": {"create": "changes", "name": "observes"}}}})");
    expect_exit(0, {"run", "--target=./own.json", "--workload=a", "--beside=ttl", "--rate=200",
                    "--nemesis=none", "--time-limit=1s"});
    std::string histories;
    for (const auto& run : std::filesystem::directory_iterator(scratch_.path() + "/results/runs"))
      histories += text_of_file(run.path() / "history.jsonl");
    EXPECT_THAT(histories, testing::ContainsRegex(R"("value":")" + key));
  }
}

TEST_F(OwnWorkloads, AMistakeInTheDescriptionIsAnInputError) {
  for (const std::string workloads :
       {R"("x": {})", R"("long-fork": {})",
        R"("x": {"command": ["p"], "ops": {"write": "changes"}})",
        R"("register": {"command": ["p"], "ops": {"read": "observes"}})",
        R"("x": {"command": ["p"], "ops": {"zrange": "observes"}})"}) {
    describe(R"("workloads": {)" + workloads + "}");
    EXPECT_THAT(expect_exit(254, {"try", "./one.json"}), testing::HasSubstr(": workloads."));
  }
}

}  // namespace
}  // namespace assay::e2e
