// Generated API calls against the bundled store, which shares no code with the reference model.
#include "checkers/base/formatting.h"
#include "harness/e2e/sim/testing_simulation.h"

namespace assay::e2e {
namespace {

class ApiWorkloadRun : public SimulationTest {
 protected:
  Ended calls(const std::string& options) const {
    return simulate("--workload api --nodes 3 --rate 100 --time-limit 12s " + options);
  }
};

TEST_F(ApiWorkloadRun, TheBundledStoreMatchesTheModelUnderFaults) {
  for (const char* token : {"revision", "key-version"}) {
    for (int seed = 1; seed <= 2; ++seed) {
      const Ended ended = calls(fmt::format(
          "--target raft --nemesis partition,pause,power-loss --set raft.token={} --seed {}", token,
          seed));
      EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
    }
  }
}

TEST_F(ApiWorkloadRun, FlawedStoresAreDetected) {
  for (const auto& [target, fingerprint] : {std::pair("naive-last-writer-wins", "api/comparison"),
                                            std::pair("naive-watch-from-now", "api/watch"),
                                            std::pair("naive-local-reads", "stale-read")}) {
    const Ended ended = calls(fmt::format("--target {} --nemesis partition --seed 1", target));
    EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
    EXPECT_THAT(ended.out, testing::HasSubstr(fingerprint)) << target;
  }
}

TEST_F(ApiWorkloadRun, AFindingMakesACertificateInvalid) {
  write("api.json", R"({"format": "assay-profile", "version": 1, "cases": [
      {"name": "api", "workload": "api", "nemesis": "none", "time_limit": "5s", "nodes": 3, "rate": 100}]})");
  const Ended ended =
      command("certify --backend sim --target naive-last-writer-wins --profile api.json --json");
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  std::vector<std::string_view> violated;
  const Value certificate = ended.json();
  for (const Value& row : certificate["clauses"].as_array())
    if (row["word"] == Value("invalid")) violated.push_back(row.text_or("id", ""));
  EXPECT_THAT(violated, testing::ElementsAre("V3", "V4")) << ended.out;
}

TEST_F(ApiWorkloadRun, RefusesWhatTheTargetCannotDo) {
  EXPECT_EQ(calls("--target raft --set api.without=revisions").code, 254);
  EXPECT_THAT(simulate("--target raft --workload lease").err, testing::HasSubstr("lease-grant"));
}

}  // namespace
}  // namespace assay::e2e
