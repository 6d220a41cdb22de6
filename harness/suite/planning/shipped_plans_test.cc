// Every shipped target can be planned with each layout, built-in profile and contract.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <regex>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/testing/testing_paths.h"
#include "harness/plan/plan.h"
#include "harness/suite/certify/certify.h"
#include "results/files/files.h"
#include "results/testing/temp_folder.h"

namespace assay {
namespace {

void expect_plans(CertifyRequest request) {
  const auto plan = make_trial_plan(target_spec(request));
  ASSERT_TRUE(plan.ok()) << request.target << ": " << plan.error().message;
  const bool has_keys = std::ranges::count(plan->target->ops(), f::read) > 0;
  for (const auto& [file, text] : profile_files()) {
    request.profile = *load_profile(std::string(file.substr(0, file.find('.'))));
    if (plan->is_simulated() && request.profile.cases.front().spec.measure)
      continue;  // it has no real time
    for (const std::string contract : {"strong", "weak"}) {
      request.contract = contract;
      SCOPED_TRACE(fmt::format("{}, {}, {}", request.target, file, contract));
      const auto suite = make_suite(request, 0);
      if (contract == "weak" && !has_keys) {
        ASSERT_FALSE(suite.ok());
        EXPECT_THAT(suite.error().message, testing::HasSubstr("expected the strong contract"));
        continue;
      }
      ASSERT_TRUE(suite.ok()) << suite.error().message;
      const Inventory best = best_conclusion(request, *suite).inventory;
      for (const ItemId& id : best.required()) ADD_FAILURE() << "not planned: " << id.text();
      for (const ItemId& id : best.declared(ItemStatus::kExcluded))
        ADD_FAILURE() << "excluded: " << id.text();
    }
  }
}

TEST(ShippedPlans, OfTheBuiltInTargets) {
  for (const TargetInfo& target : all_targets()) {
    if (std::filesystem::exists(source_dir() + "/targets/adapters/shipped/" + target.name))
      continue;
    CertifyRequest request{.target = target.name};
    if (target.name == "etcd-endpoints")
      request.settings["etcd-endpoints.endpoints"] = "127.0.0.1:1";
    expect_plans(request);
  }
  expect_plans({.target = "raft", .backend = BackendKind::kSim});
}

// Most of these servers are optional, so a copy of each description requires only a shell.
TEST(ShippedPlans, OfTheDescriptions) {
  for (const auto& entry :
       std::filesystem::directory_iterator(source_dir() + "/targets/adapters/shipped")) {
    const TempFolder copy;
    const std::string name = entry.path().filename(), file = copy / (name + ".json");
    if (!entry.is_directory()) continue;
    std::filesystem::copy(entry.path(), copy.path());
    std::string text = std::regex_replace(*read_file(file), std::regex(R"("path": "[^"]*")"),
                                          R"("path": "/bin/sh")");
    text = std::regex_replace(text, std::regex(R"re("(version_min|imports)": "[^"]*",)re"), "");
    ASSERT_TRUE(write_file(file, text).ok());
    const Value layouts = (*parse_config(text, file))["layouts"];
    if (layouts.is_null()) {
      expect_plans({.target = file});
      continue;
    }
    for (const auto& [layout, members] : layouts.as_object())
      expect_plans({.target = file, .settings = {{name + ".layout", std::string(layout.text())}}});
  }
}

TEST(ShippedPlans, WithGroupsHaveAnUpgradeAndNoCaseForAnotherSize) {
  const auto suite = make_suite(
      {.target = source_dir() + "/targets/adapters/examples/groups/etcd-gateways.json",
       .settings = {{"etcd-gateways.program", "/bin/true"}, {"upgrade.program", "/bin/echo"}},
       .profile = *load_profile("quick")},
      0);
  ASSERT_TRUE(suite.ok()) << suite.error().message;
  EXPECT_EQ(std::ranges::count(suite->cells, "cover.upgrade", &PlannedRun::name), 1);
  for (const char* name : {"four-nodes", "five-nodes"})
    EXPECT_EQ(std::ranges::count(suite->cells, name, &PlannedRun::name), 0) << name;
}

}  // namespace
}  // namespace assay
