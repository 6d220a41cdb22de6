// Properties of the planner over drawn descriptions, profiles and contracts.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "checkers/base/json_text.h"
#include "checkers/base/rng.h"
#include "checkers/claims/claim_info.h"
#include "harness/suite/certify/certify.h"
#include "harness/testing/testing_property.h"
#include "results/testing/temp_folder.h"
#include "targets/adapters/exec/description.h"
#include "targets/adapters/exec/description_schema.h"

namespace assay {
namespace {

// Something that a description can declare, and the items that must then be listed.
struct Declaration {
  std::vector<std::string> ops;
  std::string place, json;  // in "claims", "faults" or "workloads", or at the top
  std::vector<std::string> items;
};

const std::vector<Declaration>& declarations() {
  static const std::vector<Declaration> all = {
      {{"read", "write"}},
      {{"cas"}},
      {{"delete"}},
      {{"list"}},
      {{"txn"}},
      {{"list-txn"}, "claims", R"("isolation": "strict-serializable")", {"claim isolation"}},
      {{"register-txn"}, "claims", R"("isolation": "strict-serializable")", {"claim isolation"}},
      {{"log-append", "log-poll"}, "", "", {"claim log"}},
      {{"enqueue", "dequeue", "ack"}, "claims", R"("delivery": "at-least-once")", {"claim queue"}},
      {{"api-read", "api-write"}},
      {{"increment", "read-counter"}},
      {{"add", "read-set"}, "workloads", R"("set": {})", {"workload set"}},
      {{"transfer", "read-balances"}, "workloads", R"("bank": {})", {"workload bank"}},
      {{},
       "workloads",
       R"("own": {"command": ["true"], "ops": {"push": "changes", "items": "observes"}})",
       {"workload own", "operation push"}},
      {{}, "claims", R"("guarded_write": true, "orderable": true)", {"claim V3"}},
      {{"watch"}, "claims", R"("watch": true)", {"claim watch"}},
      {{},
       "claims",
       R"("durable": "sync")",
       {"fault kill", "action restart", "fault power-loss-point"}},
      {{}, "claims", R"("election_timeout_min": "300ms")"},
      {{}, "claims", R"("clock": "hook")", {"fault clock"}},
      {{}, "claims", R"("value_bytes_max": 100000)", {"claim value_bytes_max"}},
      {{}, "claims", R"("posix_names": true)", {"claim posix_names"}},
      {{}, "claims", R"("tolerates_send_only": true)", {"claim tolerates_send_only"}},
      {{}, "claims", R"("safe_retries": true)", {"claim safe_retries"}},
      {{}, "claims", R"("disk_failover": true)", {"claim disk_failover"}},
      {{"put-ttl"}, "claims", R"("expiry_delay": "1s")", {"claim expiry_delay"}},
      {{}, "claims", R"("damage": [{"files": "wal/*", "kinds": ["flip"]}])", {"fault corruption"}},
      {{}, "faults", R"("backup": {"begin": ["true"], "verify": ["true"]})", {"action backup"}},
      {{},
       "faults",
       R"("drain": {"begin": ["true"], "end": ["true"], "verify": ["true"]})",
       {"action drain"}},
      {{}, "top", R"("actions": {"migrate": ["true"]})", {"action migrate"}},
      {{}, "top", R"("views": {"index": {}})", {"claim views.index"}},
      {{},
       "top",
       R"("membership": {"list": ["true"], "remove": ["true", "{member:{node}}"], "add": ["true"]})",
       {"action membership"}},
  };
  return all;
}

struct DrawnStore {
  std::set<size_t> declared;
  std::string read, shape;
  bool sharded = false;

  std::string description() const {
    std::map<std::string, std::set<std::string>> members;
    std::vector<std::string> ops;
    for (const size_t index : declared) {
      const Declaration& one = declarations()[index];
      members[one.place].insert(one.json);
      ops.insert(ops.end(), one.ops.begin(), one.ops.end());
    }
    members["claims"].insert(fmt::format(R"("read": "{}")", read));
    members["top"].insert(shape);
    return fmt::format(
        R"({{"name": "mine", "start": ["true", "{{option:version}}"], "client": ["true"], "status": "client",
             "options": {{"version": {{"default": "1"}}}}, "ops": {}, "claims": {{{}}},
             "faults": {{{}}}, "workloads": {{{}}}, {}}})",
        Value::array({ops.begin(), ops.end()}).to_json(), fmt::join(members["claims"], ","),
        fmt::join(members["faults"], ","), fmt::join(members["workloads"], ","),
        fmt::join(members["top"], ","));
  }

  std::vector<std::string> items() const {
    std::vector<std::string> ids;
    if (sharded) ids = {"place shard1/pause", "place shard2/pause", "place router/pause"};
    for (const size_t index : declared) {
      for (const std::string& op : declarations()[index].ops) ids.push_back("operation " + op);
      std::ranges::copy(declarations()[index].items, std::back_inserter(ids));
    }
    return ids;
  }
};

class PlanningProperties : public testing::Test {
 protected:
  // Whether the description is well-formed, and some workload can run against it.
  bool use(const DrawnStore& store) {
    std::ofstream(request_.target) << store.description();
    CertifyRequest bare = request_;
    bare.profile = {};
    return make_suite(bare, 0).ok();
  }

  DrawnStore draw_store(Rng& rng) {
    const char* const shapes[] = {
        R"("nodes_max": 64)", R"("nodes_max": 3)", R"("nodes_max": 1)",
        R"("groups": {"shard": {"nodes": 3, "shards": 2}, "router": {"nodes": 1, "type": "stateless", "clients": true}})"};
    while (true) {
      const size_t shape = rng.below(4);
      DrawnStore store{{}, rng.chance(3, 4) ? "linearizable" : "stale", shapes[shape], shape == 3};
      const int64_t share = rng.between(2, 8);
      for (size_t index = 0; index < declarations().size(); ++index)
        if (rng.chance(share, 10)) store.declared.insert(index);
      if (use(store)) return store;
    }
  }

  void draw_request(Rng& rng) {
    static const Profile profiles[] = {
        *load_profile("quick"),
        *load_profile("quick"),
        *load_profile("release"),
        *load_profile("nightly"),
        *parse_profile(R"({"extends": "quick", "without": ["api", "cover.backup"]})", "less.json"),
        *parse_profile(R"({"cases": [{"name": "a"}], "cover": {}})", "generated.json")};
    request_ = {.target = folder_ / "mine.json",
                .profile = profiles[rng.below(std::size(profiles))],
                .contract = rng.chance(1, 6) ? "weak" : "strong"};
    if (rng.chance(1, 4)) request_.settings["upgrade.version"] = "2";
    if (rng.chance(1, 8)) request_.net = "host";
    if (rng.chance(1, 8))
      request_.unavailable_faults = {{"power-loss", "no FUSE"}, {"power-loss-point", "no FUSE"}};
  }

  // The declared things that have no item, or no status that accounts for them, if there is time
  // only for the required cases.
  std::vector<std::string> vanished(const DrawnStore& store, const Suite& suite) const {
    Suite least = suite;
    std::erase_if(least.cells, [](const PlannedRun& run) { return run.need != Need::kRequired; });
    Inventory inventory = best_conclusion(request_, least).inventory;
    std::vector<std::string> ids = store.items();
    if (!request_.settings.empty()) ids.emplace_back("action upgrade");
    std::erase_if(ids, [&](const std::string& id) {
      const InventoryItem* one = inventory.find(*parse_item_id(id));
      if (one == nullptr || one->status == ItemStatus::kTested) return one != nullptr;
      if (one->status == ItemStatus::kExcluded) return !request_.profile.removed_cases.empty();
      return !one->reason.empty() &&
             (one->is_guarantee() || (one->declared && one->is_ruled_out()));
    });
    return ids;
  }

  ItemSet tested_by(const Suite& suite) const {
    ItemSet ids;
    const Conclusion best = best_conclusion(request_, suite);
    for (const InventoryItem& one : best.inventory.items)
      // A case falls back on one built-in workload only until a richer one can run.
      if (one.status == ItemStatus::kTested && !one.is_guarantee() &&
          (one.declared || one.id.kind != ItemKind::kWorkload))
        ids.insert(one.id);
    // By fault, because a further claim may require one that the machine lacks.
    for (const GuaranteeResult& row : best.guarantees)
      for (const RequiredFaultResult& required : row.faults)
        if (required.took_effect > 0)
          ids.insert({ItemKind::kClaim, fmt::format("{} under {}", row_id(row.guarantee, row.level),
                                                    to_string(required.fault))});
    return ids;
  }

  TempFolder folder_;
  CertifyRequest request_;
};

TEST_F(PlanningProperties, NothingVanishesAndDeclaringMoreNeverTestsLess) {
  const auto [first, last] = seeds_to_run(100);
  Property listed{"nothing vanishes"}, monotonic{"declaring more never tests less"};
  std::set<size_t> drawn;
  for (uint64_t seed = first; seed <= last; ++seed) {
    Rng rng(seed);
    draw_request(rng);
    const DrawnStore store = draw_store(rng);
    drawn.insert(store.declared.begin(), store.declared.end());
    const std::string context = fmt::format("seed {}, {}, {}: {}", seed, request_.profile.name,
                                            request_.contract, store.description());
    const auto suite = make_suite(request_, 0);
    ASSERT_TRUE(suite.ok()) << context << suite.error().message;
    const std::vector<std::string> gone = vanished(store, *suite);
    listed.expect(gone.empty(), fmt::format("{} in {}", fmt::join(gone, ", "), context));

    std::vector<size_t> candidates(store.declared.begin(), store.declared.end());
    rng.shuffle(candidates);
    for (const size_t index : candidates) {
      DrawnStore less = store;
      less.declared.erase(index);
      if (!use(less)) continue;
      const auto smaller = make_suite(request_, 0);
      ASSERT_TRUE(smaller.ok()) << context << smaller.error().message;
      const ItemSet with_more = tested_by(*suite);
      std::string lost;
      for (const ItemId& id : tested_by(*smaller))
        if (!with_more.contains(id)) lost += id.text() + ", ";
      monotonic.expect(lost.empty(),
                       fmt::format("{}by declaration {} in {}", lost, index, context));
      break;
    }
  }
  for (const Property& property : {listed, monotonic}) property.report(last - first);
  for (size_t index = 0; index < declarations().size() && last - first >= 99; ++index)
    EXPECT_TRUE(drawn.contains(index)) << "no valid description has declaration " << index;
}

// A new member belongs in take_inventory.cc and in declarations(), or else in one of these lists.
TEST_F(PlanningProperties, EveryMemberOfTheSchemaSaysWhatItAdds) {
  const std::set<std::string_view> only_deploy = {
      "$schema",   "format",        "version",     "summary",      "image",    "args",
      "data",      "daemons",       "user",        "files",        "requires", "scratch",
      "bootstrap", "store_version", "version_min", "env",          "install",  "wipe",
      "stop",      "ready",         "logs",        "binaries",     "diagnose", "ports",
      "endpoints", "findings",      "errors",      "layouts",      "moments",  "supervisor",
      "harmless",  "upgrade_order", "after_start", "shares_hosts", "shutdown", "nodes_min"};
  const std::set<std::string_view> only_qualify_a_guarantee = {
      "quorum_reads",  "compacts",           "failover",
      "quorum_writes", "replica_reads",      "recovery_time",
      "rejoin_time",   "leader_only",        "api",
      "fifo",          "redelivery_time",    "guaranteed_failover",
      "routing",       "independent_shards", "no_op_keeps_token",
      "code",          "excused_assertions", "data_bytes_max",
      "leased_reads",  "converges",          "always_available"};
  DrawnStore everything{.read = "stale", .shape = R"("nodes_max": 1, "groups": {})"};
  while (everything.declared.size() < declarations().size())
    everything.declared.insert(everything.declared.size());
  const Value drawn = *parse_json(everything.description(), "drawn");
  const Value schema = *parse_json(exec::description_schema(), "schema");
  for (const auto& [name, member] : schema["properties"].as_object())
    EXPECT_NE(only_deploy.contains(name.text()), !drawn[name.text()].is_null()) << name.text();
  for (const ClaimInfo& claim : all_claims()) {
    if (claim.source == ClaimSource::kCode) continue;
    EXPECT_NE(only_qualify_a_guarantee.contains(claim.name), !drawn["claims"][claim.name].is_null())
        << claim.name;
  }
}

}  // namespace
}  // namespace assay
