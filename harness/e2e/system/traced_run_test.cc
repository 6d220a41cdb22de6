// Thread stalls and code coverage in real runs of the bundled store.
#include <gmock/gmock.h>

#include <fstream>

#include "harness/e2e/program.h"
#include "results/files/code_coverage.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class TracedRun : public testing::Test {
 protected:
  void SetUp() override { ASSAY_SKIP_IF(prerequisites::missing_breakpoints()); }

  Ended run_spec(const std::string& members) const {
    std::ofstream(path("spec.json"))
        << R"({"nodes": 3, "rate": 200, "time_limit": "2s", "seed": 1, )" << members << "}";
    return run(assay({"run", path("spec.json"), "--out", folder_.path()}));
  }
  std::string path(const std::string& name) const { return folder_.path() + "/" + name; }

  ScratchFolder folder_;
};

TEST_F(TracedRun, KillsANodeInAFunctionAndKeepsItsCoverage) {
  const Ended ended = run_spec(R"("code_coverage": true, "min_faults": 1,
      "set": {"thread-stall.at": "assay::raft::*", "thread-stall.min": "50ms", "thread-stall.max": "50ms"},
      "script": [{"nemesis": "begin", "fault": "thread-stall", "node": "follower"},
                 {"nemesis": "begin", "fault": "kill", "node": "logger", "log": "thread stalled"}])");
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  const std::string history = text_of_file(path("latest/history.jsonl"));
  EXPECT_NE(history.find(R"("function":"assay::raft::)"), std::string::npos);
  EXPECT_NE(history.find(R"("log":"thread stalled","logged_by")"), std::string::npos);
  const FunctionCount raft = count_functions(read_code_coverage(path("latest")))["assay::raft"];
  EXPECT_GT(raft.reached, 20);
  EXPECT_GT(raft.all, raft.reached);
}

TEST_F(TracedRun, StallsThatNeverHappenAreVacuous) {
  const Ended ended =
      run_spec(R"("nemesis": "thread-stall", "set": {"thread-stall.at": "absent"})");
  EXPECT_EQ(ended.code, 4) << ended.out << ended.err;
  EXPECT_THAT(ended.out, testing::HasSubstr("the pattern matches 0 of"));
}

TEST_F(TracedRun, ThePlanSaysWhyAnInterpretedStoreGetsNone) {
  const Ended ended =
      run(assay({"certify", "--target", source_dir() + "/harness/e2e/testdata/flawed/s.json",
                 "--plan", "-v"}));
  EXPECT_THAT(ended.out, testing::ContainsRegex("thread-stall[^\n]*python3 is a shell"));
}

}  // namespace
}  // namespace assay::e2e
