// `assay try`: clients that are right conform, and each classic mistake is named.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "checkers/base/formatting.h"
#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

class Try : public testing::Test {
 protected:
  Ended try_target(const std::string& target) const {
    Launch launch = assay({"try", target, "--json"});
    launch.folder = scratch_.path();
    return e2e::run(launch);
  }
  // The example in a folder of its own, with one line of one file changed.
  void copy_example(const std::string& file, const std::string& from, const std::string& to) const {
    fs::copy(source_dir() + "/targets/adapters/examples/etcd", folder(),
             fs::copy_options::recursive);
    if (file.empty()) return;
    std::string text = text_of_file(folder() + "/" + file);
    const size_t at = text.find(from);
    ASSERT_NE(at, std::string::npos) << "the example no longer has: " << from;
    text.replace(at, from.size(), to);
    std::ofstream(folder() + "/" + file) << text;
  }
  std::string folder() const { return scratch_.path() + "/example"; }

  ScratchFolder scratch_;
};

std::string step_of(const Value& result, const std::string& grade, const std::string& words) {
  for (const Value& step : result["steps"].as_array()) {
    const std::string seen(step.text_or("seen", ""));
    const std::string all = std::string(step.text_or("step", "")) + " | " + seen + " | " +
                            std::string(step.text_or("mend", ""));
    if (step.text_or("grade", "") == grade && all.find(words) != std::string::npos) return all;
  }
  return "";
}

TEST_F(Try, TheBundledTargetsConform) {
  for (const char* target : {"memory", "raft"}) {
    const Ended ended = try_target(target);
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
    EXPECT_EQ(ended.json()["conforms"], Value(true)) << ended.out;
  }
}

TEST_F(Try, EtcdConforms) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  const Ended ended = try_target("etcd");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(Try, RedisConforms) {
  ASSAY_SKIP_IF(prerequisites::missing_program("redis-server"));
  ASSAY_SKIP_IF(prerequisites::missing_program("redis-sentinel"));
  const Ended ended = try_target("redis");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(Try, AGoodClientProgramConforms) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  ASSAY_SKIP_IF(prerequisites::missing_program("python3"));
  copy_example("", "", "");
  const Ended ended = try_target(folder() + "/etcd.json");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_GE(ended.json()["steps"].as_array().size(), 12u) << ended.out;
  for (const char* step : {"delete |", "list |", "transaction |", "watch |", "after a compaction |", "status |", "hash |", "membership commands |"})
    EXPECT_NE(step_of(ended.json(), "fine", step), "") << step << ended.out;
  for (const char* fault : {"compact", "defragment", "no-space"})
    EXPECT_NE(step_of(ended.json(), "fine", std::string("custom fault ") + fault), "") << ended.out;
}

TEST_F(Try, TheStarterConformsAlsoWithTwoRequestsAndWithout64BitIntegers) {
  ASSAY_SKIP_IF(prerequisites::missing_program("python3"));
  ASSERT_EQ(e2e::run(assay({"init", folder()})).code, 0);
  for (const std::string& taken_or_bad : {folder(), folder() + " x"})
    EXPECT_EQ(e2e::run(assay({"init", taken_or_bad})).code, 254);
  const Ended plain = try_target(folder() + "/example.json");
  EXPECT_EQ(plain.code, 0) << plain.out << plain.err;

  for (const char* step : {"concurrent sessions |", "one session is stuck |", "cost per operation |"})
    EXPECT_NE(step_of(plain.json(), "fine", step), "") << step << plain.out;

  // The client of b1c5eba, which has one program per worker, with a store that speaks its protocol.
  fs::copy(source_dir() + "/harness/e2e/testdata/flawed/store.py", folder() + "/lines.py");
  std::ofstream(folder() + "/example.json") << R"({"name": "example",
    "start": ["python3", "{bin}/lines.py", "{address}:{client_port}", "{peers:{address}:{client_port}}", "{folder}", "none"],
    "client": ["python3", "{bin}/client.py"], "ops": ["read", "write", "cas", "delete"],
    "claims": {"read": "linearizable", "durable": "process", "failover": false, "quorum_writes": false}})";
  std::string client = text_of_file(source_dir() + "/harness/e2e/testdata/released_client.txt");
  client.insert(client.rfind("main()"), R"(
def perform(connection, request, send=perform):
    if type(request.get("value")) is int:
        request["value"] = int(float(request["value"]))
    try:
        send(connection, {**request, "f": "read"})
    except (OSError, ValueError):
        return {"type": "fail", "error": {"class": "unavailable"}}
    return send(connection, request)
)");
  // Without this, a connection that failed in the first request would be used again.
  client.insert(client.find("        print(json"), "        if response['type'] != 'ok': connection = None\n");
  std::ofstream(folder() + "/client.py") << client;
  const Ended ended = try_target(folder() + "/example.json");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_NE(step_of(ended.json(), "fine", "before the response: cas | info"), "") << ended.out;
  EXPECT_NE(step_of(ended.json(), "not tried", "64-bit"), "") << ended.out;
}

TEST_F(Try, AMissingMethodIsNamed) {
  ASSAY_SKIP_IF(prerequisites::missing_program("python3"));
  ASSERT_EQ(e2e::run(assay({"init", folder()})).code, 0);
  std::string text = text_of_file(folder() + "/example.json");
  std::ofstream(folder() + "/example.json") << text.insert(text.find(R"("read", )"), R"("list", )");
  const Ended ended = try_target(folder() + "/example.json");
  EXPECT_EQ(ended.code, 1) << ended.err;
  EXPECT_NE(step_of(ended.json(), "wrong", "no attribute 'list_keys'"), "") << ended.out;
}

TEST_F(Try, AStoreThatKeepsATokenIsToldTheClaim) {
  ASSAY_SKIP_IF(prerequisites::missing_program("python3"));
  ASSERT_EQ(e2e::run(assay({"init", folder()})).code, 0);
  const auto append_to = [&](const char* file, const std::string& anchor, const char* more) {
    std::string text = text_of_file(folder() + file);
    std::ofstream(folder() + file) << text.replace(text.find(anchor), anchor.size(), anchor + more);
  };
  append_to("/store.py", R"(if "set" in command)", R"( and json.dumps(command["set"]) != text)");
  EXPECT_NE(step_of(try_target(folder() + "/example.json").json(), "wrong", "no_op_keeps_token"), "");
  append_to("/example.json", R"("claims": {)", R"("no_op_keeps_token": true,)");
  EXPECT_NE(step_of(try_target(folder() + "/example.json").json(), "fine", "keeps its version token"), "");
}

TEST_F(Try, TheGoStarterConforms) {
  for (const char* program : {"python3", "go"}) {
    ASSAY_SKIP_IF(prerequisites::missing_program(program));
  }
  ASSERT_EQ(e2e::run(assay({"init", folder(), "--language", "go"})).code, 0);
  const Ended built = e2e::run({.argv = {"/bin/sh", "-c", "HOME=${HOME:-$PWD} GOPROXY=off go build"}, .folder = folder()});
  ASSERT_EQ(built.code, 0) << built.err;
  const Ended ended = try_target(folder() + "/example.json");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(Try, TheJavaStarterConforms) {
  for (const char* program : {"python3", "javac"}) {
    ASSAY_SKIP_IF(prerequisites::missing_program(program));
  }
  const Ended made = e2e::run(assay({"init", folder(), "--language", "java"}));
  ASSERT_EQ(made.code, 0) << made.err;
  const size_t step = made.out.find("(cd ");
  const Ended built = e2e::run({.argv = {"/bin/sh", "-c", made.out.substr(step, made.out.find('\n', step) - step)}});
  ASSERT_EQ(built.code, 0) << built.err;
  const Ended ended = try_target(folder() + "/example.json");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(Try, SessionsThatWaitForEachOtherAreNamed) {
  ASSAY_SKIP_IF(prerequisites::missing_program("python3"));
  ASSERT_EQ(e2e::run(assay({"init", folder()})).code, 0);
  const std::string client = text_of_file(folder() + "/client.py");
  // What follows the TCP connect, the method under one lock, and where a session then blocks others.
  const char* handshake = "self.call('/kv', {'key': 'handshake'})";
  const std::tuple<std::string, std::string, std::string> rows[] = {
      {"time.sleep(0.02)", "perform", "connecting"},
      {handshake, "connect", "connecting"},
      {handshake, "perform", "reading"},
      {"pass", "write", "writing"}};
  for (const auto& [after_connect, method, where] : rows) {
    std::ofstream(folder() + "/client.py") << std::string(client).insert(client.rfind("serve("), fmt::format(R"(import threading, time
def connect(self, plain=Store.connect):
    plain(self)
    {0}
Store.connect = connect
def locked(*arguments, plain=Store.{1}, lock=threading.Lock()):
    with lock:
        return plain(*arguments)
Store.{1} = locked
)", after_connect, method));
    const Ended ended = try_target(folder() + "/example.json");
    EXPECT_NE(step_of(ended.json(), "wrong", "had to wait while one was stuck " + where), "") << ended.out << ended.err;
  }
}

TEST_F(Try, ASlowConnectIsNotTakenForWaiting) {
  ASSAY_SKIP_IF(prerequisites::missing_program("python3"));
  ASSERT_EQ(e2e::run(assay({"init", folder()})).code, 0);
  std::string client = text_of_file(folder() + "/client.py");
  client.insert(client.find("        self.http = "), "        __import__('time').sleep(0.45)\n");
  std::ofstream(folder() + "/client.py") << client;
  const Ended ended = try_target(folder() + "/example.json");
  EXPECT_NE(step_of(ended.json(), "not tried", "one session is stuck |"), "") << ended.out << ended.err;
}

TEST_F(Try, ACrashOfTheServerIsReportedWithItsRequestAndLog) {
  ASSAY_SKIP_IF(prerequisites::missing_program("python3"));
  ASSERT_EQ(e2e::run(assay({"init", folder()})).code, 0);
  const std::string store = text_of_file(folder() + "/store.py");
  const auto try_with = [&](const std::string& before, const std::string& code) {
    std::ofstream(folder() + "/store.py") << std::string(store).insert(store.find(before), code);
    return try_target(folder() + "/example.json");
  };
  const Ended ended = try_with("    with lock:", "    if command.get('set') == 1.5:\n        print('no floats', flush=True)\n        os._exit(7)\n");
  ASSERT_EQ(ended.code, 1) << ended.out << ended.err;
  const Value result = ended.json();
  const Value& crash = result["steps"].as_array().back();
  EXPECT_EQ(crash.text_or("step", ""), "the server crashed");
  EXPECT_THAT(std::string(crash.text_or("seen", "")),
              testing::AllOf(HasSubstr("n1 exited with 7 in the step \"unusual values\""), HasSubstr("the value 1.5")));
  EXPECT_THAT(crash["log"].to_json(), HasSubstr("no floats"));
  EXPECT_EQ(step_of(result, "weak", ""), "") << "the client did nothing wrong";

  const Ended restarted = try_with("os.makedirs", "if os.path.exists(directory + '/store.db'): sys.exit('cannot recover')\n");
  ASSERT_EQ(restarted.code, 1) << restarted.out << restarted.err;
  EXPECT_NE(step_of(restarted.json(), "wrong", "n1 exited with 1 in the step \"the server is restarted\""), "") << restarted.out;

  EXPECT_EQ(try_with("os.makedirs", "sys.exit('never starts')\n").code, 255);
}

struct Mistake {
  const char* name;
  const char* file;
  const char* from;
  const char* to;
  const char* grade;
  const char* words;
};
void PrintTo(const Mistake& mistake, std::ostream* out) { *out << mistake.name; }

constexpr Mistake kMistakes[] = {
    {"ATimeOutThatIsCalledAFailure", "etcd_client.py", "serve(Etcd)",
     "Etcd.outcome_of = lambda self, error: Fail('timeout')\nserve(Etcd)", "wrong", "a timeout is not a definite failure"},
    {"AHiddenRetry", "etcd_client.py", "serve(Etcd)",
     "def post(self, path, body, once=Etcd.post):\n"
     "    try:\n"
     "        return once(self, path, body)\n"
     "    except ConnectionError:\n"
     "        self.connect()\n"
     "        return once(self, path, body)\n"
     "Etcd.post = post\nserve(Etcd)",
     "wrong", "hidden retry"},
    {"ALostArgument", "etcd_client.py", R"(result = {"revision")", R"(result = {"value": None, "revision")",
     "wrong", "the value null"},
    {"ARefusalThatIsCalledUnknown", "etcd_client.py", "self.http = self.new_connection()",
     "self.http = http.client.HTTPConnection(self.host, self.port, self.time_left())", "weak", "nothing was sent"},
    {"AMismatchThatIsCalledUnknown", "etcd_client.py", "raise Fail(kind, at=at, current=tokens[key])",
     "raise Code(kind)", "weak", "a mismatch is a definite failure"},
    {"AMembershipCommandThatDoesNothing", "etcd.json", R"("list": ["python3",)", R"("list": ["true",)", "wrong",
     "check the \"membership\" commands"},
    {"AFaultOfItsOwnThatIsNeverSeenInForce", "etcd_fault.py", "sys.exit(0 if alarms() else",
     "sys.exit(1 if alarms() else", "wrong", "\"verify\" must exit 0 while the fault is active"},
};

class Mistakes : public Try, public testing::WithParamInterface<Mistake> {};
INSTANTIATE_TEST_SUITE_P(Of, Mistakes, testing::ValuesIn(kMistakes),
                         [](const auto& info) { return std::string(info.param.name); });

TEST_P(Mistakes, AreNamed) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  ASSAY_SKIP_IF(prerequisites::missing_program("python3"));
  const Mistake& mistake = GetParam();
  copy_example(mistake.file, mistake.from, mistake.to);
  const Ended ended = try_target(folder() + "/etcd.json");
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_NE(step_of(ended.json(), mistake.grade, mistake.words), "") << ended.out << ended.err;
}

}  // namespace
}  // namespace assay::e2e
