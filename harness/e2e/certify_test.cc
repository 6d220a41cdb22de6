// Certificates and experiments as a user makes them: small ones, on the target memory and on three
// nodes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/mount.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

namespace fs = std::filesystem;
using std::chrono::seconds;
using ::testing::HasSubstr;

// The one certificate below a folder.
std::string certificate_in(const std::string& out) {
  for (const auto& entry : fs::directory_iterator(out))
    if (fs::exists(entry.path() / "certify.json")) return entry.path();
  return "";
}
size_t lines_of(const std::string& path) {
  const std::string text = text_of_file(path);
  return static_cast<size_t>(std::count(text.begin(), text.end(), '\n'));
}

// The README's command. Tests in the suite Alone have the machine to themselves.
TEST(Alone, TheQuickProfileCertifiesRaft) {
  const ScratchFolder scratch;
  const Ended ended = run(
      assay({"certify", "--target", "raft", "--seed", "1", "--json", "--out", scratch.path()}),
      seconds(480));
  const Value certificate = ended.json();
  ASSERT_EQ(ended.code, 0) << certificate["sentence"].to_json() << "\n" << ended.err;
  EXPECT_EQ(certificate.text_or("profile", ""), "quick");
  EXPECT_EQ(certificate["clauses"].as_array().size(), 15u);
  for (const Value& clause : certificate["clauses"].as_array())
    EXPECT_EQ(clause.text_or("word", ""), "valid") << clause.to_json();
  const Ended verified = run(assay({"verify", "--genuine", certificate_in(scratch.path())}));
  EXPECT_EQ(verified.code, 0) << verified.out << verified.err;
}

class CertifyTest : public ::testing::Test {
 protected:
  // The path of a profile with these members.
  std::string profile(const std::string& members) const {
    const std::string path = scratch_.path() + "/profile-" + std::to_string(std::hash<std::string>{}(members)) + ".json";
    if (!fs::exists(path)) std::ofstream(path) << "{" << members << "}";
    return path;
  }
  std::string three_cases() const {
    return profile(R"("defaults": {"time_limit": "1s", "nodes": 3, "nemesis": "none"},
                      "cases": [{"name": "a"}, {"name": "b"}, {"name": "c"}])");
  }
  // Three runs on the target memory, one after the other.
  Launch small_suite(const std::string& out) const {
    return assay({"certify", "--target", "memory", "--profile", three_cases(), "--jobs", "1", "--seed", "3", "--out", out});
  }
  // A folder with the programs of this build, and a shell script as the program `name`.
  std::string programs_with(const std::string& name, const std::string& script) const {
    const std::string folder = scratch_.path() + "/bin/";
    fs::create_directory(folder);
    for (const std::string program : {"assay-agent", "assay-raft"})
      if (program != name) fs::create_symlink(bin_dir() + "/" + program, folder + program);
    std::ofstream(folder + name) << "#!/bin/sh\n" << script << "\n";
    fs::permissions(folder + name, fs::perms::owner_all);
    return folder;
  }

  ScratchFolder scratch_;
};

TEST_F(CertifyTest, KilledInTheMiddleItGoesOnWithWhatIsMissing) {
  {
    Program program(small_suite(scratch_.path()));
    ASSERT_TRUE(eventually([&] {
      const std::string folder = certificate_in(scratch_.path());
      return !folder.empty() && lines_of(folder + "/cells.jsonl") >= 1;
    }, seconds(60)));
    program.signal(SIGKILL);
  }
  const std::string folder = certificate_in(scratch_.path());
  EXPECT_FALSE(fs::exists(folder + "/certificate.json"));
  const std::string first = text_of_file(folder + "/cells.jsonl");
  const Ended resumed = run(assay({"certify", "--resume", folder}), seconds(120));
  EXPECT_EQ(resumed.code, 4) << resumed.err;  // the suite has no faults
  EXPECT_THAT(text_of_file(folder + "/cells.jsonl"), ::testing::StartsWith(first));
  EXPECT_EQ(lines_of(folder + "/cells.jsonl"), 3u);
  EXPECT_TRUE(fs::exists(folder + "/certificate.html"));
  EXPECT_THAT(text_of_file(folder + "/certificate.json"), HasSubstr("assay-certificate"));

  // What is stored is checked again, and nothing else is taken for it.
  EXPECT_EQ(run(assay({"verify", "--genuine", folder})).code, 0);
  const std::string runs = folder + "/runs/latest/history.jsonl";
  std::ofstream(runs, std::ios::app) << R"({"process":"observer","type":"info","f":"phase","value":{"phase":"end"}})" << "\n";
  const Ended changed = run(assay({"verify", "--genuine", folder}));
  EXPECT_EQ(changed.code, 5);
  EXPECT_THAT(changed.out, HasSubstr("history hash mismatch"));
}

TEST_F(CertifyTest, OfAnotherProgramItIsNotContinued) {
  run(assay({"certify", "--target", "memory", "--profile", three_cases(), "--shard", "1/3", "--seed", "3", "--out", scratch_.path()}));
  const std::string folder = certificate_in(scratch_.path()), key = R"("key":"sha256:)";
  std::string records = text_of_file(folder + "/cells.jsonl");
  std::ofstream(folder + "/cells.jsonl") << records.replace(records.find(key), key.size(), key + "of another program");
  const Ended resumed = run(assay({"certify", "--resume", folder}));
  EXPECT_EQ(resumed.code, 254) << resumed.err;
  EXPECT_THAT(resumed.err, HasSubstr("cannot be continued"));
}

TEST_F(CertifyTest, InterruptedItSaysHowToGoOn) {
  Program program(small_suite(scratch_.path()));
  ASSERT_TRUE(eventually([&] { return !certificate_in(scratch_.path()).empty(); }, seconds(30)));
  ASSERT_TRUE(eventually([&] { return fs::exists(certificate_in(scratch_.path()) + "/runs"); }, seconds(30)));
  program.signal(SIGINT);
  const Ended ended = program.wait(seconds(30));
  EXPECT_EQ(ended.code, 130) << ended.err;
  EXPECT_THAT(ended.err, HasSubstr("--resume"));
}

TEST_F(CertifyTest, TwoAtOnceOnOneMachineDoNotDisturbEachOther) {
  const auto one_run = [&](const char* seed, const char* out) {
    return assay({"certify", "--target", "raft", "--profile", profile(R"("cases": [{"name": "a", "nodes": 3,
                  "nemesis": "partition", "time_limit": "3s", "min_faults": 2}])"),
                  "--seed", seed, "--out", scratch_.path() + out, "--json"});
  };
  Program first(one_run("1", "/a")), second(one_run("2", "/b"));
  for (Program* program : {&first, &second}) {
    const Ended ended = program->wait(seconds(180));
    EXPECT_NE(ended.code, 255) << ended.err;
    const Value cells = ended.json()["cells"];
    ASSERT_TRUE(cells.is_array()) << ended.out << ended.err;
    EXPECT_EQ(cells.as_array()[0].text_or("word", ""), "valid") << ended.out;
  }
}

TEST_F(CertifyTest, ShardsAreMergedAndMixedOnesAreNot) {
  const auto shard = [&](const char* part, const char* seed, const char* out) {
    return run(assay({"certify", "--target", "memory", "--profile", three_cases(), "--shard", part, "--seed", seed, "--jobs", "2", "--out", scratch_.path() + out}), seconds(120));
  };
  shard("1/3", "3", "/a");
  shard("2/3", "3", "/b");
  shard("1/3", "4", "/c");
  const std::string a = certificate_in(scratch_.path() + "/a"), b = certificate_in(scratch_.path() + "/b"),
                    c = certificate_in(scratch_.path() + "/c");
  const Ended merged = run(assay({"merge", a, b, "-o", scratch_.path() + "/merged"}));
  EXPECT_EQ(merged.code, 4) << merged.out << merged.err;  // one of three parts is missing
  EXPECT_THAT(text_of_file(scratch_.path() + "/merged/certificate.json"), HasSubstr("not played"));
  EXPECT_EQ(run(assay({"verify", "--genuine", scratch_.path() + "/merged"})).code, 0);
  const Ended twice = run(assay({"merge", a, b, a, "-o", scratch_.path() + "/twice"}));
  EXPECT_EQ(twice.code, 254) << twice.err;
  EXPECT_THAT(twice.err, HasSubstr("appears in more than one folder"));
  const Ended mixed = run(assay({"merge", a, c, "-o", scratch_.path() + "/mixed"}));
  EXPECT_EQ(mixed.code, 254) << mixed.err;
  EXPECT_THAT(mixed.err, HasSubstr("its suite options differ"));
  const Ended over = run(assay({"merge", a, "-o", b}));
  EXPECT_EQ(over.code, 254) << over.err;
  EXPECT_THAT(over.err, HasSubstr("the output folder already exists"));
}

// A certificate of the target memory is vacuous: one workload does not cover every clause.
TEST_F(CertifyTest, WhatWasImprovedByHandIsNotVerified) {
  run(small_suite(scratch_.path()), seconds(120));
  const std::string folder = certificate_in(scratch_.path()), path = folder + "/certificate.json";
  const std::string text = text_of_file(path);
  ASSERT_EQ(run(assay({"verify", "--genuine", folder})).code, 0);
  const auto expect_refused = [&](const std::string& from, const std::string& to, const std::string& said) {
    std::string changed = text;
    const size_t at = changed.find(from);
    ASSERT_NE(at, std::string::npos) << from << " in " << text;
    std::ofstream(path) << changed.replace(at, from.size(), to);
    const Ended ended = run(assay({"verify", "--genuine", folder}));
    EXPECT_EQ(ended.code, 5) << from << ": " << ended.out << ended.err;
    EXPECT_THAT(ended.out, HasSubstr(said));
  };
  expect_refused(R"("word": "vacuous")", R"("word": "valid")", "the certificate: expected valid, found vacuous");
  const size_t clauses = text.find("\"clauses\": [");
  const std::string to_a_word = text.substr(clauses, text.find("\"not tested\"", clauses) - clauses);
  expect_refused(to_a_word + "\"not tested\"", to_a_word + "\"valid\"", ": expected valid, found not tested");
  const size_t hash = text.find("sha256:", text.find("history_hash"));
  expect_refused(text.substr(hash, text.find('"', hash) - hash), "", "a verdict without a history");
  const size_t cells = text.find("\"cells\": [");
  expect_refused(text.substr(cells), "\"cells\": []}", "is missing from the certificate");
  std::ofstream(path) << text.substr(0, text.size() / 2);
  const Ended torn = run(assay({"verify", "--genuine", folder}));
  EXPECT_EQ(torn.code, 254);
  EXPECT_THAT(torn.err, HasSubstr("certificate.json:"));
}

TEST_F(CertifyTest, AHarnessFailureIsTriedOnceMoreAndNotCalledVacuous) {
  const Ended ended = run(assay({"certify", "--profile", three_cases(), "--shard", "1/3", "--json",
                                 "--bin-dir", programs_with("assay-raft", "exit 1"), "--out", scratch_.path()}));
  EXPECT_EQ(ended.code, 255) << ended.err;
  EXPECT_EQ(ended.json().text_or("word", ""), "failed");
  EXPECT_EQ(lines_of(certificate_in(scratch_.path()) + "/cells.jsonl"), 2u);
}

TEST_F(CertifyTest, AnUndecidedHistoryIsRecheckedAndKept) {
  const Ended ended = run(assay({"certify", "--target", "memory", "--json", "--out", scratch_.path(), "--profile",
                                 profile(R"("cases": [{"name": "cut-off", "deadline": "500ms"}])")}));
  ASSERT_EQ(ended.code, 2) << ended.err;
  EXPECT_EQ(ended.json()["cells"].as_array().at(0)["rechecked"], Value(true));
  EXPECT_EQ(lines_of(certificate_in(scratch_.path()) + "/runs/index.jsonl"), 1u);
}

TEST_F(CertifyTest, TheProbeKeepsFaultsThatNeedNoPrivileges) {
  const Ended plan = run(assay({"certify", "--plan", "--profile", profile(R"("cases": [{"name": "a", "nemesis": "clock,kill"}])")}));
  EXPECT_THAT(plan.out, HasSubstr("faults clock,kill")) << plan.err;
}

TEST_F(CertifyTest, ThePlanMarksASequenceThatCannotRun) {
  const Ended plan = run(assay({"certify", "--plan", "--profile", profile(
      R"("cases": [{"name": "a", "nemesis": "pause", "sequences": "load-burst,cluster-restart"}])")}));
  EXPECT_THAT(plan.out, HasSubstr("scenario load-burst\n")) << plan.err;
  EXPECT_THAT(plan.out, HasSubstr("scenario cluster-restart (skipped: "));
}

TEST_F(CertifyTest, FailFastStopsTheOtherRuns) {
  const std::string endless = profile(R"("defaults": {"time_limit": "9m"},
      "cases": [{"name": "a"}, {"name": "b", "set": {"memory.stale-reads": 20}}, {"name": "c"}])");
  const Ended ended = run(assay({"certify", "--target", "memory", "--profile", endless, "--fail-fast", "--jobs", "2",
                                 "--out", scratch_.path()}), seconds(120));
  EXPECT_EQ(ended.code, 1) << ended.err;
  EXPECT_EQ(run(assay({"verify", "--genuine", certificate_in(scratch_.path())})).code, 0);
}

TEST_F(CertifyTest, JobsOnHostsGoUpToTheirClusters) {
  const std::string hosts = scratch_.path() + "/hosts.json";
  std::ofstream(hosts) << R"({"format": "assay-hosts", "version": 1, "clusters": 2, "hosts": [
      {"name": "a", "address": "127.0.0.2"}, {"name": "b", "address": "127.0.0.3"}, {"name": "c", "address": "127.0.0.4"}]})";
  const auto plan = [&](const char* jobs) {
    return run(assay({"certify", "--target", "raft", "--hosts", hosts, "--case", "failovers", "--jobs", jobs, "--plan"}));
  };
  const Ended fits = plan("2");
  EXPECT_EQ(fits.code, 0) << fits.err;
  const Ended too_many = plan("3");
  EXPECT_EQ(too_many.code, 254);
  EXPECT_THAT(too_many.err, ::testing::HasSubstr(R"(at most 2 with these --hosts, found 3 (raise "clusters")"));
}

TEST_F(CertifyTest, CalibrationTellsFoundFromMissedAndResumesWithoutRepeating) {
  const std::string programs = programs_with("assay-raft-planted", "raft='" + bin_dir() + R"(/assay-raft'
      case $1 in
        --list-bugs) echo '[{"name": "stale", "class": "N"}, {"name": "harmless", "class": "N"}]' ;;
        --bug=stale) shift; exec "$raft" "$@" --unsafe-canary-local-reads ;;
        --bug=harmless) shift; exec "$raft" "$@" ;;
        *) exec "$raft" "$@" ;;
      esac)");
  const std::string one_case = profile(R"("cases": [{"name": "crashes", "nodes": 3, "nemesis": "partition:leader",
      "sequences": "none", "time_limit": "2s", "min_faults": 2}])");
  EXPECT_EQ(run(assay({"calibrate", "--bin-dir", programs, "--bug", "nothing"})).code, 254);
  const Ended ended = run(assay({"calibrate", "--bin-dir", programs, "--profile", one_case, "--likely", "--json", "--out", scratch_.path()}));
  ASSERT_EQ(ended.code, 0) << ended.err;
  const Value card = ended.json();
  EXPECT_EQ(card["likely"], Value(true));
  EXPECT_EQ(card["bugs"].as_array().at(1)["test_cases"], Value(1)) << ended.out;
  EXPECT_EQ(card["bugs"].as_array().at(0)["client_visible"], Value(true)) << ended.out;
  EXPECT_EQ(card["bugs"].as_array().at(1)["found"], Value(false));
  EXPECT_EQ(card["false_alarms"], Value(0));
  EXPECT_EQ(card["correct_store"]["test_cases"], Value(1));
  const Launch resume = assay({"calibrate", "--bin-dir", programs, "--json", "--resume", certificate_in(scratch_.path())});
  EXPECT_EQ(run(resume).out, ended.out);
  std::ofstream(programs + "assay-raft-planted", std::ios::app) << "# another build\n";
  EXPECT_EQ(run(resume).code, 254);
}

TEST_F(CertifyTest, ARequestThatIsDamagedIsRefusedWithItsPlace) {
  const std::string path = scratch_.path() + "/certify.json";
  const std::string head = R"({"format":"assay-certify","version":1,"target":"memory","profile":"quick","contract":"strong","seed":3,)";
  for (const std::string rest : {R"("shard":1,"shards":0})", R"("shard":"1","shards":1})", R"("shard":3,"shards":2})",
                                  R"("shard":1,"shards":1,"settings":{"a.b":1}})", R"("shard":1,"shards":1,"colour":1})"}) {
    std::ofstream(path) << head << rest;
    const Ended ended = run(assay({"certify", "--resume", scratch_.path()}));
    EXPECT_EQ(ended.code, 254) << rest << ended.out << ended.err;
    EXPECT_THAT(ended.err, HasSubstr("certify.json:")) << rest;
    EXPECT_EQ(std::count(ended.err.begin(), ended.err.end(), '\n'), 1) << ended.err;
  }
}

TEST_F(CertifyTest, OneAtATimeIsAtWorkInAFolder) {
  Program program(small_suite(scratch_.path()));
  ASSERT_TRUE(eventually([&] {
    const std::string folder = certificate_in(scratch_.path());
    return !folder.empty() && fs::exists(folder + "/specs");
  }, seconds(60)));
  program.signal(SIGSTOP);  // it must not finish first
  const Ended second = run(assay({"certify", "--resume", certificate_in(scratch_.path())}));
  EXPECT_EQ(second.code, 254);
  EXPECT_THAT(second.err, HasSubstr("in use by another assay process"));
}

TEST_F(CertifyTest, WithoutWhatItNeedsItFailsAndJudgesNothing) {
  const Ended certified = run(assay({"certify", "--target", "raft", "--bin-dir", scratch_.path(), "--out", scratch_.path() + "/c"}));
  EXPECT_EQ(certified.code, 255) << certified.err;
  EXPECT_FALSE(fs::exists(scratch_.path() + "/c"));
  const Ended played = run(assay({"experiment", "lost-update", "--bin-dir", scratch_.path(), "--out", scratch_.path() + "/e"}));
  EXPECT_EQ(played.code, 255) << played.out << played.err;
  EXPECT_THAT(played.out, HasSubstr("2 failed"));
}

// Where nothing fits any more: neither a spec, nor a record, nor a page.
TEST_F(CertifyTest, OnAFullDiskItFailsAndIsNotInterrupted) {
  ASSAY_SKIP_IF(prerequisites::missing_mounts());
  const std::string small = scratch_.path() + "/small";
  fs::create_directories(small);
  ASSERT_EQ(::mount("none", small.c_str(), "tmpfs", 0, "size=64k"), 0);
  const Ended certified = run(small_suite(small), seconds(120));
  const Ended played = run(assay({"experiment", "lost-update", "--out", small}), seconds(120));
  ::umount(small.c_str());
  EXPECT_EQ(certified.code, 255) << certified.err;
  EXPECT_EQ(played.code, 255) << played.err;
  EXPECT_THAT(certified.err, HasSubstr("No space left on device"));
}

TEST_F(CertifyTest, AnExperimentConvictsTheDesignAndNotItsTwin) {
  const Ended ended =
      run(assay({"experiment", "lost-update", "--seed", "5", "--out", scratch_.path(), "--json"}), seconds(120));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  const Value result = ended.json();
  EXPECT_EQ(result.int_or("as_expected", 0), 2);
  EXPECT_EQ(result["runs"].as_array()[0].text_or("seen", ""), "invalid");
  EXPECT_EQ(result["runs"].as_array()[1].text_or("seen", ""), "valid");
}

TEST_F(CertifyTest, WhatIsAskedBadlyIsSaidInOneLine) {
  for (const auto& arguments : std::vector<std::vector<std::string>>{
           {"certify", "--target", "nothing"}, {"certify", "--shard", "3/2"}, {"certify", "--profile", "slow"},
           {"certify", "--resume", "/nowhere"}, {"certify", "--set", "raft.nothing=1", "--plan"},
           {"certify", "--resume", ""}, {"certify", "--resume", "/nowhere", "--target", "memory"},
           {"certify", "--resume", "/nowhere", "--plan"}, {"certify", "--shard", ""}, {"certify", "--out", ""},
           {"certify", "--profile", "compare", "--time-limit", "1h"}, {"certify", "--set", "register.x=1", "--plan"},
           {"verify", "/nowhere"}, {"verify", ""}, {"merge", "/nowhere", "-o", "/nowhere-else"}, {"merge", "", "-o", ""},
           {"certify", "--profile", "/nowhere.json"}, {"certify", "--op-timeout", "soon"}, {"calibrate", "--profile", "slow"},
           {"calibrate", "--resume", "/nowhere"}, {"experiment"}, {"experiment", "nothing"}}) {
    const Ended ended = run(assay(arguments));
    EXPECT_EQ(ended.code, 254) << arguments[0] << " " << arguments.back() << ": " << ended.out << ended.err;
    EXPECT_EQ(std::count(ended.err.begin(), ended.err.end(), '\n'), 1) << ended.err;
  }
}

}  // namespace
}  // namespace assay::e2e
