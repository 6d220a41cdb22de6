#include "harness/plan/roles.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/claims/claims.h"
#include "harness/plan/plan.h"
#include "harness/plan/settings.h"

namespace assay {
namespace {

using Options = std::vector<std::pair<std::string, std::string>>;

Result<Plan> plan_with_roles(const Options& options) {
  TestSpec spec;
  for (const auto& [name, value] : options)
    if (auto set = set_option(spec, name, value); !set) return set.error();
  return make_plan(spec);
}

// Unlike a plan, this does not need the store's programs.
Result<std::unique_ptr<Target>> target_with_roles(const TargetInfo& target, const TestSpec& spec) {
  const auto settings = settings_of(with_role_settings(spec, 1, target), target);
  if (!settings) return settings.error();
  return target.make(*settings, 1);
}

TEST(Roles, EveryTargetAcceptsWhatItMapsAlsoUnderStress) {
  for (const TargetInfo& target : all_targets()) {
    for (const OptionRoleInfo& role : all_option_roles()) {
      TestSpec spec{.target = target.name, .stress = true, .roles = {role.role}};
      if (std::ranges::count(unmapped_roles(spec, target), role.role) > 0) continue;
      const auto made = target_with_roles(target, spec);
      EXPECT_TRUE(made.ok()) << target.name << ", " << role.name << ": " << made.error().message;
    }
  }
}

TEST(Roles, ASoakOfEtcdCompactsUnlessTheUserSaysOtherwise) {
  TestSpec spec{.target = "etcd"};
  spec.soak = seconds(600);
  for (uint64_t seed = 1; seed <= 8; ++seed)
    EXPECT_THAT(with_role_settings(spec, seed, *find_target("etcd")).set.at("etcd.compaction"),
                testing::StartsWith("periodic:"));
  spec.set["etcd.compaction"] = "off";
  EXPECT_EQ(with_role_settings(spec, 1, *find_target("etcd")).set.at("etcd.compaction"), "off");
}

TEST(Roles, ADescriptionsClaimFollowsTheOptionThatARoleSets) {
  const auto made =
      target_with_roles(*find_target("zookeeper"), {.roles = {OptionRole::kFastElections}});
  ASSERT_TRUE(made.ok()) << made.error().message;
  EXPECT_EQ((*made)->claims().election_timeout_min, milliseconds(600));
}

TEST(Roles, SettingsComeBeforeRolesAndRolesBeforeStress) {
  const auto plan = plan_with_roles({{"roles", "stress,frequent-snapshots,progress-requests"},
                                     {"set", "raft.snapshot-entries=7"}});
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  EXPECT_EQ(plan->spec.set.at("raft.snapshot-entries"), "7");
  EXPECT_EQ(plan->spec.set.at("raft.snapshot-keep"), "5");
  EXPECT_TRUE(plan->spec.set.contains("raft.append-bytes"));
  EXPECT_THAT(plan->unmapped_roles, testing::ElementsAre(OptionRole::kProgressRequests));
}

TEST(Roles, AnElectionRoleDoesNotContradictTheUsersHeartbeat) {
  const auto plan =
      plan_with_roles({{"roles", "fast-elections"}, {"set", "raft.heartbeat-ms=100"}});
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  EXPECT_EQ(plan->target->claims().election_timeout_min, milliseconds(300));
}

TEST(Roles, FaultTimesFollowTheElectionTimeoutThatTheRoleGives) {
  const auto sync_ms = [](const char* target, const char* role, const std::string& time) {
    const auto plan = plan_with_roles({{"target", target},
                                       {"roles", role},
                                       {"nemesis", "disk-delay"},
                                       {"set", "disk-delay.sync_ms=" + time}});
    return plan ? plan->spec.set.at("disk-delay.sync_ms") : plan.error().message;
  };
  EXPECT_EQ(sync_ms("raft", "fast-elections", "80% of the election timeout"), "120");
  EXPECT_EQ(sync_ms("etcd", "slow-elections", "200% of the election timeout, at most 1s"), "1000");
  EXPECT_THAT(sync_ms("raft", "none", "80% of a tick"),
              testing::StartsWith("disk-delay.sync_ms: expected a time such as"));
  EXPECT_THAT(sync_ms("raft", "quick", "1"),
              testing::StartsWith("--roles: expected one of stress,"));
}

}  // namespace
}  // namespace assay
