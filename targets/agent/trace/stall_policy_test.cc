#include "targets/agent/trace/stall_policy.h"

#include <gtest/gtest.h>

namespace assay::agent {
namespace {

struct ModelSite {
  int period_ms;
  SiteHistory history = {};
  int hits = 0;
};

// One minute of virtual time. Returns the sum of all stalls.
Nanos run_sites(StallPolicy& policy, std::vector<ModelSite>& sites) {
  Nanos stalled;
  for (int ms = 1; ms <= 60'000; ++ms) {
    const Nanos now = milliseconds(ms);
    for (ModelSite& site : sites) {
      if (ms % site.period_ms != 0 || now < site.history.set_at) continue;
      const auto [stall, rest] = policy.hit(site.history, now);
      EXPECT_TRUE(stall == Nanos{} || (stall >= milliseconds(5) && stall <= milliseconds(500)));
      ++site.hits;
      site.history.set_at = now + rest;
      stalled = stalled + stall;
    }
  }
  return stalled;
}

TEST(StallPolicies, ARareSiteStallsOftenAmongBusyOnesThatCostLittle) {
  StallPolicy policy(false);
  policy.begin({}, milliseconds(5), milliseconds(500), 1);
  std::vector<ModelSite> sites(100, {1});
  sites.insert(sites.end(), {{3000}, {3000, {.is_own = false}}});
  EXPECT_LT(run_sites(policy, sites), seconds(20));
  EXPECT_LT(sites[0].hits, 40);
  EXPECT_EQ(sites[100].hits, 20);
  EXPECT_GE(sites[100].history.stalls, 6);
  EXPECT_LT(sites[101].history.stalls, sites[100].history.stalls);
}

TEST(StallPolicies, EvenAimedStallsLeaveTwoThirdsOfTheTime) {
  StallPolicy policy(true);
  policy.begin({}, milliseconds(5), milliseconds(500), 1);
  std::vector<ModelSite> sites(20, {1});
  EXPECT_NEAR(to_ms(run_sites(policy, sites)), 21'000, 1500);
}

TEST(StallPolicies, OutagesDoNotMakeABusySiteRare) {
  StallPolicy policy(false);
  std::vector<ModelSite> sites{{1}};
  run_sites(policy, sites);
  SiteHistory& site = sites[0].history;
  for (int outage = 0; outage < 5; ++outage) {
    const Nanos now = site.set_at + seconds(5);
    site.set_at = now + policy.hit(site, now).rest;
    EXPECT_FALSE(site.is_rare);
  }
}

TEST(StallPolicies, ManyProcessesGetFewerBreakpointsAndAHealedStoreNone) {
  const auto set_in_a_minute = [](StallPolicy policy, size_t processes) {
    int set = 0;
    for (int ms = 0; ms < 60'000; ms += 20)
      while (policy.may_set_breakpoint(processes, milliseconds(ms))) ++set;
    return set;
  };
  StallPolicy policy(false);
  EXPECT_NEAR(set_in_a_minute(policy, 1), 24'000, 500);
  EXPECT_NEAR(set_in_a_minute(policy, 100), 1200, 100);
  policy.end();
  EXPECT_EQ(set_in_a_minute(policy, 1), 0);
}

TEST(StallPolicies, NothingStallsAfterTheEnd) {
  StallPolicy policy(true);
  policy.begin({}, milliseconds(5), milliseconds(500), 1);
  policy.end();
  std::vector<ModelSite> sites{{1}, {3000}};
  EXPECT_EQ(run_sites(policy, sites), Nanos{});
}

}  // namespace
}  // namespace assay::agent
