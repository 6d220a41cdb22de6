#include "checkers/foreign/checking.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "checkers/base/formatting.h"
#include "checkers/witness/facts.h"

namespace assay {
namespace {

TEST(CheckBudgets, GrowWithTheHistoryUnlessTheyAreGiven) {
  EXPECT_EQ(CheckLimits{}.time_for(30'000), seconds(60));
  EXPECT_EQ(CheckLimits{}.time_for(3'600'000), seconds(3600));
  EXPECT_EQ((CheckLimits{.time = seconds(5), .time_grows = false}.time_for(3'600'000)), seconds(5));
}

// Each key is read once, and never written.
std::string option_that_clears(const std::vector<int>& reads) {
  const std::string path = fmt::format("{}reads_{}.csv", testing::TempDir(), ::getpid());
  std::ofstream file(path);
  file << "f,key,value,call,return\n";
  for (size_t i = 0; i < reads.size(); ++i)
    file << fmt::format("read,k{0},{1},{0}1,{0}2\n", i + 1, reads[i]);
  file.close();
  const Result<Checked> checked = check_file(path, {}, {.jobs = 1});
  std::filesystem::remove(path);
  if (!checked) return checked.error().message;
  for (const auto& [name, text] : checked->verdict.facts)
    if (name == fact::kValidWith) return text;
  return "none";
}

TEST(ClearingOptions, MustClearEveryKey) {
  EXPECT_EQ(option_that_clears({0, 0, 0, 0, 0, 0, 0, 0}), "--initial 0");
  EXPECT_EQ(option_that_clears({0, 0, 0, 0, 0, 0, 0, 7}), "none");
  EXPECT_EQ(option_that_clears({7, 0, 0, 0, 0, 0, 0, 0}), "none");
}

}  // namespace
}  // namespace assay
