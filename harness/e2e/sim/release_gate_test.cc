// What `assay verify` accepts as a release gate.
#include <csignal>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/foreign/checking.h"
#include "harness/e2e/sim/testing_simulation.h"
#include "harness/suite/recording/records.h"
#include "results/stored/verdict_json.h"

namespace assay::e2e::release_gate_test {
namespace {

using testing::HasSubstr;

constexpr const char* kStaleReads = " --set raft.local-reads=true";

class Gate : public SimulationTest {
 protected:
  void SetUp() override {
    write("base.json", kSmallProfile);
    write("p.json", R"({"extends": "base.json"})");
  }
  std::string expect_exit(int code, const std::string& line) const {
    const Ended ended = command(line);
    EXPECT_EQ(ended.code, code) << line << "\n" << ended.out << ended.err;
    return ended.out + ended.err;
  }
  std::string certify(int code, const std::string& options, const std::string& out = "c") const {
    return expect_exit(
        code, fmt::format("certify --backend sim --profile p.json --seed 1 --jobs 1 --out {} {}",
                          out, options));
  }
  std::string gate(int code, const std::string& options = "", const std::string& out = "c") const {
    return expect_exit(code,
                       fmt::format("verify {} --backend sim --profile p.json {}", out, options));
  }
  std::string folder(const std::string& out = "c") const {
    std::error_code absent;
    for (const auto& entry : std::filesystem::directory_iterator(path(out), absent))
      if (entry.is_directory()) return entry.path();
    return "";
  }
  // For states that depend on the machine's speed.
  void rewrite(const std::string& out, const std::function<void(Certificate&)>& change) const {
    Certificate certificate = *read_certificate(folder(out) + "/certificate.json");
    change(certificate);
    assess_certificate(certificate, {});
    ASSERT_TRUE(write_certificate(folder(out), certificate));
  }
  void replace_verdicts(const std::function<Verdict(const std::string& run)>& verdict_of) const {
    rewrite("c", [&](Certificate& certificate) {
      for (CertificateCell& cell : certificate.cells) {
        if (cell.control_for) continue;
        const std::string run = folder() + "/" + cell.run_folder;
        const Verdict verdict = verdict_of(run);
        std::ofstream(run + "/verdict.json") << verdict_to_json(verdict);
        take_verdict(verdict, certificate.obligations, cell);
      }
    });
  }
};

TEST_F(Gate, RefusesEachOptionThatItWasNotToldOf) {
  const std::vector<std::string> options = {"--contract weak", "--set sim.invariants=false",
                                            "--nodes 3", "--recovery-time 9s"};
  const std::string all = fmt::to_string(fmt::join(options, " "));
  certify(0, all);
  expect_exit(0, "verify c --genuine");
  gate(0, all);
  EXPECT_THAT(expect_exit(5, "verify c " + all),
              HasSubstr("--backend: expected process, found sim"));
  for (const std::string& option : options)
    EXPECT_THAT(gate(5, std::string(all).erase(all.find(option), option.size())),
                HasSubstr("NOT ACCEPTED: " + option.substr(0, option.find(' '))));
  EXPECT_THAT(gate(5, all + kStaleReads), HasSubstr(R"(--set raft.local-reads: expected "true")"));
  for (const char* bad : {"--set x", "--time-limit 0", "--known-failures none", "--model none.py",
                          "--model x=/bin/true", "--allow-untested x"})
    gate(254, bad);
}

TEST_F(Gate, IsWhatVerifyDoesUnlessAskedOnlyWhetherItIsGenuine) {
  write("p.json", R"({"cases": [{"name": "one", "nemesis": "none", "time_limit": "300ms"}]})");
  expect_exit(1, "certify --target memory --set memory.stale-reads=2 --profile p.json --out c");
  EXPECT_THAT(expect_exit(5, "verify c"), HasSubstr("expected valid, found invalid"));
  expect_exit(0, "verify c --genuine");
  expect_exit(254, "verify c --genuine --expect valid");
}

TEST_F(Gate, AcceptsTheCommandThatAPassProposes) {
  const std::string said = certify(0, "--nodes 3 --op-timeout 1s --set sim.invariants=false");
  const std::string lead = "Next: assay ";
  const size_t begin = said.find(lead + "verify") + lead.size();
  expect_exit(0, said.substr(begin, said.find('\n', begin) - begin));
  // Each row of the grid has a word and its runs.
  EXPECT_THAT(text_of_file(folder() + "/summary.md"),
              testing::AllOf(testing::ContainsRegex("V6.? \\| VALID \\| 2 "),
                             testing::Not(HasSubstr("VALID | - "))));
}

TEST_F(Gate, ComparesDurationsAndTheRateByValue) {
  certify(0, "--op-timeout 1s --rate 120");
  EXPECT_THAT(text_of_file(folder() + "/specs/txn.json"), HasSubstr(R"("rate": 120)"));
  gate(0, "--op-timeout 1000ms --rate 120");
  EXPECT_THAT(gate(5, "--op-timeout 1001ms"),
              testing::AllOf(HasSubstr("--op-timeout: "), HasSubstr("--rate: ")));
}

TEST_F(Gate, RefusesAGapThatWasNotNamedAndIfStrictAnyOther) {
  const std::string named = "--allow-untested self-check";
  EXPECT_THAT(certify(0, named),
              testing::ContainsRegex("all [0-9]+ deliberate errors were detected"));
  gate(0, named + " --strict");
  rewrite("c", [](Certificate& certificate) {
    std::ranges::find(certificate.cells, "txn", &CertificateCell::id)
        ->planted[PlantedKind::kDifferentHash] = false;
  });
  gate(0, named);
  EXPECT_THAT(gate(5), HasSubstr("NOT ACCEPTED: --allow-untested"));
  EXPECT_THAT(gate(5, named + " --strict"), HasSubstr("--strict: a planted different hash passed"));
  expect_exit(0, "index c");
  EXPECT_THAT(text_of_file(path("c/index.html")), HasSubstr("valid, with gaps"));

  // No other workload has transactions.
  rewrite("c", [](Certificate& certificate) {
    std::ranges::find(certificate.cells, "txn", &CertificateCell::id)
        ->planted[PlantedKind::kStaleRead] = false;
  });
  EXPECT_THAT(gate(5, named), HasSubstr("expected valid, found vacuous"));
}

TEST_F(Gate, ThePlanWarnsOfEachNameThatMatchesNothing) {
  write("p.json", R"({"extends": "base.json", "without": ["cover.restrat"], "cases": [
    {"name": "chrun", "rate": 50}]})");
  write("known.json", R"([{"fingerprint": "crahs: code 2", "reason": "x", "cases": ["wacth"]}])");
  const std::string plan = certify(0, "--plan --known-failures known.json");
  for (const std::string meant : {"cover.restart", "churn", "crash", "watch"})
    EXPECT_THAT(plan, testing::ContainsRegex("nearest\\s+is\\s+\"" + meant + "\""));
}

TEST_F(Gate, AcceptsAGapThatIsNamedAfterwards) {
  certify(0, "");
  rewrite("c", [](Certificate& certificate) {
    std::ranges::find(certificate.cells, "txn", &CertificateCell::id)
        ->planted[PlantedKind::kDifferentHash] = false;
  });
  EXPECT_THAT(gate(5), HasSubstr("expected valid, found vacuous"));
  gate(0, "--allow-untested self-check");
}

TEST_F(Gate, RefusesAWaivedFault) {
  certify(4, "--nodes 1 --allow-untested partition --case churn");
  const std::string verify = "verify c --expect vacuous --backend sim --nodes 1";
  EXPECT_THAT(expect_exit(5, verify), HasSubstr("expected a test of partition"));
  expect_exit(0, verify + " --allow-untested partition");
}

TEST_F(Gate, RefusesAMissedRequirement) {
  write("p.json",
        R"({"cases": [{"name": "one", "nemesis": "none", "rate": 5000, "time_limit": "300ms"}]})");
  expect_exit(5, "certify --target memory --profile p.json --require p99<1ns --out c");
  expect_exit(0, "verify c --genuine");
  EXPECT_THAT(expect_exit(5, "verify c --allow-partial"),
              HasSubstr("NOT ACCEPTED: requirement p99<1ns: MISSED"));
}

TEST_F(Gate, RefusesAnInterruptedNightUntilItIsResumed) {
  write("p.json", R"({"extends": "base.json", "time_budget": "10m"})");
  Program night(assay({"certify", "--backend=sim", "--seed=1", "--jobs=1", "--profile",
                       path("p.json"), "--out", path("c")}));
  ASSERT_TRUE(night.wait_for(
      [](const Ended& so_far) {
        return (so_far.out + so_far.err).find(".round2") != std::string::npos;
      },
      std::chrono::seconds(300)));
  night.signal(SIGTERM);
  EXPECT_EQ(night.wait().code, 130);
  EXPECT_THAT(text_of_file(folder() + "/summary.md"),
              testing::ContainsRegex("stopped by a signal after [^;]* of 10 min"));
  expect_exit(0, "verify c --genuine");
  command("merge -o merged " + folder());
  for (const char* out : {"c", "merged"})
    EXPECT_THAT(gate(5, "--allow-partial", out), HasSubstr("the suite was stopped by a signal"));
  expect_exit(0, "certify --resume c --time-limit 1ms");
  EXPECT_THAT(gate(5), HasSubstr("--time-limit: expected at least 10 min"));
  gate(0, "--time-limit 1ms");
}

TEST_F(Gate, RefusesACertificateThatItsSuiteHasOutrun) {
  certify(0, "");
  ASSERT_TRUE(append_record(folder(), {.id = "later", .run_folder = "runs/later"}));
  EXPECT_THAT(gate(5), HasSubstr("later ran after the certificate was written"));
}

// As after a kill, a full disk, or a Slurm task that ended when its suite had given it up.
TEST_F(Gate, RefusesAViolationThatTheIndexLacksAndResumeRecordsItOnce) {
  certify(0, "");
  expect_exit(1,
              "run --backend sim --seed 1 --nodes 3 --target naive-local-reads --time-limit 8s "
              "--nemesis partition --fail-fast");
  const std::string late = folder() + "/runs/late";
  std::filesystem::rename(std::filesystem::canonical(path("results/runs/latest")), late);
  EXPECT_THAT(gate(5), HasSubstr("runs/late is invalid, which the certificate does not show"));
  std::filesystem::remove(late + "/verdict.json");
  EXPECT_THAT(gate(5), HasSubstr("runs/late is invalid, which the certificate does not show"));
  EXPECT_THAT(expect_exit(254, "merge " + folder() + " -o all"), HasSubstr("runs/late is invalid"));
  const std::string resume = "certify --resume " + folder();
  EXPECT_THAT(expect_exit(1, resume), HasSubstr("in a run that was not recorded"));
  EXPECT_THAT(expect_exit(1, resume), testing::Not(HasSubstr("in a run that was not recorded")));
  EXPECT_THAT(gate(5), HasSubstr("expected valid, found invalid"));
}

TEST_F(Gate, AcceptsAProfileWithinItsOwnTargetTime) {
  write(
      "p.json",
      R"({"extends": "base.json", "target_time": "1ms", "cases": [{"name": "more", "workload": "churn"}]})");
  certify(0, "");
  EXPECT_THAT(gate(0), testing::ContainsRegex("[0-9] of [0-9]+ test cases ran, [0-9] left out"));
}

TEST_F(Gate, AcceptsMergedShardsUnlessOneWasCut) {
  certify(4, "--shard 1/2", "a");
  certify(4, "--shard 2/2", "b");
  const std::string merge = fmt::format("merge {} {} -o ", folder("a"), folder("b"));
  expect_exit(0, merge + "whole");
  gate(0, "", "whole");
  rewrite("a", [](Certificate& shard) { shard.budget.stop = {StopCause::kMaxTime, seconds(9)}; });
  expect_exit(0, merge + "cut");
  EXPECT_THAT(gate(5, "", "cut"), HasSubstr("the suite was stopped by --max-time after 9 s"));
  gate(0, "--allow-partial", "cut");
}

TEST_F(Gate, AFaultThatATriggerTurnsOffIsAGap) {
  write("k.json",
        R"([{"symptoms": ["lost-write"], "triggers": [{"fault": "power-loss"}], "reason": "r"}])");
  const std::string known = "--known-failures k.json",
                    named = known + " --allow-untested power-loss";
  EXPECT_THAT(certify(0, known + " --plan"), HasSubstr("VACUOUS at best"));
  EXPECT_THAT(certify(4, known), HasSubstr("--allow-untested power-loss"));
  gate(5, known);
  EXPECT_THAT(gate(0, named), HasSubstr("untested under power-loss"));
  gate(5, named + " --strict");
  gate(5, "--allow-untested power-loss");

  certify(0, named, "named");
  gate(0, named, "named");
  EXPECT_THAT(gate(5, known, "named"), HasSubstr("expected a test of power-loss"));
}

TEST_F(Gate, AnEntryDoesNotHideAVacuousRun) {
  write("k.json",
        R"([{"symptoms": ["lost-write"], "triggers": [{"fault": "kill"}], "reason": "r"}])");
  write("p.json", R"({"extends": "base.json", "cases": [{"name": "starved", "workload": "register",
      "nemesis": "partition,kill", "time_limit": "2s", "thresholds": {"ok_per_f": 100000}}]})");
  const std::string named = "--known-failures k.json --allow-untested kill,power-loss";
  EXPECT_THAT(certify(4, named), HasSubstr("insufficient coverage in starved"));
  gate(5, named);
}

TEST_F(Gate, EachTriggerOfAnEntryIsSought) {
  write("k.json", R"([{"symptoms": ["stale-read"], "reason": "r",
      "triggers": [{"fault": "partition"}, {"fault": "restart"}]}])");
  write("p.json",
        R"({"defaults": {"nodes": 3, "rate": 100, "time_limit": "5s", "workload": "churn"},
      "cases": [{"name": "cuts", "nemesis": "partition"},
                {"name": "crashes", "nemesis": "power-loss:all", "min_faults": 3}]})");
  EXPECT_THAT(
      certify(1, "--known-failures k.json --set sim.bug=log-not-synced --set sim.invariants=false"),
      testing::AllOf(HasSubstr("cuts.known-1"), HasSubstr("crashes.known-1")));
}

TEST_F(Gate, AnEntryForStaleReadsExcusesNoLostWrite) {
  write("k.json", R"([{"symptoms": ["stale-read"], "secondary": ["*"], "reason": "r"}])");
  EXPECT_THAT(
      expect_exit(1,
                  "run --backend sim --workload churn --nemesis partition,power-loss "
                  "--sequences leader-isolated,old-leader-returns,cluster-restart --nodes 3 "
                  "--rate 100 --time-limit 10s --set sim.bug=log-flushed-by-timer "
                  "--set sim.invariants=false --known-failures k.json --seed 1"),
      HasSubstr("matches nothing"));
}

TEST_F(Gate, AcceptsOnlyTheKnownFailuresThatItIsGiven) {
  const std::string bug = "--set sim.bug=watch-progress-ahead",
                    known = bug + " --known-failures k.json";
  write(
      "k.json",
      R"([{"symptoms": ["watch/bookmarkable"], "secondary": ["watch/reliable"], "reason": "r"}])");
  certify(0, known);
  EXPECT_THAT(gate(0, known), HasSubstr("apart from the known failures, it is VALID\n"));
  EXPECT_THAT(gate(5, bug), HasSubstr("expected valid, found invalid"));
  certify(1, bug + " --fail-fast", "fast");
  EXPECT_THAT(gate(5, known, "fast"), HasSubstr("the suite was stopped by --fail-fast"));
  gate(0, bug + " --expect invalid", "fast");
  for (const char* other :
       {R"([{"symptoms": ["stale-read"], "reason": "r"}])",
        R"([{"symptoms": ["watch/bookmarkable"], "reason": "r", "expires": "2020-01-01"}])"}) {
    write("k.json", other);
    gate(5, known);
  }
}

TEST_F(Gate, ACheckThatALimitCutShortStillVerifies) {
  for (const std::string bug : {"", kStaleReads}) {
    std::filesystem::remove_all(path("c"));
    certify(bug.empty() ? 0 : 1, bug);
    replace_verdicts([](const std::string& run) {
      return check_file(run + "/history.jsonl", {}, {.time = {}, .time_grows = false})->verdict;
    });
    EXPECT_THAT(expect_exit(0, "verify c --genuine"), HasSubstr("a limit cut a check short"));
    EXPECT_THAT(gate(5, bug), HasSubstr(bug.empty() ? "found unknown" : "found invalid"));
  }
}

TEST_F(Gate, AStoredVerdictCannotHideAViolation) {
  certify(1, kStaleReads);
  replace_verdicts([](const std::string& run) {
    const Verdict whole = stored_verdict(run).value_or(Verdict{});
    Verdict edited{.name = "run"};
    for (const Verdict& part : whole.children)
      edited.add(part.safety == Safety::kInvalid ? Verdict{.name = part.name} : part);
    return edited;
  });
  EXPECT_THAT(expect_exit(5, "verify c"), HasSubstr("verdict: expected valid, found invalid"));
}

}  // namespace
}  // namespace assay::e2e::release_gate_test
