// The tracer as the driver sees it, on the scenes of rehearsal/main.cc.
#include <csignal>

#include "checkers/history/code_events.h"
#include "checkers/testing/testing_paths.h"
#include "targets/agent/process/proc_fs.h"
#include "targets/agent/process/send_signal.h"
#include "targets/agent/trace/tracer_link.h"
#include "targets/agent/trace/tracer_program.h"
#include "targets/testing/agent_under_test.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::agent {
namespace {

using testing::HasSubstr;
using testing::Not;

class Tracing : public testing::Test {
 protected:
  void SetUp() override { ASSAY_SKIP_IF(prerequisites::missing_breakpoints()); }

  json ask(const json& request) {
    json reply = agent.ask(request);
    EXPECT_FALSE(reply.contains("error")) << reply;
    return reply;
  }
  json on_fault(const char* verb, const char* kind, const json& settings = json::object()) {
    return ask({{"do", verb}, {"kind", kind}, {"daemon", "d"}, {"settings", settings}});
  }
  json on_daemon(const char* verb) { return ask({{"do", verb}, {"name", "d"}}); }
  pid_t start(const char* scene, const char* script = "exec \"$0\" $1") {
    return ask({{"do", "start"},
                {"name", "d"},
                {"log", folder.path("log")},
                {"argv", {"sh", "-c", script, bin_dir() + "/trace-rehearsal", scene}}})["pid"];
  }
  void stall(const char* at, Nanos span) {
    on_fault("prepare", "thread-stall", {{"at", at}});
    const std::string ns = std::to_string(span.count);
    on_fault("fault", "thread-stall", {{"min_ns", ns}, {"max_ns", ns}});
  }
  bool goes_on() {
    const auto lines = [this] { return std::ranges::count(folder.read("log"), '\n'); };
    return eventually([&, before = lines()] { return lines() > before + 12; });
  }
  pid_t tracer() const {
    for (const pid_t child : children_of(agent.pid()))
      if (read_whole("/proc/" + std::to_string(child) + "/comm") == "assay-tracer\n") return child;
    return 0;
  }

  ScratchFolder folder;
  AgentUnderTest agent{{.args = {"--no-beat", "--data", folder.path("data")}}};
};

TEST_F(Tracing, AStallBetweenTwoLocksLetsAnotherThreadRun) {
  stall("*check_then_act", milliseconds(200));
  start("race");
  EXPECT_TRUE(eventually([&] { return folder.read("log").find("raced") != std::string::npos; },
                         std::chrono::seconds(60)));
  EXPECT_EQ(agent.event("stall")["function"], "scene::check_then_act");
  EXPECT_EQ(on_fault("unfault", "thread-stall")["bit"], true);
}

TEST_F(Tracing, TheEndOfTheFaultReleasesAThreadButNotFromAPause) {
  stall("*check_then_act", seconds(600));
  start("race");
  agent.event("stall");
  on_daemon("pause");
  on_fault("unfault", "thread-stall");
  on_daemon("pause");
  EXPECT_EQ(folder.read("log"), "");
  on_daemon("resume");
  EXPECT_TRUE(goes_on());
}

TEST_F(Tracing, AnAimThatMatchesNothingTakesNoEffect) {
  stall("flush", milliseconds(5));
  start("race");
  ASSERT_TRUE(goes_on());
  EXPECT_THAT(on_fault("fault", "thread-stall")["evidence"], HasSubstr("matches 0 of"));
  EXPECT_EQ(on_fault("unfault", "thread-stall")["bit"], false);
}

TEST_F(Tracing, ForksExecsSignalsPausesAndKillsWorkUnderStalls) {
  stall("scene::*", milliseconds(2));
  for (int life = 0; life < 5; ++life) {
    start("family");
    ASSERT_TRUE(goes_on());
    agent.event("stall");
    on_daemon("pause");
    on_daemon("resume");
    ASSERT_TRUE(goes_on());
    ASSERT_THAT(folder.read("log"), Not(HasSubstr("wrong")));
    EXPECT_EQ(on_daemon(life % 2 == 0 ? "kill" : "stop")["signal"],
              life % 2 == 0 ? SIGKILL : SIGTERM);
    folder.write("log", "");  // its child may have died first
  }
}

TEST_F(Tracing, CoverageSurvivesAKillAndFindsNamedFiles) {
  ask({{"do", "cover"}, {"files", "trace-*|libc.so*"}});
  start("race", "\"$0\" $1; exit");
  ASSERT_TRUE(goes_on());
  on_daemon("kill");
  json packages = ask({{"do", "coverage"}})["packages"];
  EXPECT_EQ(packages["scene"]["scene::check_then_act"], FunctionReach::kRan);
  EXPECT_EQ(packages["scene"]["scene::family"], FunctionReach::kMissed);
  EXPECT_EQ(packages["libc.so.6"]["usleep"], FunctionReach::kRan);
}

TEST_F(Tracing, AProgramsOwnTrapStillKillsIt) {
  stall("", milliseconds(1));
  start("trap");
  EXPECT_EQ(agent.event("exit")["signal"], SIGTRAP);
  for (const json& line : agent.lines_so_far()) EXPECT_NE(line.value("event", ""), "fault-lost");
}

TEST_F(Tracing, TheTracersDeathIsAHarnessFailure) {
  stall("*check_then_act", seconds(600));
  start("race");
  agent.event("stall");
  ASSERT_TRUE(send_signal(tracer(), SIGKILL));
  EXPECT_EQ(agent.event("fault-lost")["why"], "the tracer has exited");
  EXPECT_EQ(agent.event("exit")["signal"], SIGKILL);
}

TEST_F(Tracing, NothingOutlivesAKilledAgent) {
  on_fault("prepare", "thread-stall", {{"files", "trace-rehearsal"}, {"at", "*tick"}});
  on_fault("fault", "thread-stall", {{"min_ns", "600000000000"}, {"max_ns", "600000000000"}});
  const pid_t shell = start("race", "setsid \"$0\" $1; exit");
  agent.event("stall");
  const std::vector all{shell, children_of(shell).at(0), tracer()};
  agent.kill_it();
  EXPECT_TRUE(eventually([&] { return std::ranges::none_of(all, is_alive); }));
}

TEST_F(Tracing, TheClockJumpsForEveryFunctionAndDeadline) {
  on_fault("prepare", "clock", {{"by", "auto"}});
  for (const int64_t jump : {1000, -1000}) {
    start("clocks");
    // After a step back, a wait that was just being set up would rightly take as long as the step.
    EXPECT_EQ(on_fault("fault", "clock", {{"jump_ms", std::to_string(jump * 1000)}})["installed"],
              true);
    on_daemon("kill");
    folder.write("log", "");
    start("clocks");
    ASSERT_TRUE(goes_on());
    on_daemon("kill");
    std::istringstream lines(folder.read("log"));
    std::string word;
    for (int64_t times[3]; lines >> word >> times[0] >> times[1] >> times[2];) {
      EXPECT_EQ(word, "alive");
      for (const int64_t seen : times) EXPECT_NEAR(seen - std::time(nullptr), jump, 100);
    }
    const json ended = on_fault("unfault", "clock");
    EXPECT_TRUE(ended["bit"] == true && ended["installed"] == true) << ended;
  }
}

TEST_F(Tracing, AClockThatNobodyReadsTakesNoEffect) {
  on_fault("prepare", "clock", {{"by", "auto"}});
  start("race");
  ASSERT_TRUE(goes_on());
  EXPECT_EQ(on_fault("fault", "clock", {{"jump_ms", "30000"}})["bit"], false);
}

TEST_F(Tracing, OnlyDescendantsOfTheAgentAreTouched) {
  PollLoop loop;
  TracerLink link(loop, [](const json&) {});
  ASSERT_TRUE(link.start());
  EXPECT_FALSE(ask_tracer(link.hold_socket(), {::getpid(), milliseconds(1)}, seconds(10)));
  EXPECT_EQ(errno, EPERM);
}

TEST_F(Tracing, ATrapThatAProgramSendsToItselfIsNoProvenCrash) {
  stall("", milliseconds(1));
  start("raise");
  EXPECT_THAT(agent.event("fault-lost")["why"], HasSubstr("raised SIGTRAP"));
}

}  // namespace
}  // namespace assay::agent
