#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "checkers/claims/claims.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/formats/claim_audit.h"
#include "harness/plan/plan.h"
#include "results/testing/temp_folder.h"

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

TEST(PlanHeader, StatesOnlyClaimsThatTheReaderKnows) {
  const TempFolder folder;
  const std::string described = folder.path() + "/store.json";
  std::ofstream(described) << R"({"name": "s", "start": ["true"], "client": ["true"],
      "nodes_max": 1, "claims": {"read": "stale", "failover": false, "guaranteed_failover": false,
                                 "quorum_writes": false, "replica_reads": false}})";
  const auto warnings = [](const std::string& target, bool weak_contract = false) {
    TestSpec spec;
    spec.target = target;
    spec.weak_contract = weak_contract;
    const auto plan = make_plan(spec);
    return plan ? audit_claims(plan->header()) : std::vector{plan.error().message};
  };
  for (const char* target : {"raft", "memory", "memory-broker", described.c_str()})
    EXPECT_THAT(warnings(target), testing::IsEmpty()) << target;
  EXPECT_THAT(warnings("raft", true), testing::IsEmpty());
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
  EXPECT_NE(plan->faults.at(1).nemesis->beyond({.durable = Durability::kNone}, {}), "");
}

}  // namespace
}  // namespace assay
