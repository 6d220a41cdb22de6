// From a red night to a confirmed fix, in the simulator.
#include <filesystem>
#include <fstream>
#include <future>
#include <regex>

#include "checkers/base/formatting.h"
#include "harness/e2e/sim/testing_simulation.h"
#include "results/files/json_lists.h"

namespace assay::e2e::nights_test {
namespace {

using testing::HasSubstr;

constexpr const char* kBug = " --set raft.local-reads=true";

class Nights : public SimulationTest {
 protected:
  void SetUp() override { write("p.json", kSmallProfile); }
  Ended expect_exit(int code, const std::string& line) const {
    Ended ended = command(line);
    EXPECT_EQ(ended.code, code) << line << "\n" << ended.out << ended.err;
    return ended;
  }
  Ended night(int code, const std::string& name, const std::string& options) const {
    return expect_exit(code, fmt::format("certify --backend sim --profile p.json --seed 1 --jobs 1 "
                                         "--json --out nights/{} {}",
                                         name, options));
  }
  std::string folder(const std::string& name) const {
    return std::filesystem::directory_iterator(path("nights/" + name))->path();
  }
};

TEST_F(Nights, TheProposedEntryMakesTheNightGreenAndHidesNoOtherBug) {
  const Value red = night(1, "a", kBug).json();
  std::vector<std::string> entries;
  for (const Value& failure : items_in(red["failures"]))
    entries.emplace_back(failure.text_or("proposed_entry", ""));
  std::erase(entries, "");
  write("known.json", fmt::format("[{}]", fmt::join(entries, ",")));
  const std::string known = std::string("--known-failures known.json") + kBug;
  EXPECT_THAT(night(0, "b", known).err, testing::EndsWith("do not fail the command.\n"));
  night(1, "c", known + " --set sim.bug=guard-checked-before-proposal");
}

TEST_F(Nights, TheGateAcceptsANamedTriggerAndNamesIdleEntries) {
  const auto list = [&](const char* expires) {
    const std::string entry = fmt::format(
        R"({{"symptoms": ["crash: *"], "triggers": [{{"fault": "power-loss"}}], "seek": "churn",
            "reason": "listed", "expires": "{}"}})",
        expires);
    write("known.json", fmt::format("[{0}, {0}]", entry));
  };
  const std::string known = "--known-failures known.json --allow-untested power-loss";
  const std::string gate = "verify --backend sim --profile p.json " + known + " ";
  const std::string bug = " --set sim.bug=torn-tail-fatal --set sim.invariants=false";
  list("2999-01-01");
  const std::string progress = night(0, "a", known + bug).err;
  EXPECT_THAT(progress, HasSubstr("churn.known-1"));
  EXPECT_THAT(progress, testing::Not(HasSubstr("known-2"))) << "one run seeks for both entries";
  EXPECT_THAT(expect_exit(0, gate + "nights/a" + bug).out, HasSubstr("untested under power-loss"));

  night(0, "fixed", known);
  EXPECT_THAT(expect_exit(0, gate + "nights/fixed").out, HasSubstr("remove its entry"));
  list("2020-01-01");
  EXPECT_THAT(expect_exit(5, gate + "nights/a" + bug).out,
              HasSubstr("expired; its last day was 2020-01-01"));
}

TEST_F(Nights, AKnownCrashInEveryRunLeavesNoEvidence) {
  write("known.json", R"([{"symptoms": ["crash: *"], "reason": "listed"}])");
  EXPECT_THAT(
      night(4, "a",
            "--known-failures known.json --set sim.bug=torn-tail-fatal --set sim.invariants=false")
          .err,
      testing::EndsWith("no evidence: churn, txn, counter and counter.key-version.\n"));
}

TEST_F(Nights, AFailureIsRepeatedFirstAndItsFixIsConfirmed) {
  night(0, "a", "--label good");
  EXPECT_THAT(night(1, "b", std::string("--label bad --state s.json") + kBug).err,
              HasSubstr("starting afresh"));
  expect_exit(0, "index nights");
  EXPECT_THAT(text_of_file(path("nights/index.html")), HasSubstr("<td>good</td><td>bad</td>"));

  expect_exit(0, "shrink --time-limit 2s --state s.json --out nights/s " + folder("b"));
  for (const std::string& stored : {folder("b"), folder("s")}) {
    expect_exit(1, "rerun --reproduce --times 5 " + stored);
    expect_exit(0, "rerun --reproduce --times 5 --set raft.local-reads=false " + stored);
  }
  std::string page = expect_exit(0, "report " + folder("b")).out;
  page.pop_back();
  std::ofstream(page) << "as certified";
  expect_exit(0, "report " + folder("b"));
  EXPECT_EQ(text_of_file(page), "as certified");
  expect_exit(1, "rerun " + folder("b"));
  EXPECT_TRUE(std::filesystem::exists(path("results/runs/latest")));

  const Value again = night(1, "c", std::string("--fail-fast --state s.json") + kBug).json();
  EXPECT_THAT(items_in(again["cells"]).at(0).text_or("id", ""), HasSubstr("earlier-failure"));
  const Value fixed = night(0, "d", "--state s.json").json();
  EXPECT_EQ(fixed["clauses"].as_array()[0]["operations"],
            night(0, "e", "").json()["clauses"].as_array()[0]["operations"]);
  expect_exit(0, "verify --backend sim --expect valid --profile ./p.json nights/d");
  write("p.json", R"({"extends": "release"})");
  expect_exit(5, "verify --backend sim --profile ./p.json nights/d");
}

TEST_F(Nights, ExplainSaysHowFarAWrongValueSpread) {
  night(1, "a", std::string("--case churn --control-time 0s") + kBug);
  EXPECT_THAT(expect_exit(0, "explain " + folder("a")).out, HasSubstr("  wrong value: "));
  for (const auto& run : std::filesystem::directory_iterator(folder("a") + "/runs"))
    if (run.is_directory()) std::filesystem::remove(run.path() / "history.jsonl");
  EXPECT_THAT(expect_exit(0, "explain " + folder("a")).out, HasSubstr("  no context: "));
}

TEST_F(Nights, TheMergeOfShardsReplacesADamagedState) {
  write("s.json", R"({"format": "assay-state")");
  night(4, "a", "--shard 1/2 --state s.json");
  night(4, "b", "--shard 2/2 --state s.json");
  expect_exit(0, fmt::format("merge {} {} --state s.json -o m", folder("a"), folder("b")));
  expect_exit(0, "verify --backend sim --profile p.json m");
  EXPECT_EQ(text_of_file(path("s.json.damaged")), R"({"format": "assay-state")");
  EXPECT_THAT(night(0, "c", "--state s.json -v").err,
              HasSubstr("test cases: 5 in all nights, 0 new"));
}

TEST_F(Nights, AFailureOfAShardStandsAndItsCaseIsNotRepeated) {
  const std::string bug = " --set sim.bug=torn-tail-fatal --set sim.invariants=false";
  night(1, "a", "--shard 1/2" + bug);
  night(1, "b", "--shard 2/2" + bug);
  expect_exit(1, "merge nights/a nights/b -o m");
  EXPECT_THAT(text_of_file(path("m/certificate.json")), testing::Not(HasSubstr(".make-up")));
}

TEST_F(Nights, OneCaseIsNoCertificateOfItsProfile) {
  EXPECT_EQ(night(4, "a", "--case watch --set watch.hold=1s").json()["cells"].as_array().size(), 1);
  expect_exit(0, "verify --genuine nights/a");
  expect_exit(5, "verify --backend sim --profile p.json nights/a");
  night(254, "b", "--case other");
}

TEST_F(Nights, TwoPlantedBugsShowSideBySide) {
  const std::string failures = night(1, "a",
                                     "--set sim.invariants=false --set "
                                     "sim.bug=watch-progress-ahead+guard-checked-before-proposal")
                                   .json()["failures"]
                                   .to_json();
  EXPECT_THAT(failures, testing::AllOf(HasSubstr("watch/bookmarkable"), HasSubstr("lost-update")));
  night(254, "b", "--set sim.bug=read-before-apply+");
}

TEST_F(Nights, TwoJobsThatShareAStateKeepBothTheirFailures) {
  auto other = std::async(std::launch::async, [&] {
    night(1, "a", "--case watch --state s.json --set sim.bug=watch-progress-ahead");
  });
  night(1, "b", std::string("--case churn --state s.json") + kBug);
  other.get();
  EXPECT_THAT(text_of_file(path("s.json")),
              testing::AllOf(HasSubstr("\"stale-read\""), HasSubstr("\"watch/")));
}

TEST_F(Nights, TheCommandThatResumesRepeatsWhatIsNotStored) {
  write("known.json", "[]");
  const Ended ended = night(4, "a", "--max-time 1ms --known-failures known.json --compress");
  EXPECT_THAT(ended.err,
              HasSubstr(folder("a") + " --known-failures known.json --jobs 1 --compress\n"));
}

TEST_F(Nights, ExplainPrintsAWitnessAsText) {
  expect_exit(1, std::string("run --backend sim --seed 1 --rate 100 --time-limit 8s") + kBug);
  const std::string file = "results/runs/latest/verdict.json";
  write(file, std::regex_replace(text_of_file(path(file)), std::regex(" read "),
                                 R"(\n::error::\u001b[2J)"));
  const std::string text = expect_exit(0, "explain latest").out;
  EXPECT_THAT(text, HasSubstr(" ::error:: [2J"));
  EXPECT_EQ(text.find('\033'), std::string::npos);
}

TEST_F(Nights, AWrongAnswerIsPrintedBesideTheExpectedOne) {
  EXPECT_THAT(
      expect_exit(1,
                  "run --backend sim --nodes 3 --rate 200 --time-limit 10s --seed 1 --workload api "
                  "--set sim.bug=range-count-stops-at-limit")
          .out,
      testing::ContainsRegex("Call under .*Expected: .*Actual: "));
}

}  // namespace
}  // namespace assay::e2e::nights_test
