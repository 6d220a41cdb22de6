#include "harness/plan/sealed_settings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "checkers/base/formatting.h"
#include "targets/testing/test_support.h"

namespace assay::sealed_settings_test {
namespace {

using testing::StartsWith;

class SealedSettings : public testing::Test {
 protected:
  void SetUp() override {
    std::ofstream(target_) << R"({"name": "db", "client": ["c"], "image": "{option:image}",
        "claims": {"read": "linearizable"},
        "options": {"image": {"default": "a/b:1"}, "files": {"default": ""}, "pw": {"default": ""},
                    "flags": {"default": "-a 1", "stress": ["-a 2"]}}})";
  }
  std::string sealed(const std::string& path, const std::string& value) const {
    std::map<std::string, std::string> settings{{path, value}};
    EXPECT_TRUE(seal_settings(target_, settings).ok());
    return settings[path];
  }

 private:
  agent::ScratchFolder folder_;
  std::string target_ = folder_.path("db.json");
};

TEST_F(SealedSettings, AreThoseOfTheStoreAndOfEachUpgrade) {
  for (const char* path : {"db.files", "db.flags", "upgrade.files", "upgrade.2.files"})
    EXPECT_THAT(sealed(path, "sealed://a"), StartsWith("$ASSAY_SECRET_")) << path;
}

TEST_F(SealedSettings, AreNotWhatAssayParsesOrTheDescriptionLists) {
  EXPECT_EQ(sealed("corruption.files", "wal/*.wal"), "wal/*.wal");
  EXPECT_EQ(sealed("db.image", "registry.example/db:2"), "registry.example/db:2");
  EXPECT_EQ(sealed("db.flags", "-a 2"), "-a 2");
}

TEST_F(SealedSettings, StayAsTheyAreWhenTheyAreSealedAgain) {
  const std::string stored = sealed("db.files", "sealed://b");
  EXPECT_EQ(sealed("db.files", stored), stored);
}

TEST_F(SealedSettings, StandForTheSameValueWithAnyCredential) {
  const std::string url = sealed("db.files", "sealed://u:first-1@h/?sync=on");
  EXPECT_TRUE(stands_for(url, "db.files", "sealed://u:second-2@h/?sync=on"));
  EXPECT_FALSE(stands_for(url, "db.files", "sealed://u:first-1@h/?sync=off"));
  EXPECT_FALSE(stands_for(url, "db.files", "word"));
  EXPECT_EQ(sealed("db.pw", "sealed-3"), "$ASSAY_SECRET_DB_PW");
  EXPECT_TRUE(stands_for("$ASSAY_SECRET_DB_PW", "db.pw", "other"));
  // As release 0.6.0 stored it.
  EXPECT_TRUE(stands_for("pg://u:$ASSAY_SECRET_DB_FILES@h", "db.files", "pg://u:other@h"));
}

TEST_F(SealedSettings, StandForTheSameProfileOnly) {
  const auto profile = [](const std::string& first, const std::string& second) {
    return fmt::format(
        R"({{"cases": [{{"set": {{"db.files": "{}"}}}}, {{"set": {{"db.files": "{}"}}}}]}})", first,
        second);
  };
  const std::string stored = profile(sealed("db.files", "-s on"), sealed("db.files", "-s off"));
  EXPECT_TRUE(stands_for_profile(stored, profile("-s on", "-s off")));
  EXPECT_FALSE(stands_for_profile(stored, profile("-s off", "-s on")));
}

TEST(StoredCommand, ShowsNoMoreThanTheSettings) {
  EXPECT_EQ(
      command_to_store({"run", "--set", "db.a=x://1", "--set=db.a=x://2", "--set", "db.b=x:y"},
                       {{"db.a", "$ASSAY_SECRET_DB_A#00"}, {"db.b", "x:y"}}),
      "assay run --set db.a=*** --set=db.a=*** --set db.b=x:y");
}

}  // namespace
}  // namespace assay::sealed_settings_test
