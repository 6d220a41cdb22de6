#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "targets/adapters/exec/exec_client.h"
#include "targets/testing/testing_loop.h"

namespace assay::exec {
namespace {

// A read returns [pid, closed sessions], except that these keys misbehave.
constexpr const char* kConcurrentScript = R"(
import json, os, sys, time
held, closed = [], []
def respond(request):
    print(json.dumps({"id": request["id"], "type": "ok", "value": [os.getpid(), closed]}), flush=True)
for line in sys.stdin:
    request = json.loads(line)
    key = request.get("key")
    if request["f"] == "close":
        closed.append(request["session"])
    if key == "exit":
        sys.exit("out of luck")
    if key == "hang":
        time.sleep(600)
    while key == "release" and held:
        respond(held.pop())
    held.append(request) if key == "hold" else respond(request)
)";

class SharedProgramTest : public testing::Test {
 protected:
  using Pending = std::shared_ptr<std::optional<Op>>;

  std::shared_ptr<SharedProgram> program_of(std::vector<std::string> argv) {
    ExecClientOptions options{.errors = std::make_shared<ErrorTable>(), .concurrent = true};
    options.program.child.argv = std::move(argv);
    return std::make_shared<SharedProgram>(loop_, [options] { return options; });
  }
  std::unique_ptr<Client> open() {
    return std::move(*program_->open_session({"n1", "127.0.0.1:1", seconds(1)}));
  }
  static Pending send(Client& client, const char* key) {
    auto done = std::make_shared<std::optional<Op>>();
    client.invoke({.f = f::read, .key = Symbol(key)}, [done](Op op) { *done = std::move(op); });
    return done;
  }
  Op await(const Pending& done) {
    EXPECT_TRUE(loop_.run_until([&] { return done->has_value(); }));
    return done->value_or(Op{});
  }
  Value pid_seen_by(Client& client) { return await(send(client, "k")).value.as_array()[0]; }

  TestingLoop loop_;
  std::shared_ptr<SharedProgram> program_ = program_of({"python3", "-c", kConcurrentScript});
};

TEST_F(SharedProgramTest, AStuckRequestBlocksNoOtherSession) {
  const auto stuck = open(), other = open();
  const Pending held = send(*stuck, "hold");
  EXPECT_EQ(await(send(*other, "k")).type, OpType::kOk);
  EXPECT_FALSE(held->has_value());
  await(send(*other, "release"));
  EXPECT_EQ(await(held).type, OpType::kOk);
}

TEST_F(SharedProgramTest, RequestsThatOverflowThePipeArriveIntact) {
  constexpr const char* kEcho = R"(
import json, sys
for line in sys.stdin:
    request = json.loads(line)
    print(json.dumps({"id": request["id"], "type": "ok", "value": request.get("value")}), flush=True)
)";
  constexpr int kSessions = 200;
  program_ = program_of({"python3", "-c", kEcho});
  const auto value_of = [](int i) { return Value(std::string(12'000, 'a') + std::to_string(i)); };
  std::vector<std::unique_ptr<Client>> sessions;
  int answered = 0, intact = 0;
  for (int i = 0; i < kSessions; ++i) {
    sessions.push_back(open());
    sessions[i]->invoke({.f = f::read, .key = Symbol("k"), .value = value_of(i)},
                        [&, i](const Op& op) {
                          ++answered;
                          intact += op.type == OpType::kOk && op.value == value_of(i);
                        });
  }
  EXPECT_TRUE(loop_.run_until([&] { return answered == kSessions; }));
  EXPECT_EQ(intact, kSessions);
}

TEST_F(SharedProgramTest, ItSurvivesAnAbandonedSessionAndIsToldOfIt) {
  auto abandoned = open();
  const Value pid = pid_seen_by(*abandoned);
  const Pending held = send(*abandoned, "hold");
  abandoned.reset();
  const auto next = open();
  EXPECT_EQ(await(send(*next, "release")).value, Value::pair(pid, Value::array({1})));
  EXPECT_FALSE(held->has_value());
}

TEST_F(SharedProgramTest, ItsDeathEndsEverySessionWithAnInfoAndItIsRestarted) {
  const auto busy = open(), idle = open(), fatal = open();
  const Value pid = pid_seen_by(*idle);
  const Pending held = send(*busy, "hold"), last = send(*fatal, "exit");
  for (const Op& done : {await(held), await(last), await(send(*idle, "k"))}) {
    EXPECT_EQ(done.type, OpType::kInfo);
    EXPECT_EQ(done.error.value_or(OpError{}).text, "the client program exited with 1: out of luck");
  }
  EXPECT_FALSE(busy->usable() || idle->usable());
  EXPECT_NE(pid_seen_by(*open()), pid);
}

TEST_F(SharedProgramTest, OneThatHangsAsAWholeIsReplaced) {
  auto hanging = open();
  const auto other = open();
  const Value pid = pid_seen_by(*other);
  send(*hanging, "hang");
  hanging.reset();
  EXPECT_EQ(await(send(*other, "k")).error.value_or(OpError{}).cls.text(), "client-ended");
  EXPECT_NE(pid_seen_by(*open()), pid);
}

TEST_F(SharedProgramTest, OneThatCannotStartSaysWhy) {
  program_ = program_of({"python3", "-c", "import missing_driver"});
  const auto session = open();
  EXPECT_THAT(await(send(*session, "k")).error.value_or(OpError{}).text,
              testing::HasSubstr("No module named 'missing_driver'"));
}

}  // namespace
}  // namespace assay::exec
