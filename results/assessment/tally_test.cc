#include "results/assessment/tally.h"

#include <gtest/gtest.h>

namespace assay::tally_test {
namespace {

RunEvidence failed_with(const std::string& fingerprint) {
  return {.completion = Status::kValid,
          .findings = {{.fingerprint = fingerprint}},
          .run_folder = "runs/" + fingerprint};
}

TEST(FailureTally, PutsEachRunInOnePlace) {
  FailureTally tally, of_any;
  for (const RunEvidence& run :
       {failed_with("bank"), failed_with("bank"), failed_with("lock"),
        RunEvidence{.completion = Status::kValid}, RunEvidence{.completion = Status::kVacuous},
        RunEvidence{.completion = Status::kFailed}}) {
    tally.add(run, "bank");
    of_any.add(run, kAnyFailure);
  }
  EXPECT_EQ(std::tie(tally.runs, tally.same, tally.other, tally.undecided, tally.harness_failures),
            std::tuple(6, 2, 1, 2, 1));
  EXPECT_EQ(tally.example, "runs/bank");
  EXPECT_EQ(std::tie(of_any.same, of_any.other), std::tuple(3, 0));
}

}  // namespace
}  // namespace assay::tally_test
