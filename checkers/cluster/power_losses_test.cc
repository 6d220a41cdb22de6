#include "checkers/cluster/power_losses.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/testing/test_history.h"

namespace assay::power_losses_test {
namespace {

using testing::ElementsAre;
using testing::FieldsAre;

std::vector<HarmedFiles> harmed_by(const std::string& disk, const char* kind = "power-loss") {
  return harmed_files(history_of(fmt::format(R"(nemesis info start-power-loss time=2s
      nemesis info start-power-loss {{"installed":true,"disks":[{}]}})",
                                             disk)),
                      kind);
}

TEST(HarmedFiles, AreClassesOfFilesWithTheirOutcomes) {
  const std::string disk = fmt::format(
      R"({{"modelled":true,"changes":"wal/7-c9e1.log lost 9 bytes{}, b lost 1 bytes, db.2 lost 512 )"
      R"(bytes{}, rename of tmp to meta undone, creation of x1 undone and 3 more"}})",
      kZerosNote, kTornNote);
  const auto harm = [](const char* files, FileHarm how) {
    return FieldsAre(files, how, seconds(2));
  };
  EXPECT_THAT(harmed_by(disk),
              ElementsAre(harm("b", FileHarm::kLost), harm("db.*", FileHarm::kTorn),
                          harm("meta", FileHarm::kLost), harm("wal/*-*.log", FileHarm::kZeros),
                          harm("x*", FileHarm::kLost)));
  EXPECT_THAT(harmed_by(disk, "kill"), ElementsAre());
}

TEST(HarmedFiles, AreAllFilesOnARealFileSystem) {
  EXPECT_THAT(harmed_by(R"({"modelled":false})"),
              ElementsAre(FieldsAre(kAllFiles, FileHarm::kZeros, seconds(2))));
}

}  // namespace
}  // namespace assay::power_losses_test
