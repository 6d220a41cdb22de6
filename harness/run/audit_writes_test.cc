#include "harness/run/audit_writes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/claims/routing.h"
#include "checkers/history/audit_write.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/test_history.h"
#include "workloads/gen/combinators.h"
#include "workloads/gen/simulate.h"

namespace assay::audit_writes_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Pair;

// Writes k1 to k30, of which only k20 is on s2. Then the store refuses some of the audit.
Verdict audited(const std::function<bool(const Op&, Worker)>& refuses,
                const char* error = "unavailable") {
  const HistoryHeader header =
      history_of("", R"({"nodes":["n1","n2","n3"],"groups":[)"
                     R"({"name":"s1","kind":"s","shard":1,"nodes":2,"clients":true},)"
                     R"({"name":"s2","kind":"s","shard":2,"nodes":1,"clients":true}]})")
          .header();
  const Topology topology(header);
  const ClusterView view;
  const AuditWrites audit({.wait = {.node_of_worker = topology.nodes(),
                                    .nodes = 3,
                                    .audit = {seconds(11)},
                                    .view = &view,
                                    .topology = topology},
                           .cas = true,
                           .largest_value = true});
  std::vector<Gen> phases;
  for (int i = 1; i <= 30; ++i)
    phases.push_back(audit.observing(
        gen::once(gen::always({.f = f::write, .key = Symbol(fmt::format("k{}", i)), .value = i}))));
  phases.push_back(gen::once(gen::always(op_of("0 invoke read k1 phase=final"))));
  phases.push_back(audit.writes());

  std::map<Symbol, Value> data;
  SimulateOptions options{.clients = 3};
  options.effect = [&](const Op& op, Worker worker) {
    if (audit_write_in(op.extra) && refuses(op, worker))
      return complete(op, OpType::kFail, {.cls = Symbol(error)});
    EXPECT_TRUE(op.f != f::cas || op.value.as_array()[0] == data[op.key]);
    if (op.f != f::read) data[op.key] = op.f == f::cas ? op.value.as_array()[1] : op.value;
    Op done = complete(op, OpType::kOk);
    note_served_by({.shard = Symbol(op.key == Symbol("k20") ? "s2" : "s1")}, done);
    return done;
  };
  HistoryBuilder builder;
  builder.set_header(header);
  for (auto [op, worker] : simulate(*gen::phases(std::move(phases)), options).events) {
    op.index = -1;
    op.node = topology.nodes()[worker];
    EXPECT_TRUE(builder.add(op));
  }
  return availability_checker().check(builder.build(), {});
}

auto on_key(std::string_view key) {
  return [key](const Op& op, Worker) { return op.key.text() == key; };
}

TEST(AuditWrites, PassAStoreThatRedirectsThrottlesOrStallsBriefly) {
  Rng rng(1);
  for (const Verdict& verdict :
       {audited([](const Op&, Worker worker) { return worker != 1; }, "not-leader"),
        audited([&](const Op&, Worker) { return rng.chance(9, 10); }),
        audited([](const Op&op, Worker) { return op.time < seconds(8); })}) {
    EXPECT_EQ(verdict.word(), Word::kValid) << verdict.reason;
    EXPECT_THAT(verdict.counts, Contains(Pair("values of the claimed size stored", 1)));
  }
}

TEST(AuditWrites, NeedAnOldKeyOfEachShardToChange) {
  for (const std::string key : {"k1", "k20"}) {
    for (const char* error : {"unavailable", "not-leader", "conflict"}) {
      const Verdict verdict = audited(on_key(key), error);
      EXPECT_EQ(verdict.word(), Word::kBlocked) << error;
      EXPECT_THAT(verdict.reason, HasSubstr("no write to the old key " + key));
    }
  }
}

TEST(AuditWrites, NeedAMatchingCasThroughEachNode) {
  const Verdict verdict =
      audited([](const Op& op, Worker worker) { return op.f == f::cas && worker == 2; });
  EXPECT_EQ(verdict.word(), Word::kBlocked);
  EXPECT_THAT(verdict.reason, HasSubstr("n3 served no matching cas"));
}

TEST(AuditWrites, NeedTheClaimedSizeButNotWithinTheTimeout) {
  EXPECT_EQ(audited(on_key(kLargestValueKey)).word(), Word::kBlocked);
  const Verdict slow = audited(on_key(kLargestValueKey), "timeout");
  EXPECT_EQ(slow.word(), Word::kValid);
  EXPECT_THAT(slow.facts, Contains(Pair("not tested", HasSubstr("the claimed size"))));
}

}  // namespace
}  // namespace assay::audit_writes_test
