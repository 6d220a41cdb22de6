// Known failures and shrinking, on the in-process target.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "harness/e2e/program.h"

namespace assay::e2e {
namespace {

class FailuresTest : public ::testing::Test {
 protected:
  std::string file(const std::string& name, const std::string& text) const {
    std::ofstream(path(name)) << text;
    return path(name);
  }
  std::string path(const std::string& name) const { return scratch_.path() + "/" + name; }
  Ended command(std::vector<std::string> arguments) const {
    arguments.insert(arguments.end(), {"--json", "--out", path(arguments.front())});
    return run(assay(arguments));
  }

  ScratchFolder scratch_;
  const std::string spec_ = file("spec.json", R"({"target": "memory", "time_limit": "300ms",
      "rate": 5000, "set": {"memory.stale-reads": 2}})");
  const std::string known_ = file("known.json", R"([
      {"symptoms": ["stale-read", "non-linearizable", "non-linearizable/cas", "revision-decreased"],
       "reason": "planted"},
      {"symptoms": ["lost-write", "lost-write/stale-copy"], "reason": "a final read is stale"},
      {"symptoms": ["divergent-history", "divergent-history/replicas"],
       "reason": "final reads differ"},
      {"fingerprint": "split-brain", "reason": "fixed"}])");
};

TEST_F(FailuresTest, AKnownFailurePassesAndStaysInvalid) {
  const Ended series =
      command({"run", spec_, "--seeds=1..2", "--stop-on=invalid", "--known-failures", known_});
  EXPECT_EQ(series.code, 0) << series.err;
  EXPECT_EQ(series.json()["verdicts"].int_or("invalid", 0), 2);
  EXPECT_THAT(series.err, ::testing::HasSubstr("no longer seen: split-brain"));
  EXPECT_THAT(text_of_file(path("run/index.jsonl")), ::testing::HasSubstr("\"invalid\""));
  EXPECT_THAT(text_of_file(path("run/latest/junit.xml")),
              ::testing::HasSubstr(R"(failures="0" errors="0")"));
  EXPECT_EQ(command({"run", spec_, "--known-failures", file("none.json", "[]")}).code, 1);
  EXPECT_EQ(command({"run", spec_, "--known-failures", path("missing.json")}).code, 254);
}

TEST_F(FailuresTest, CertifyRunsPastAKnownFailureAndStillReportsMissingEvidence) {
  const std::string profile = file("profile.json", R"({"format": "assay-profile", "version": 1,
      "defaults": {"time_limit": "300ms", "rate": 5000}, "cases": [{"name": "a"}, {"name": "b"}]})");
  const Ended ended =
      command({"certify", "--target=memory", "--set=memory.stale-reads=2", "--profile", profile,
               "--jobs=1", "--fail-fast", "--known-failures", known_});
  ASSERT_EQ(ended.code, 4) << ended.err;  // the profile does not cover every clause
  EXPECT_EQ(ended.json().text_or("word", ""), "invalid");
  EXPECT_EQ(ended.json()["cells"].as_array()[1].text_or("word", ""), "invalid");
  const std::string folder = std::filesystem::directory_iterator(path("certify"))->path();
  EXPECT_EQ(run(assay({"verify", "--genuine", folder})).code, 0);
  EXPECT_EQ(run(assay({"merge", folder, "-o", path("plain")})).code, 1);
  EXPECT_EQ(run(assay({"merge", folder, "-o", path("known"), "--known-failures", known_})).code, 4);
}

TEST_F(FailuresTest, ShrinkWritesASpecThatRunTakes) {
  ASSERT_EQ(command({"run", spec_, "--concurrency=2", "--nodes=1", "--keys=1",
                     "--set=memory.stale-reads=1"})
                .code,
            1);
  const Ended shrunk = command({"shrink", path("run/latest"), "--jobs=6"});
  ASSERT_EQ(shrunk.code, 0) << shrunk.err;
  EXPECT_EQ(shrunk.json()["spec"].int_or("concurrency", 0), 1);
  EXPECT_EQ(command({"run", std::string(shrunk.json().text_or("spec_file", ""))}).code, 1);
  EXPECT_EQ(command({"shrink", path("run/latest"), "--fingerprint=other"}).code, 254);
}

}  // namespace
}  // namespace assay::e2e
