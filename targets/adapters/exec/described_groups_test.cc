#include <gmock/gmock.h>

#include "checkers/claims/claims.h"
#include "targets/adapters/exec/exec_target.h"

namespace assay::exec {
namespace {

Result<Description> with_groups(const std::string& groups) {
  return parse_description(
      R"({"name": "s", "client": ["true"], "claims": {"read": "stale"}, "start": ["s", "{group} {rank}/{nodes} {others:{node}}"],
"groups": {)" +
          groups + "}}",
      "s.json");
}

TEST(DescribedGroups, EachNodeGetsItsGroupsCommand) {
  auto description = with_groups(R"("data": {"nodes": 2, "shards": 2},
    "router": {"nodes": 1, "type": "stateless", "clients": true, "after": ["data"],
               "start": ["r", "{peers@data|;:{shard}} {peers@data2:{node}} {others@all|:{index}}"]})");
  ASSERT_TRUE(description.ok()) << description.error().message;
  const auto target = exec_target(*description).make({}, 0);
  ASSERT_TRUE(target.ok()) << target.error().message;
  const Daemons& daemons = *(*target)->daemons();
  Layout layout{.groups = daemons.groups()};
  for (int i = 0; i < daemons.nodes_max(); ++i)
    layout.nodes.push_back({.index = i, .name = "n" + std::to_string(i + 1)});
  EXPECT_THAT(daemons.daemon(layout, layout.nodes.at(3))->argv,
              testing::ElementsAre("s", "data2 2/2 n3"));
  EXPECT_THAT(daemons.daemon(layout, layout.nodes.at(4))->argv,
              testing::ElementsAre("r", "1;1;2;2 n3,n4 1234"));
  EXPECT_EQ(layout.topology().client_nodes(), std::vector{4});
  EXPECT_EQ(layout.groups.back().stage, 1);
}

TEST(DescribedGroups, AGroupMayStartAfterALaterOne) {
  const auto description = with_groups(R"("a": {"nodes": 1, "after": ["b"], "clients": true},
    "b": {"nodes": 1, "after": ["c"]}, "c": {"nodes": 1})");
  ASSERT_TRUE(description.ok()) << description.error().message;
  EXPECT_EQ(description->groups.front().stage, 2);
}

TEST(DescribedGroups, AnImpossibleTopologyNamesItsPlace) {
  const std::pair<const char*, const char*> rows[] = {
      {"", R"(groups: expected a group with "clients")"},
      {R"("a": {"nodes": 1, "clients": true, "type": "stateless"})",
       R"(groups: expected a group of the type "data")"},
      {R"("a": {"nodes": 2, "quorum": "leaders", "status": "client"})",
       R"(groups.a.quorum: expected "shards")"},
      {R"("a": {"nodes": 2, "quorum": "leaders", "shards": 3})",
       "groups.a.quorum: expected a status"},
      {R"("a": {"nodes": 3, "type": "stateless", "membership": {"list": ["l"], "remove": ["r"]}})",
       "groups.a.membership: expected the type"},
      {R"("a": {"nodes": 1, "clients": true}}, "upgrade_order": ["b"], "env": {)",
       "upgrade_order: expected a field"},
      {R"("a1": {"nodes": 1})", "groups.a1: expected a name"},
      {R"("a": {"nodes": 9, "shards": 8})", "groups.a: expected at most 64 nodes"},
      {R"("a": {"nodes": 1, "after": ["a"]})", "groups.a.after: expected an order"},
      {R"("a": {"nodes": 1, "after": ["b"]}, "b": {"nodes": 1, "after": ["a"]})", "found a cycle"},
      {R"("a": {"nodes": 1, "after": ["b"]})", "groups.a.after: expected a field"},
      {R"("a": {"nodes": 1, "tolerates": 2})", "groups.a.tolerates: expected at most"},
      {R"("a": {"nodes": 1, "tolerates": 0, "quorum": "all"})", "found both"},
      {R"("a": {"nodes": 1, "type": "external", "clients": true})",
       "groups.a.clients: expected false"},
      {R"("a": {"nodes": 1, "type": "stateless", "shards": 2})",
       "groups.a.shards: expected the type"},
      {R"("a": {"nodes": 1, "clients": true, "start": ["{peers@b:x}"]})",
       "groups.a.start.0: expected a group after @ (all, a)"}};
  for (const auto& [groups, message] : rows) {
    const auto description = with_groups(groups);
    ASSERT_FALSE(description.ok()) << groups;
    EXPECT_THAT(description.error().message,
                testing::AllOf(testing::StartsWith("s.json:2:"), testing::HasSubstr(message)));
  }
}

Result<Description> with_layouts(const std::string& layouts) {
  return parse_description(
      R"({"name": "s", "client": ["true"], "claims": {"read": "stale", "durable": "sync"},
"layouts": {)" +
          layouts + "}}",
      "s.json");
}

TEST(DescribedLayouts, TheOptionChoosesMembersAndAddsClaims) {
  const auto description = with_layouts(R"("plain": {"start": ["s"], "nodes_max": 3},
    "split": {"claims": {"routing": true}, "groups": {"a": {"nodes": 2, "clients": true, "start": ["a"]}}})");
  ASSERT_TRUE(description.ok()) << description.error().message;
  const TargetInfo info = exec_target(*description);
  EXPECT_EQ(info.options.at(0).fallback, "plain");
  const auto plain = info.make({{"layout", "plain"}}, 0),
             split = info.make({{"layout", "split"}}, 0);
  ASSERT_TRUE(plain.ok() && split.ok());
  EXPECT_EQ((*plain)->daemons()->nodes_max(), 3);
  EXPECT_EQ((*split)->daemons()->nodes_max(), 2);
  EXPECT_FALSE((*plain)->claims().routing);
  EXPECT_TRUE((*split)->claims().routing);
  EXPECT_EQ((*split)->claims().durable, Durability::kSync);
  EXPECT_FALSE(info.make({{"layout", "other"}}, 0).ok());
}

TEST(DescribedLayouts, AMistakeNamesItsLayout) {
  const std::pair<const char*, const char*> rows[] = {
      {"", "layouts: expected 1 to 16"},
      {R"("a": {})", R"(layouts.a: expected "start")"},
      {R"("a": {"start": ["s"]}, "b": {"groups": {"g": {"nodes": 1, "clients": true, "start": ["{x}"]}}})",
       "layouts.b.groups.g.start.0: "},
      {R"("a": {"start": ["s"], "faults": {"f": {"daemon": "d", "signal": "KILL"}}})",
       "layouts.a.faults.f.daemon: "},
      {R"("a": {"start": ["s"], "faults": {"f": {"daemon": "start", "signal": "KILL", "group": "g"}}})",
       "layouts.a.faults.f.group: "}};
  for (const auto& [layouts, message] : rows) {
    const auto description = with_layouts(layouts);
    ASSERT_FALSE(description.ok()) << layouts;
    EXPECT_THAT(description.error().message,
                testing::AllOf(testing::StartsWith("s.json:2:"), testing::HasSubstr(message)));
  }
}

TEST(DescribedGroups, AGroupHasItsOwnQuorumMembershipAndSupervisor) {
  const auto description = with_groups(R"("a": {"nodes": 1, "clients": true},
    "b": {"nodes": 3, "shards": 2, "quorum": "leaders", "status": "client",
          "membership": {"list": ["l"], "remove": ["{member:{node}}"]},
          "supervisor": {"restart_on": [75], "delay": "1s"}})");
  ASSERT_TRUE(description.ok()) << description.error().message;
  const NodeGroup& shard = description->groups.back();
  EXPECT_TRUE(shard.needs_leaders && !shard.votes);
  EXPECT_EQ(shard.tolerates, 2);
  const auto target = exec_target(*description).make({}, 0);
  ASSERT_TRUE(target.ok()) << target.error().message;
  EXPECT_NE((*target)->membership_of(shard), nullptr);
  EXPECT_EQ((*target)->membership_of(description->groups.front()), nullptr);
  EXPECT_EQ((*target)->daemons()->restart_delay(6, 75), seconds(1));
  EXPECT_FALSE((*target)->daemons()->restart_delay(6, 1));
  EXPECT_FALSE((*target)->daemons()->restart_delay(0, 75));
}

}  // namespace
}  // namespace assay::exec
