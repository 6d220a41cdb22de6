// What a report tells of a store that fails as it starts or runs.
#include <gmock/gmock.h>

#include <fstream>

#include "checkers/base/formatting.h"
#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

using testing::HasSubstr;

class Causes : public testing::Test {
 protected:
  // The starter's store, after `prelude` in its shell.
  void describe(const std::string& prelude, const std::string& members = "") const {
    std::ofstream(folder_.path() + "/s.json") << fmt::format(
        R"({{"name": "s", "nodes_max": 1, {2} "claims": {{"read": "linearizable"}},
            "start": ["sh", "-c", "{1} exec python3 {0}/store.py n1 n1={{address}}:{{client_port}} data 100"],
            "client": {{"command": ["python3", "{0}/client.py"], "concurrent": true}}}})",
        source_dir() + "/targets/adapters/examples/starter", prelude, members);
  }
  std::string expect_exit(int code, std::vector<std::string> words) const {
    Launch launch = assay(std::move(words));
    launch.folder = folder_.path();
    const Ended ended = run(launch);
    EXPECT_EQ(ended.code, code) << ended.out << ended.err;
    return ended.out + ended.err;
  }
  std::string expect_run(int code, const std::string& time_limit = "1s") const {
    return expect_exit(code, {"run", "--target=./s.json", "--nodes=1", "--nemesis=none",
                              "--rate=100", "--time-limit=" + time_limit, "-q"});
  }

  ScratchFolder folder_;
};

TEST_F(Causes, AFailedCommandLeavesAllItsOutputAndIsNoVerdict) {
  describe("", R"("install": ["sh", "-c", "echo the cause; echo the effect; exit 3"],)");
  EXPECT_THAT(expect_run(255), HasSubstr("nodes/n1/commands.log"));
  EXPECT_THAT(text_of_file(folder_.path() + "/results/runs/latest/nodes/n1/commands.log"),
              HasSubstr("sh exited with 3:\nthe cause\nthe effect"));
  EXPECT_THAT(expect_exit(0, {"explain", "latest"}), HasSubstr("says nothing about the store"));
}

TEST_F(Causes, AFindingNamesItsPatternAndTheAssertionBeforeALongStack) {
  describe("echo Assertion lsn failed; seq 100; echo Error: x;",
           R"("findings": {"Error: ": "fatal"},)");
  // A line within 2 s of a stop counts as part of that stop, so the node must live longer.
  EXPECT_THAT(expect_run(1, "3s"),
              HasSubstr(R"(the node kept running; `findings` calls lines with "Error: " fatal)"));
  EXPECT_THAT(expect_exit(0, {"explain", "latest"}), HasSubstr("Assertion lsn failed"));
}

}  // namespace
}  // namespace assay::e2e
