// Generated and scripted episodes, from the command line.
#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/history/episode_lines.h"
#include "checkers/history/vocabulary.h"
#include "harness/e2e/sim/testing_simulation.h"

namespace assay::e2e {
namespace {

using testing::HasSubstr;
using testing::Not;

class SimulatedEpisodes : public SimulationTest {
 protected:
  Ended run_steps(const std::string& steps, const std::string& options = "") const {
    write("spec.json",
          R"({"nodes": 3, "rate": 100, "time_limit": "4s", "seed": 1, "script": [)" + steps + "]}");
    return simulate("spec.json " + options);
  }
  std::vector<Value> starts_of(const std::string& kind) const {
    std::vector<Value> values;
    const auto history = read_history(path("results/runs/latest/history.jsonl"));
    for (const NemesisOp& op : history->nemesis())
      if (op.invocation.f.text() == "start-" + kind) values.push_back(op.invocation.value);
    return values;
  }

  const std::string generated_ = "--nodes 3 --rate 100 --time-limit 5s --sequences none ";
};

TEST_F(SimulatedEpisodes, AnActionIsInterruptedAtLearntLinesAndTheSeedRepeatsIt) {
  const std::string options =
      generated_ + "--nemesis transfer,kill,partition --episodes transfer --min-faults 14 --seed 1";
  const Ended ended = simulate(options);
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  for (const char* kind : {"kill", "partition"})
    EXPECT_TRUE(std::ranges::any_of(starts_of(kind), [](const Value& start) {
      return start["during"] == Value("transfer") && start["log"].is_string();
    })) << kind;
  EXPECT_THAT(latest("verdict.json"),
              testing::AllOf(HasSubstr("4 of 4 fault pairs"), HasSubstr("log moments")));
  const std::vector<Value> first = observed(Symbol(kEpisodeBegin));
  ASSERT_EQ(simulate(options).code, 0);
  EXPECT_TRUE(observed(Symbol(kEpisodeBegin)) == first);
}

TEST_F(SimulatedEpisodes, TheRunGoesOnUntilAFaultHasMetAnother) {
  for (const std::string pairs : {"transfer+kill", "all"})
    for (const char* options : {" --seed 1", " --seed 2", " --seed 1 --sequences none"}) {
      const Ended ended = simulate("--nodes 3 --time-limit 1s --nemesis transfer,kill --episodes " +
                                   pairs + options);
      EXPECT_EQ(ended.code, 0) << pairs << options << ended.out << ended.err;
      EXPECT_THAT(latest("verdict.json"), testing::ContainsRegex("[12] of [12] fault pairs"))
          << pairs << options;
    }
  const Ended scripted = run_steps(R"({"nemesis": "kill", "node": "n1"})", "--time-limit 500ms");
  EXPECT_EQ(starts_of("kill").size(), 1u) << scripted.out;
}

TEST_F(SimulatedEpisodes, TheCorrectStoreSurvivesThem) {
  const Ended ended =
      command("run --backend sim " + generated_ +
              "--episodes all --min-faults 40 --stress --workload churn --seeds 1..4 --nemesis "
              "transfer,kill,partition,pause,restart,clock,delay,power-loss,disk-error,corruption,"
              "crash-loop");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(SimulatedEpisodes, AScriptStrikesTheNodeThatLogged) {
  const Ended ended = run_steps(R"({"nemesis": "pause", "node": "leader"},
      {"nemesis": "kill", "node": "logger", "log": "stands for election in term 1"})");
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  const Value kill = starts_of("kill").at(0);
  EXPECT_EQ(kill["log"], Value("stands for election in term #"));
  EXPECT_EQ(kill["shape"], kill["logged_by"]);
  EXPECT_NE(kill["shape"], starts_of("pause").at(0)["shape"]);
}

TEST_F(SimulatedEpisodes, AVariantSetsTheClockBack) {
  ASSERT_EQ(
      run_steps(R"({"nemesis": "begin", "fault": "clock", "node": "n1", "set": {"jump": "-30s"}})")
          .code,
      0);
  EXPECT_THAT(latest("history.jsonl"), HasSubstr(R"("offset":-30000000000)"));
}

TEST_F(SimulatedEpisodes, APartitionThatOnlyMeetsOthersNeedsNoRequestToItsMinority) {
  const Ended ended = run_steps(R"({"load": "only-reads", "node": "n1"},
      {"nemesis": "begin", "fault": "partition", "node": "n1"}, {"wait": "time", "for": "1ms"})");
  EXPECT_EQ(ended.code, 0) << ended.out;
}

TEST_F(SimulatedEpisodes, AScriptWhoseLineNeverComesIsVacuous) {
  EXPECT_EQ(
      run_steps(R"({"nemesis": "kill", "node": "n1", "log": "no such line", "for": "1s"})").code,
      4);
  EXPECT_THAT(latest("verdict.json"), HasSubstr("no such line"));
}

TEST_F(SimulatedEpisodes, EveryEpisodeOfAScriptMustRunAsWritten) {
  const std::string pause = R"({"nemesis": "pause", "node": "follower"}, )";
  for (
      const char* rest :
      {R"({"wait": "recovered"}, {"nemesis": "kill", "node": "logger", "log": "no such line", "for": "1s"})",
       R"({"wait": "election"}, {"nemesis": "kill", "node": "elected"})",
       R"({"nemesis": "cut", "from": "leader", "to": "leaders"})"}) {
    const Ended ended = run_steps(pause + rest);
    EXPECT_EQ(ended.code, 4) << rest;
    EXPECT_THAT(ended.out, HasSubstr("of the script: no node")) << rest;
  }
}

TEST_F(SimulatedEpisodes, ANamedSequenceThatNeverBeganMakesTheRunVacuous) {
  EXPECT_EQ(simulate("--nodes 3 --rate 100 --time 2s --seed 1 --nemesis partition --max-faults 1 "
                     "--sequences leader-in-minority,leader-isolated")
                .code,
            4);
  EXPECT_THAT(latest("verdict.json"), HasSubstr("ended before it attempted leader-i"));
}

TEST_F(SimulatedEpisodes, TheyHaveTheStepsOfTheWorkloadScript) {
  const Ended ended = run_steps(
      R"({"wait": "leader", "for": "10s"}, {"nemesis": "kill", "node": "n1"}, {"nemesis": "kill", "node": "n2"},
      {"wait": "blocked", "for": "2s"}, {"nemesis": "start", "node": "n1"}, {"wait": "served"}, {"nemesis": "start"}, {"wait": "converged"},
      {"nemesis": "split", "sides": [["n1"], ["n2", "n3"]]}, {"nemesis": "delay", "from": "n2", "to": "n3", "by": "30ms"})");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  const auto faults = fault_intervals(*read_history(path("results/runs/latest/history.jsonl")));
  EXPECT_LT(faults.at(0).healed_at, faults.at(1).end);
  EXPECT_EQ(faults.at(2).cut.size(), 4u);
  EXPECT_EQ(faults.at(3).delayed.size(), 1u);
  EXPECT_THAT(latest("history.jsonl"), Not(HasSubstr("n1 is responding; n2 is responding")));
}

TEST_F(SimulatedEpisodes, AFaultThatFollowsAnActionIsNotDuringIt) {
  ASSERT_EQ(
      run_steps(
          R"({"nemesis": "begin", "fault": "transfer", "node": "leader"}, {"nemesis": "kill", "node": "n1"})")
          .code,
      0);
  EXPECT_EQ(starts_of("kill").at(0)["after"], Value("transfer"));
}

TEST_F(SimulatedEpisodes, APowerLossAfterAnActionReachesNoPairAndTheNextIsAimedInside) {
  ASSERT_EQ(simulate("--nodes 3 --time-limit 1s --seed 1 --sequences none "
                     "--nemesis transfer,power-loss --episodes transfer+power-loss")
                .code,
            0);
  const Value first = observed(Symbol("episode")).at(0);
  EXPECT_EQ(first["name"], Value("transfer+power-loss"));
  EXPECT_EQ(first["reached"], Value(false));
  EXPECT_EQ(starts_of("power-loss").at(1)["during"], Value("transfer"));
}

TEST_F(SimulatedEpisodes, TheWorkloadScriptBeginsAnyFaultOfANodeOrLink) {
  const auto run_with = [this](const std::string& fault, const std::string& aim) {
    write("spec.json", fmt::format(R"({{"workload": "script", "nodes": 3, "nemesis": "none",
      "seed": 1, "script": [{{"wait": "leader", "for": "10s"}},
      {{"nemesis": "begin", "fault": "{0}", {1}}},
      {{"on": "n3", "f": "write", "key": "k", "value": 1, "until_ok": "5s"}},
      {{"nemesis": "end", "fault": "{0}"}},
      {{"on": "n3", "f": "read", "key": "k", "until_ok": "5s"}}]}})",
                                   fault, aim));
    return simulate("spec.json");
  };
  for (const auto& [fault, aim] : {std::pair{"restart", R"("node": "n1")"},
                                   {"power-loss", R"("node": "n1")"},
                                   {"partition", R"("from": "n1", "to": "n2")"}}) {
    const Ended ended = run_with(fault, aim);
    ASSERT_EQ(ended.code, 0) << fault << ended.out << ended.err;
    const auto faults = fault_intervals(*read_history(path("results/runs/latest/history.jsonl")));
    EXPECT_EQ(faults.at(0).kind, fault);
    EXPECT_TRUE(faults.at(0).installed && faults.at(0).healed) << fault;
  }
  for (const char* refused : {"crash-pint", "membership"})
    EXPECT_EQ(run_with(refused, R"("node": "n1")").code, 254) << refused;
}

TEST_F(SimulatedEpisodes, ACaseThatMayDrawAPairDisplacesNoRequiredCase) {
  write(
      "mine.json",
      R"({"extends": "quick", "cases": [{"name": "any", "nemesis": "restart,transfer,kill,partition,power-loss", "episodes": "all"}]})");
  const auto plan =
      parse_json(command("certify --backend sim --plan --json --profile ./mine.json").out, "plan");
  ASSERT_TRUE(plan.ok());
  std::vector<std::string> required;
  for (const Value& one : (*plan)["cases"].as_array())
    if (one["required"].as_bool()) required.emplace_back(one["id"].as_text());
  EXPECT_THAT(required, testing::IsSupersetOf(
                            {"cover.restart", "cover.transfer", "cover.transfer+power-loss"}));
}

TEST_F(SimulatedEpisodes, AMistakeInAStepIsBadInput) {
  const std::pair<const char*, const char*> mistakes[] = {
      {R"({"nemesis": "kill", "node": "n4"})", "step 1: expected a node (n1 to n3)"},
      {R"({"nemesis": "kill"})", R"(step 1: expected either "node")"},
      {R"({"nemesis": "heal"})", "step 1: expected a fault that has begun"},
      {R"({"nemesis": "kill", "node": "n1", "aftr": "1s"})", R"(found "aftr")"},
      {R"({"nemesis": "kill", "node": "n1", "log": "17"})", "ASCII word that has no digit"},
      {R"({"nemesis": "kill", "from": "n1", "to": "n2"})", R"(expected "node" for kill)"},
      {R"({"nemesis": "kill", "node": "n1", "set": {"tree": true}})", "it has none"},
      {R"({"nemesis": "begin", "fault": "clock", "node": "n1", "set": {"jump": "far"}})",
       "clock.jump"},
      {R"({"nemesis": "begin", "fault": "kil", "node": "n1"})", "kil"},
      {R"({"wait": "writes"})", R"(missing "count")"},
      {R"({"wait": "served"})", "expected a step that begins a fault"},
      {R"({"on": "n1", "f": "read", "key": "k"})", "--workload script"}};
  for (const auto& [step, message] : mistakes) {
    const Ended ended = run_steps(step);
    EXPECT_EQ(ended.code, 254) << step;
    EXPECT_THAT(ended.err, HasSubstr(message));
  }
  for (const char* step :
       {R"({"nemesis": "delay", "from": "n1", "to": "n2", "by": "90s"})",
        R"({"nemesis": "delay", "from": "n1", "to": "n2", "by": "1s", "duplicate": 101})",
        R"({"nemesis": "kill", "from": "n1", "to": "n2"})", R"({"nemesis": "kill"})",
        R"({"wait": "peace"})"})
    for (const char* workload : {"", "--workload script"})
      EXPECT_EQ(run_steps(step, workload).code, 254) << step << workload;
  const char* heal_of_one =
      R"({"nemesis": "cut", "from": "n1", "to": "n2"}, {"nemesis": "heal", "node": "n1"})";
  EXPECT_EQ(run_steps(heal_of_one, "--workload script").code, 254);
  EXPECT_EQ(run_steps(heal_of_one).code, 0) << "released episodes may say this";
  for (const char* entry : {"kil", "kill+kill", "kill+clock"})
    EXPECT_EQ(simulate(std::string("--episodes ") + entry).code, 254) << entry;
}

TEST_F(SimulatedEpisodes, AFailureNamesItsEpisodeAndShrinksToAFewSteps) {
  const Ended failed = run_steps(R"({"nemesis": "pause", "node": "follower"}, {"wait": "recovered"},
      {"load": "burst"}, {"nemesis": "begin", "fault": "clock", "node": "one"},
      {"nemesis": "begin", "fault": "partition", "node": "leader", "after": "40ms"},
      {"load": "normal"}, {"wait": "served"}, {"nemesis": "heal"})",
                                 "--set sim.bug=ack-before-commit --set sim.invariants=false");
  ASSERT_EQ(failed.code, 1) << failed.out << failed.err;
  EXPECT_THAT(latest("summary.md"), HasSubstr("was cut off 4"));
  const auto shrink = [&] {
    // The search runs out of candidates, so its result does not depend on the machine's speed.
    const Ended shrunk = command("shrink latest --json --jobs 1 --time-limit 1h");
    const auto result = parse_json(shrunk.out, "shrink");
    EXPECT_TRUE(result.ok()) << shrunk.err;
    if (!result) return Value();
    EXPECT_EQ((*result)["faults"], Value(1)) << shrunk.out;
    EXPECT_EQ(command("run " + std::string(result->text_or("spec_file", ""))).code, 1);
    return (*result)["spec"];
  };
  EXPECT_THAT(shrink()["nemesis"].to_json(), testing::MatchesRegex(R"re("partition(:leader)?")re"))
      << "whole kinds go first";

  const Ended of_one_kind =
      run_steps(R"({"nemesis": "begin", "fault": "partition", "node": "follower"},
      {"wait": "served"}, {"nemesis": "heal"}, {"wait": "recovered"}, {"load": "burst"},
      {"nemesis": "begin", "fault": "partition", "node": "leader", "after": "40ms"},
      {"load": "normal"}, {"wait": "served"}, {"nemesis": "heal"})",
                "--set sim.bug=ack-before-commit --set sim.invariants=false");
  ASSERT_EQ(of_one_kind.code, 1) << of_one_kind.out << of_one_kind.err;
  const Value spec = shrink();
  ASSERT_TRUE(spec["script"].is_array()) << spec.to_json();
  EXPECT_LE(spec["script"].as_array().size(), 4u);
}

TEST_F(SimulatedEpisodes, ReleasePairsEveryFaultButThoseThatTheUserRemoved) {
  const std::string plan = "certify --target raft --backend sim --plan -v --profile ";
  EXPECT_THAT(command(plan + "release").out,
              testing::AllOf(HasSubstr("generated scenarios transfer\n"),
                             HasSubstr("generated scenarios clock+all\n"),
                             HasSubstr("generated scenarios transfer+all\n"),
                             HasSubstr("generated scenarios partition+transfer\n")));
  write("mine.json", R"({"extends": "release", "without": ["cover.transfer", "cover.restart"]})");
  const std::string runs = command(plan + "./mine.json").out;
  EXPECT_THAT(runs, HasSubstr("fault-pairs.kill"));
  EXPECT_THAT(runs, Not(testing::ContainsRegex("faults [a-z,+-]*(transfer|restart)")));
}

}  // namespace
}  // namespace assay::e2e
