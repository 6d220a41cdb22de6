#include "checkers/formats/jepsen_run.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace assay {
namespace {

using testing::ElementsAre;

JepsenRun run_with_map(const std::string& map, std::string_view results = "",
                       std::string_view name = "") {
  return parse_jepsen_run("INFO jepsen.core: Running test:\n" + map + "\nINFO x\n :workload :echo",
                          results, name);
}

TEST(JepsenRunFolder, OnlyTheTopLevelOfTheTestMapCounts) {
  const JepsenRun run = run_with_map(
      "{:db #<unreadable>\n"
      " :generator\n"
      " {:a 1\n"
      "  :workload :g-set}\n"
      " :workload-options 1\n"
      " :consistency-models\n"
      " (:read-atomic :serializable)\r\n"
      " :model (knossos.model.CASRegister {:value 0})\n"
      " :workload :kafka}");
  EXPECT_EQ(run.model, "log");
  EXPECT_THAT(run.consistency_models, ElementsAre("read-atomic", "serializable"));
  EXPECT_EQ(run.initial, Value(0));
}

TEST(JepsenRunFolder, TheLogComesBeforeTheFoldersNameAndTheResults) {
  const char* results = "{:workload {:results {1 {:stable-count 3}}}}";
  EXPECT_EQ(run_with_map("{:name \"g-set\"}", results, "echo").model, "g-set");
  EXPECT_EQ(run_with_map("{:a 1}", results, "echo").model, "echo");
  EXPECT_EQ(run_with_map("{:workload :set}", results, "echo").model, "set-full");
  EXPECT_EQ(run_with_map("{:workload :set}").model, "");
}

TEST(JepsenRunFolder, TheWorkloadsVerdictIsApartFromStatsAndPlots) {
  const JepsenVerdict verdict =
      run_with_map("", "{:stats {:valid? false} :linear {:valid? true} :valid? false}")
          .verdict.value_or(JepsenVerdict());
  EXPECT_EQ(verdict.overall, JepsenValidity::kInvalid);
  EXPECT_EQ(verdict.workload, JepsenValidity::kValid);
  EXPECT_THAT(verdict.side_failures, ElementsAre("stats"));
  const JepsenRun torn = run_with_map("", "{:valid? true :stats {");
  EXPECT_FALSE(torn.verdict);
  EXPECT_EQ(torn.warnings.size(), 1U);
}

}  // namespace
}  // namespace assay
