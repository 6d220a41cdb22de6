// A restored backup is asked for every key of the workload.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/judging/fact_table.h"
#include "harness/testing/oracle/testing_certify.h"

namespace assay::oracle {
namespace {

Verdict verdict_on_backups(CopyBug flaw) {
  Design design{.shape = Shape::kOneNode, .data = Data::kKeys, .durability = Durability::kSync};
  design.deletes = true;
  design.value_bytes_max = 100'000;
  design.copies = {.has_view = true, .backup_time = milliseconds(300), .flaw = flaw};
  std::vector<FinishedRun> runs;
  Truth truth;
  const auto certificate = certify_model(
      design, 1, truth,
      {.cases = {R"({"name": "first", "workload": "churn", "nemesis": "backup", "rate": 400,
                     "vary_values": true, "sequences": "none", "min_faults": 4})"},
       .replace_basic = true,
       .runs = &runs});
  EXPECT_TRUE(certificate.ok());
  return runs.at(0).verdict;
}

TEST(ModelCopies, ABackupThatLacksOnlyLaterKeysOfTheWorkloadIsInvalid) {
  const Verdict correct = verdict_on_backups(CopyBug::kNone);
  EXPECT_EQ(correct.word(), Word::kValid) << correct.reason;
  EXPECT_TRUE(unchecked_in(correct).empty());
  const Verdict flawed = verdict_on_backups(CopyBug::kBackupSkipsWorkload);
  EXPECT_EQ(flawed.word(), Word::kInvalid) << flawed.reason;
  EXPECT_THAT(flawed.reason, testing::HasSubstr("no key c"));
}

}  // namespace
}  // namespace assay::oracle
