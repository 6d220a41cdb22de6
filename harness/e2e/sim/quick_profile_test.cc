// Test cases of the quick profile that aim at one narrow situation still reach it. Only the faults
// and the checkers of a real run are used.
#include <nlohmann/json.hpp>

#include "checkers/history/formatting.h"
#include "checkers/testing/testing_paths.h"
#include "harness/e2e/sim/testing_simulation.h"

namespace assay::e2e {
namespace {

struct AimedCase {
  const char* name;
  const char* bug;
};

class QuickProfile : public SimulationTest, public testing::WithParamInterface<AimedCase> {};
INSTANTIATE_TEST_SUITE_P(All, QuickProfile,
                         testing::Values(AimedCase{"resumed-leader", "higher-term-reply-ignored"},
                                         AimedCase{"stalled-disks", "vote-before-sync"},
                                         AimedCase{"slow-syncs", "cut-matching-tail"},
                                         AimedCase{"slow-catch-up", "old-snapshot-installed"},
                                         AimedCase{"corruption", "corruption-ends-log"}),
                         [](const auto& param) {
                           std::string name = param.param.name;
                           std::erase(name, '-');
                           return name;
                         });

TEST_P(QuickProfile, ACaseFindsItsBugAndPassesTheCorrectStore) {
  const auto profile =
      nlohmann::json::parse(text_of_file(source_dir() + "/harness/suite/profiles/quick.json"));
  nlohmann::json spec = profile["defaults"];
  for (const auto& test_case : profile["cases"])
    if (test_case["name"] == GetParam().name) spec.update(test_case);
  ASSERT_EQ(spec.erase("name"), 1U);
  write("case.json", spec.dump());
  const Ended correct = simulate("case.json --seed 1");
  EXPECT_EQ(correct.code, 0) << correct.out;
  const Ended planted = simulate(
      fmt::format("case.json --seed 1 --set sim.invariants=false sim.bug={}", GetParam().bug));
  EXPECT_THAT(planted.code, testing::AnyOf(1, 3)) << planted.out;
}

}  // namespace
}  // namespace assay::e2e
