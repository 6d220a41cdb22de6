#include "harness/run/bulkheads.h"

#include <gtest/gtest.h>

#include <array>

#include "checkers/claims/routing.h"
#include "workloads/gen/combinators.h"
#include "workloads/gen/simulate.h"

namespace assay {
namespace {

// The requests that each of two shards gets from the third second on, while the first hangs.
std::array<int, 2> requests_by_shard(const Topology& topology) {
  const auto shard_of = [](const Op& op) { return op.key.text().back() - '1'; };
  Gen writes = gen::each([rng = Rng(1)](const Context&, Worker) mutable {
    return Op{.f = f::write, .key = Symbol(rng.chance(1, 2) ? "s1" : "s2"), .value = 1};
  });
  const Gen load = gen::stagger(milliseconds(5), Rng(2),
                                with_bulkheads(topology, std::vector<int>(10), std::move(writes)));
  const auto hangs = [&](const Op& op) { return shard_of(op) == 0 && op.time > seconds(1); };
  SimulateOptions options{.until = seconds(6)};
  options.latency = [&](const Op& op, Worker) {
    return Latency{{}, hangs(op) ? seconds(1) : milliseconds(1)};
  };
  options.effect = [&](const Op& op, Worker) {
    Op done = complete(op, hangs(op) ? OpType::kInfo : OpType::kOk);
    if (!hangs(op)) note_served_by({.shard = op.key}, done);
    return done;
  };
  std::array<int, 2> requests{};
  for (const SimulatedEvent& event : simulate(*load, options).events)
    requests.at(shard_of(event.op)) +=
        event.op.type == OpType::kInvoke && event.op.time > seconds(3);
  return requests;
}

TEST(Bulkheads, AShardThatHangsIsStillAskedAndTheOtherKeepsItsLoad) {
  const auto apart = requests_by_shard(Topology(
      {"n1", "n2"},
      {{.name = "s1", .size = 1, .shard = 1}, {.name = "s2", .first = 1, .size = 1, .shard = 2}}));
  EXPECT_GE(apart[0], 4);
  EXPECT_GT(apart[1], 400);
  EXPECT_LT(requests_by_shard(Topology())[1], 60);
}

}  // namespace
}  // namespace assay
