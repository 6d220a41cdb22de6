// Files that the releases wrote keep working.
#include <filesystem>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/history/rules.h"
#include "harness/e2e/sim/testing_simulation.h"

namespace assay::e2e::released_files_test {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

class ReleasedFiles : public SimulationTest {
 protected:
  void SetUp() override {
    for (const auto& archive :
         fs::directory_iterator(source_dir() + "/harness/suite/certify/testdata"))
      ASSERT_EQ(run({.argv = {"/bin/tar", "xzf", archive.path(), "-C", path("")}}).code, 0);
  }

  std::vector<std::string> certificates() const {
    std::vector<std::string> folders;
    for (const auto& folder : fs::directory_iterator(path("")))
      if (fs::exists(folder.path() / "certificate.json")) folders.push_back(folder.path());
    return folders;
  }

  static int64_t rules_of(const std::string& folder) {
    return parse_value(text_of_file(folder + "/certificate.json"))->int_or("rules", 1);
  }
};

TEST_F(ReleasedFiles, CertificatesOfEveryReleaseVerifyAndTheirRunsRender) {
  std::set<int64_t> rules;
  size_t runs = 0;
  const std::vector<std::string> folders = certificates();
  for (const std::string& folder : folders) {
    rules.insert(rules_of(folder));
    const Ended ended = command("verify --genuine " + folder);
    EXPECT_EQ(ended.code, 0) << folder << ended.out << ended.err;
    EXPECT_THAT(ended.out, testing::Not(HasSubstr("cut short"))) << "a checker has changed";
    for (const auto& run : fs::directory_iterator(folder + "/runs")) {
      if (run.is_symlink() || !run.is_directory()) continue;
      ++runs;
      EXPECT_EQ(command("report --html " + run.path().string()).code, 0) << run;
    }
  }
  EXPECT_THAT(rules, testing::ElementsAre(1, 2, 3, 4, 5, 6, 8, kRules));
  EXPECT_THAT(command("index .").out,
              HasSubstr(fmt::format("{} certificates, {} runs", folders.size(), runs)));
}

TEST_F(ReleasedFiles, AnOlderCertificateIsNotAcceptedResumedOrMerged) {
  for (const std::string& folder : certificates()) {
    if (rules_of(folder) == kRules) continue;
    const Ended gate = command("verify " + folder);
    EXPECT_EQ(gate.code, 5) << folder;
    EXPECT_THAT(gate.out, HasSubstr("NOT ACCEPTED: it was made under older rules"));
    for (const char* verb : {"certify --resume ", "merge -o merged "}) {
      const Ended ended = command(verb + folder);
      EXPECT_EQ(ended.code, 254) << verb << folder;
      EXPECT_THAT(ended.err, HasSubstr("found one under older rules"));
    }
  }
}

// Commit d0f17604 passed both stores, but recorded the flaw of only one. The other is no pass.
TEST_F(ReleasedFiles, VerifyShowsTheStoredVerdictBesideTodays) {
  for (const auto& [name, today] : {std::pair{"deaf", "VACUOUS"}, {"no-writes", "INVALID"}}) {
    const std::string said = command(fmt::format("verify --genuine {}", name)).out;
    EXPECT_THAT(said, HasSubstr("under its older rules, the verdict for ./s.json is VALID"));
    EXPECT_THAT(said, HasSubstr("the recovery check was not recorded in 1 run"));
    EXPECT_THAT(said, HasSubstr(fmt::format("under today's rules, the same runs are {}", today)));
  }
}

TEST_F(ReleasedFiles, VerifyNoticesAnEditToAnOlderCertificate) {
  const struct {
    const char *folder, *file, *from, *to, *said;
  } edits[] = {
      {"simulated", "certificate.json", R"("ok":)", R"("ok":9)", "operations: expected"},
      {"simulated", "certificate.json", R"("sha256:)", R"("sha256:0)", "programs: expected"},
      {"sequential", "summary.md", "## VACUOUS", "## VALID", "summary.md: expected the verdict"},
      {"red", "certificate.json", R"("word": "invalid")", R"("word": "valid")", "json: changed"},
      {"red", "certify.json", R"("seed": 1)", R"("seed": 2)", "seed: expected 1, found 2"},
      {"red", "profile.json", "{", "{ ", "profile.json: changed"},
      {"stale", "certificate.json", R"("rules": 8)", R"("rules": 6)",
       "rules: expected 6, found 8"}};
  for (const auto& [folder, file, from, to, said] : edits) {
    const std::string name = fmt::format("{}/{}", folder, file), text = text_of_file(path(name));
    ASSERT_THAT(text, HasSubstr(from));
    write(name, std::string(text).replace(text.find(from), std::string_view(from).size(), to));
    const Ended edited = command(fmt::format("verify --genuine {}", folder));
    EXPECT_EQ(edited.code, 5) << to;
    EXPECT_THAT(edited.out, HasSubstr(said));
    write(name, text);
  }
}

// Commit b1c5eba stored no evidence.
TEST_F(ReleasedFiles, TheFailureOfACertificateWithoutEvidenceIsFound) {
  const Ended explained = command("explain simulated");
  EXPECT_THAT(explained.out, HasSubstr("stale read on k1")) << explained.err;
  EXPECT_EQ(command("report --html simulated").code, 0);
}

// Commit 23ccaf09 wrote state.json with the certificate `red`, and rate.json for its failure.
TEST_F(ReleasedFiles, ANightsStateAndAFailuresRateAreRead) {
  const Ended night =
      command("certify --backend sim --profile red/profile.json --seed 1 --state state.json");
  EXPECT_THAT(night.out + night.err, HasSubstr("earlier-failure."));
  EXPECT_FALSE(fs::exists(path("state.json.damaged")));

  const fs::path rate = fs::directory_iterator(path("reruns"))->path() / "rate.json";
  const auto reproduced = [&] { return parse_value(text_of_file(rate))->int_or("reproduced", 0); };
  const int64_t before = reproduced();
  const Ended again = command("rerun --reproduce red --times 3 --out reruns");
  EXPECT_EQ(again.code, 1) << again.err;
  EXPECT_GT(reproduced(), before);
}

}  // namespace
}  // namespace assay::e2e::released_files_test
