#include "harness/suite/planning/profile.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace assay {
namespace {

TEST(Profile, CasesOverrideTheDefaultsAndMergeSettings) {
  const auto profile = parse_profile(R"({"jobs_per_core": 1.5, "time_budget": "2m",
      "cases": [{"name": "a", "rate": 7, "set": {"raft.b": 2}}, {"name": "b"}],
      "defaults": {"rate": 5, "set": {"raft.a": 1}}})",
                                     "dir/mine.json");
  ASSERT_TRUE(profile.ok()) << profile.error().message;
  EXPECT_EQ(profile->name, "mine.json");
  EXPECT_EQ(profile->jobs_per_core, 1.5);
  EXPECT_EQ(profile->time_budget, seconds(120));
  EXPECT_EQ(profile->cases.at(0).spec.rate, 7);
  EXPECT_EQ(profile->cases.at(0).spec.set.size(), 2u);
  EXPECT_EQ(profile->cases.at(1).spec.rate, 5);
}

TEST(Profile, MistakesAreReportedWithTheirLine) {
  const std::pair<std::string, const char*> mistakes[] = {
      {R"({"name": "a"}])", "a unique name"},
      {R"({"name": "../b"}])", "a unique name"},
      {R"({"name": "b", "nodes": 0}])", "from 1 to 64"},
      {R"({"name": "b", "colour": 1}])", "colour"},
      {R"({"name": "b", "seed": 1}])", "which the suite sets"},
      {R"({"name": "b", "fallback": ""}])", "fallback"},
      {R"({"name": "b"}], "cover": {"nemesis": "kill"})", "expected no faults"},
      {R"({"name": "b"}], "time_budget": "soon")", "soon"},
      {R"({"name": "b"}], "jobs_per_core": 0)", "above 0"},
      {R"({"name": "b"}], "negative_controls": [{"name": "c", "target": "raft", "clause": "H9"}])",
       "H9"}};
  for (const auto& [rest, message] : mistakes) {
    const auto profile = parse_profile("{\"cases\": [{\"name\": \"a\"},\n" + rest + "}", "p.json");
    ASSERT_FALSE(profile.ok()) << rest;
    EXPECT_EQ(profile.error().fault, Fault::kInput);
    EXPECT_THAT(profile.error().message, ::testing::StartsWith("p.json:2:"));
    EXPECT_THAT(profile.error().message, ::testing::HasSubstr(message));
  }
}

class ExtendedProfile : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NE(mkdtemp(folder_.data()), nullptr);
    std::ofstream(folder_ + "/base.json") << R"({"rounds": 2, "allow_untested": "pause",
        "defaults": {"rate": 5, "nodes": 3},
        "cases": [{"name": "a", "rate": 7, "set": {"raft.a": 1}}, {"name": "b"}, {"name": "c"}]})";
  }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  Result<Profile> load(const std::string& text) const {
    std::ofstream(folder_ + "/mine.json") << text;
    return load_profile(folder_ + "/mine.json");
  }

 private:
  std::string folder_ = testing::TempDir() + "assay-profile-XXXXXX";
};

TEST_F(ExtendedProfile, ChangesDropsAndAddsCasesAndStandsAloneAfterwards) {
  const auto loaded = load(R"({"extends": "base.json", "defaults": {"rate": 6}, "without": ["b"],
      "cases": [{"name": "d"}, {"name": "a", "set": {"raft.b": 2}}]})");
  ASSERT_TRUE(loaded.ok()) << loaded.error().message;
  const auto stored = parse_profile(loaded->text, "elsewhere/profile.json");
  ASSERT_TRUE(stored.ok()) << stored.error().message;
  EXPECT_EQ(stored->text, loaded->text);
  EXPECT_EQ(loaded->name, "mine.json");
  EXPECT_EQ(stored->rounds, 2);
  EXPECT_TRUE(stored->allow_untested.empty());
  std::string names;
  for (const ProfileCase& entry : stored->cases) names += entry.name;
  ASSERT_EQ(names, "acd");
  EXPECT_EQ(stored->cases[0].spec.rate, 7);
  EXPECT_EQ(stored->cases[0].spec.set.size(), 2U);
  EXPECT_EQ(stored->cases[1].spec.rate, 6);
  EXPECT_EQ(stored->cases[2].spec.nodes, 3);
}

TEST_F(ExtendedProfile, MistakesAreReportedInTheirFile) {
  const std::pair<const char*, const char*> mistakes[] = {
      {R"({"extends": "mine.json"})", "at most 8 levels and no cycle"},
      {R"({"extends": "absent.json"})", "absent.json"},
      {R"({"extends": "quik"})", R"(or a JSON file, found "quik")"},
      {R"({"extends": "quick", "without": ["wach"]})", R"(a case of quick, found "wach")"},
      {R"({"extends": "quick", "cases": [{"name": "watch", "nodes": 0}]})", "from 1 to 64"},
      {R"({"without": ["a"], "cases": [{"name": "a"}]})", "only beside"},
      {R"({"cases": []})", "at least one test case"},
      {"{}", "at least one test case"}};
  for (const auto& [text, message] : mistakes) {
    const auto profile = load(text);
    ASSERT_FALSE(profile.ok()) << text;
    EXPECT_EQ(profile.error().fault, Fault::kInput);
    EXPECT_THAT(profile.error().message, testing::HasSubstr("/mine.json:1:"));
    EXPECT_THAT(profile.error().message, testing::HasSubstr(message));
  }
  EXPECT_FALSE(load(R"({"extends": "base.json", "without": ["a", "b", "c"]})").ok());
}

TEST(Profile, ReleaseHasTheCasesOfQuickButAcceptsNoUntestedFault) {
  const auto quick = load_profile("quick"), release = load_profile("release");
  ASSERT_TRUE(quick.ok() && release.ok());
  ASSERT_GT(release->cases.size(), quick->cases.size());
  for (size_t i = 0; i < quick->cases.size(); ++i)
    EXPECT_EQ(release->cases[i].name, quick->cases[i].name);
  EXPECT_EQ(release->negative_controls.size(), quick->negative_controls.size());
  EXPECT_TRUE(quick->allow_untested.empty());
  EXPECT_TRUE(release->allow_untested.empty());
}

}  // namespace
}  // namespace assay
