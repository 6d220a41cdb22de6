#include "results/measure/anomaly_time.h"

#include <gtest/gtest.h>

#include "checkers/testing/run_script.h"
#include "checkers/testing/test_history.h"

namespace assay {
namespace {

TEST(SuspectStalls, BeginWithRareCodeNearAnyOperationOfTheWitness) {
  run_script::Script script;
  script.op(1010, 1020, "write", "n1", "ok")
      .op(9000, 9010, "read", "n1", "ok")
      .observe(990, "stall", R"({"node":"n2","function":"elsewhere","for":100000000,"rare":true})")
      .observe(1000, "stall",
               R"({"node":"n1","function":"cause","offset":76,"for":100000000,"rare":true})")
      .observe(5000, "stall", R"({"node":"n1","function":"between","for":100000000,"rare":true})")
      .observe(8900, "stall", R"({"node":"n1","function":"busy","for":5000000})")
      .observe(8950, "stall", R"({"node":"n1","function":"busy","for":5000000})")
      .observe(9500, "stall", R"({"node":"n1","function":"later","for":100000000,"rare":true})");
  Verdict verdict{.safety = Safety::kInvalid};
  verdict.witness = Witness{.operations = {0, 1}};
  std::vector<std::string> sites;
  for (const RecordedStall& stall : suspect_stalls(history_of(script.text()), verdict))
    sites.push_back(stall_site(stall));
  EXPECT_EQ(sites, (std::vector<std::string>{"cause+0x4c", "elsewhere", "busy", "between"}));
}

}  // namespace
}  // namespace assay
