// What Assay appends to the step summary of GitHub Actions.
#include "harness/e2e/sim/testing_simulation.h"

namespace assay::e2e::step_summary_test {
namespace {

class StepSummary : public SimulationTest {
 protected:
  std::string summary_after(const std::string& arguments) const {
    const Ended ended =
        run({.argv = {"/bin/sh", "-c", "GITHUB_STEP_SUMMARY=$PWD/step.md \"$0/assay\" " + arguments,
                      bin_dir()},
             .folder = path("")});
    EXPECT_LE(ended.code, 4) << ended.err;
    return text_of_file(path("step.md"));
  }
};

TEST_F(StepSummary, HasTheReportOfOneRunButNoneOfASuitesRuns) {
  write("p.json", kSmallProfile);
  EXPECT_EQ(summary_after("certify --backend sim --profile p.json --seed 1"), "");
  EXPECT_THAT(summary_after("run --backend sim --time-limit 2s --seed 1"),
              testing::HasSubstr("VALID"));
}

}  // namespace
}  // namespace assay::e2e::step_summary_test
