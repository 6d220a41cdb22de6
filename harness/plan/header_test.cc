#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "checkers/history/fault_traits.h"
#include "harness/plan/plan.h"
#include "results/temp_folder.h"

namespace assay {
namespace {

std::vector<std::string> recorded_effects(const TestSpec& spec) {
  const auto plan = make_plan(spec);
  if (!plan) return {plan.error().message};
  const Value header = plan->header();
  std::vector<std::string> effects;
  if (!header["fault_traits"].is_object()) return effects;
  for (const auto& [kind, traits] : header["fault_traits"].as_object())
    effects.push_back(std::string(kind.text()) + "=" + std::string(traits.text_or("effect", "")));
  return effects;
}

TEST(PlanHeader, RecordsTheTraitsOfChosenAndScriptedFaults) {
  TestSpec spec;
  ASSERT_TRUE(parse_spec(R"({"backend": "sim", "nemesis": "crash-loop", "workload": "script",
      "script": [{"nemesis": "cut", "from": "n1", "to": "n2"}, {"nemesis": "heal"},
                 {"nemesis": "messages", "action": "drop"}]})",
                         "spec.json", spec));
  EXPECT_THAT(recorded_effects(spec),
              testing::UnorderedElementsAre("crash-loop=crash", "partition=partition",
                                            "messages=messages"));
}

TEST(PlanHeader, RecordsWhatCustomFaultsDeclare) {
  const TempFolder folder;
  TestSpec spec;
  spec.target = folder.path() + "/store.json";
  std::ofstream(spec.target) << R"({"name": "s", "start": ["true"], "client": ["true"],
      "claims": {"read": "stale"}, "faults": {
        "corruption": {"begin": ["b"], "verify": ["v"]},
        "abort": {"begin": ["b"], "verify": ["v"], "effect": "crash", "may_stop": "panic"}}})";
  spec.nemesis = std::vector<FaultSpec>{{"corruption"}, {"abort"}};
  EXPECT_THAT(recorded_effects(spec),
              testing::UnorderedElementsAre("corruption=other", "abort=crash"));
  const auto plan = make_plan(spec);
  ASSERT_TRUE(plan.ok());
  EXPECT_EQ(traits_from_value(plan->header()["fault_traits"]["abort"]),
            (FaultTraits{.effect = FaultEffect::kCrash,
                         .durability = DurabilityNeeded::kProcess,
                         .may_stop = MayStop::kWithPanic}));
  EXPECT_NE(plan->faults.at(1).nemesis->beyond({.durable = "none"}, {}), "");
}

}  // namespace
}  // namespace assay
