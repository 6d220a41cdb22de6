// What certificates, known failures and `verify` say of simulated runs.
#include <filesystem>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/testing/testing_paths.h"
#include "harness/e2e/sim/testing_simulation.h"
#include "results/files/json_lists.h"
#include "targets/stores/raft/planted/catalog.h"

namespace assay::e2e::assessment_test {
namespace {

using testing::HasSubstr;
using testing::Not;

class Assessed : public SimulationTest {
 protected:
  Ended certify(const std::string& cases, const std::string& options = "") const {
    std::filesystem::remove_all(path("out"));
    write("p.json", R"({"defaults": {"nodes": 3, "rate": 100, "time_limit": "5s"}, "cases": [)" +
                        cases + "]}");
    return command("certify --backend sim --profile p.json --seed 1 --jobs 1 --json --out out " +
                   options);
  }
  std::string folder() const { return std::filesystem::directory_iterator(path("out"))->path(); }

  // The ids of the guarantees with a status, separated by spaces.
  static std::string rows(const Ended& ended, std::string_view status) {
    std::vector<std::string> ids;
    const Value certificate = ended.json();
    for (const Value& row : items_in(certificate["clauses"]))
      if (row.text_or("word", "") == status) ids.emplace_back(row.text_or("id", ""));
    return fmt::to_string(fmt::join(ids, " "));
  }

  Ended run_knowing(const std::vector<std::string>& known, const std::string& options,
                    int seed = 1) const {
    write("known.json",
          list_to_value(known, [](const std::string& name) {
            return Value::object({{Symbol("fingerprint"), name}, {Symbol("reason"), "known"}});
          }).to_json());
    return simulate(fmt::format(
        "--nodes 3 --rate 200 --time-limit 10s --seed {} --known-failures known.json {}", seed,
        options));
  }
  static std::vector<std::string> fingerprints_of(const Ended& ended) {
    return texts_in(ended.json()["fingerprints"]);
  }
};

TEST_F(Assessed, ALostWriteViolatesDurabilityUnderAnyWorkload) {
  const Ended ended =
      certify(R"({"name": "a", "workload": "churn", "nemesis": "power-loss:all", "min_faults": 3,
      "set": {"sim.invariants": "false", "sim.bug": "log-not-synced"}})");
  EXPECT_EQ(ended.code, 1) << ended.err;
  EXPECT_THAT(rows(ended, "invalid"), testing::ContainsRegex("H3.*H5 V1"));
}

// In a whole check, the reused revisions violate these guarantees as well.
TEST_F(Assessed, ALostWriteAloneViolatesDurabilityUnderChurn) {
  simulate(
      "--nodes 3 --rate 100 --time-limit 5s --seed 2 --workload churn --nemesis power-loss:all "
      "--min-faults 3 --set sim.invariants=false --set sim.bug=log-flushed-by-timer");
  EXPECT_THAT(command("check results/runs/latest --checker durable -v").out,
              testing::ContainsRegex("invalid: H3[^:]*H5[^:]*V1"));
}

TEST_F(Assessed, AWrongCompareAndSetIsNoViolationOfReads) {
  const Ended ended = certify(R"({"name": "a", "nemesis": "none", "rate": 1000})",
                              "--set sim.bug=guard-checked-before-proposal");
  EXPECT_EQ(rows(ended, "invalid"), "V3 V4") << ended.err;
}

TEST_F(Assessed, AKnownStaleReadDoesNotHideAWrongCompareAndSet) {
  EXPECT_EQ(run_knowing({"stale-read"}, "--set raft.local-reads=true").code, 0);
  const Ended both = run_knowing(
      {"stale-read"}, "--set raft.local-reads=true --set sim.bug=guard-checked-before-proposal");
  EXPECT_EQ(both.code, 1);
  EXPECT_THAT(fingerprints_of(both), testing::ElementsAre("non-linearizable/cas", "stale-read"));
}

TEST_F(Assessed, AKnownFailureDoesNotTurnARunThatTestedNothingIntoAPass) {
  write("demanding.json", R"({"thresholds": {"ok_per_f": 1000000}})");
  const Ended ended = run_knowing({"stale-read"}, "demanding.json --set raft.local-reads=true");
  EXPECT_EQ(ended.code, 4) << ended.err;
  EXPECT_THAT(ended.err, HasSubstr("apart from the known failures, the run is vacuous"));
}

// The simulator has one planted bug at a time, and any of the store's switches beside it.
TEST_F(Assessed, NoKnownBugExcusesAnotherWithOtherSymptoms) {
  const auto symptoms = [&](const std::string& options) {
    return fingerprints_of(run_knowing({}, options));
  };
  const auto shares_one = [](const auto& a, const auto& b) {
    return std::ranges::find_first_of(a, b) != a.end();
  };
  const std::vector<std::string> switches = {"raft.local-reads=true", "raft.early-ack=true",
                                             "raft.buffered-ack=true"};
  std::map<std::string, std::vector<std::string>> alone;
  // A switch changes the whole execution, so a rare bug needs time to occur in that one too.
  const std::string longer = "--time-limit 30s ";
  for (const std::string& option : switches)
    alone[option] = symptoms(fmt::format("{}--set {}", longer, option));
  int pairs = 0;
  for (const BugInfo& info : kBugCatalog) {
    const std::string bug = fmt::format("sim.bug={}", info.name);
    const Ended planted = run_knowing({}, "--set " + bug);
    if (planted.code != 1 && planted.code != 3) continue;
    const std::vector<std::string> of_bug = fingerprints_of(planted);
    // A bug's symptoms vary with the seed.
    std::vector<std::string> possible = of_bug;
    for (const int seed : {2, 3})
      std::ranges::copy(fingerprints_of(run_knowing({}, "--set " + bug, seed)),
                        std::back_inserter(possible));
    for (const std::string& option : switches) {
      if (alone[option].empty() || shares_one(alone[option], possible)) continue;
      ++pairs;
      const std::string both = fmt::format("--set {} --set {}", option, bug);
      EXPECT_NE(run_knowing(alone[option], longer + both).code, 0) << option << " excuses " << bug;
      EXPECT_NE(run_knowing(of_bug, both).code, 0) << bug << " excuses " << option;
    }
  }
  EXPECT_GE(pairs, 16);
}

TEST_F(Assessed, AProfileWithoutTransactionsLeavesIsolationUntested) {
  const Ended ended = certify(R"({"name": "a", "nemesis": "partition,pause,kill"})");
  EXPECT_EQ(ended.code, 4);
  EXPECT_THAT(rows(ended, "not tested"), HasSubstr("isolation"));
  EXPECT_EQ(rows(ended, "not claimed"), "");
  EXPECT_THAT(command("certify --backend sim --profile nightly --plan").out,
              testing::AllOf(
                  testing::ContainsRegex(
                      "^to be tested:\n  claims: [^\n]*isolation.*expected duration: about 60 min"),
                  Not(HasSubstr("VALID")), Not(HasSubstr("VACUOUS"))));
}

TEST_F(Assessed, ThePlanNamesWeakenedCasesAndItsTime) {
  ASSERT_EQ(command("init mystore").code, 0);
  write("p.json", R"({"target_time": "5m", "cases": [{"name": "large", "value_bytes": 9000}]})");
  EXPECT_THAT(
      command("certify mystore/mystore.json --profile ./p.json --plan").out,
      testing::AllOf(HasSubstr("large: their values stay short without claims.value_bytes_max"),
                     HasSubstr("expected duration: about ")));
}

TEST_F(Assessed, AClusterThatCannotBePartitionedHasNoValidRowAboutPartitions) {
  const Ended ended =
      certify(R"({"name": "a", "nemesis": "partition,pause,kill,power-loss", "min_faults": 6})",
              "--nodes 1");
  EXPECT_EQ(rows(ended, "valid"), "V2") << ended.err;
  const std::string plan = "certify --backend sim --profile quick --nodes 1 --plan";
  EXPECT_THAT(command(plan).out,
              testing::ContainsRegex("H3[^\n]*: not tested under partition.*VACUOUS at best"));
  EXPECT_THAT(command(plan + " --allow-untested network").err,
              HasSubstr("expected a fault, claim, operation or action"));
}

TEST_F(Assessed, SequencesAimReadOnlyTransactions) {
  const std::string run =
      "--seed 1 --nodes 3 --rate 100 --time-limit 8s --workload list-append --nemesis "
      "partition,pause --sequences paused-leader-resumes";
  EXPECT_EQ(simulate(run).code, 0);
  EXPECT_THAT(latest("verdict.json"), HasSubstr("situation paused-leader-resumes"));
}

TEST_F(Assessed, AKnownFailureDoesNotExcuseAFaultThatNeverTookEffect) {
  write("known.json",
        R"([{"symptoms": ["watch/bookmarkable", "watch/reliable"], "reason": "known"}])");
  const Ended ended = certify(
      R"({"name": "dud", "workload": "watch", "nemesis": "messages:all", "time_limit": "12s", "set": {"messages.type": "snapshot-chunk"}})",
      "--set sim.bug=watch-progress-ahead --known-failures known.json");
  EXPECT_EQ(ended.code, 4);
  EXPECT_THAT(ended.err, HasSubstr("VACUOUS: in simulation, insufficient coverage in dud"));
}

TEST_F(Assessed, ARunWithoutFaultsCallsNoGuaranteeValid) {
  const Ended ended =
      command("run --backend sim --nodes 3 --rate 100 --time-limit 2s --nemesis none --seed 1 -v");
  EXPECT_THAT(ended.out, testing::AllOf(HasSubstr("not tested under all required faults: H1"),
                                        Not(HasSubstr("valid: H1"))));
}

TEST_F(Assessed, ACertificateStatesTheAllowedRecoveryTime) {
  certify(R"({"name": "a", "nemesis": "partition,pause,kill"})", "--recovery-time 7s");
  EXPECT_THAT(text_of_file(folder() + "/summary.md"), HasSubstr("Availability: recovery in 7 s"));
  EXPECT_EQ(command("verify --genuine " + folder()).code, 0);
}

TEST_F(Assessed, VerifyNoticesAnEditToAnyFile) {
  certify(R"({"name": "a", "nemesis": "partition"})", "--set raft.local-reads=true");
  const Ended genuine = command("verify --genuine " + folder());
  EXPECT_EQ(genuine.code, 0) << genuine.out;
  EXPECT_THAT(genuine.out, HasSubstr("verified: the verdict for raft is INVALID"));
  const struct {
    const char *file, *from, *to, *said;
  } edits[] = {
      {"certificate.json", R"("target": "raft")", R"("target": "etcd")",
       "target: expected etcd, found raft"},
      {"certificate.json", R"("hash": "sha256:)", R"("hash": "sha256:0)", "a: programs: expected"},
      {"certificate.json", R"(reads":"true")", R"(reads":"false")", "settings: expected"},
      {"certificate.json", R"("ok":)", R"("ok":9)", "a: operations: expected"},
      {"certificate.json", R"("faults_bit": )", R"("faults_bit": 9)",
       "guarantee H1: faults_bit: expected 9"},
      {"certificate.json", R"("host": ")", R"("host": "x)", "certificate.json: changed"},
      {"certificate.json", R"("not reached")", R"("tested")", "expected tested, found not reached"},
      {"certificate.json", R"("rules": 9)", R"("rules": 2)", "certificate.json: changed"},
      {"certificate.html", R"(invalid">INVALID)", R"(valid">VALID)",
       "certificate.html: expected the verdict invalid"},
      {"certificate.html", R"(<td><span class="badge invalid">INVALID)",
       R"(<td><span class="badge valid">VALID)", "certificate.html: changed"},
      {"summary.md", "## INVALID", "## VALID", "summary.md: expected the verdict invalid"},
      {"junit.xml", R"(failures=")", R"(failures="0" was=")", "junit.xml: changed"}};
  for (const auto& [file, from, to, said] : edits) {
    const std::string name = folder() + "/" + file, text = text_of_file(name);
    ASSERT_THAT(text, HasSubstr(from));
    std::ofstream(name) << std::string(text).replace(text.find(from), std::string_view(from).size(),
                                                     to);
    const Ended edited = command("verify --genuine " + folder());
    EXPECT_EQ(edited.code, 5) << to;
    EXPECT_THAT(edited.out, HasSubstr(said));
    std::ofstream(name) << text;
  }
}

}  // namespace
}  // namespace assay::e2e::assessment_test
