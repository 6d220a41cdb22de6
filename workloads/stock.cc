// Jepsen's stock workloads, with calls that a client implements in its store's own way.
#include "checkers/base/formatting.h"
#include "workloads/own_workload.h"

namespace assay {
namespace {

// A third of the operations read.
OwnWorkloadDesign changes_and_reads(OwnWorkloadDesign design, OwnCall change, Symbol observer,
                                    Value (*argument)(int64_t index, Rng& rng)) {
  const OwnCall read{.f = observer, .changes = false, .recorded_as = f::read};
  design.ops = {change.f, read.f};
  design.reads_show_changes = true;
  design.draw = [=](const DrawRequest& at) {
    return std::vector{at.rng.chance(1, 3) ? read.with() : change.with(argument(at.index, at.rng))};
  };
  design.look = [read](Symbol) { return read.with(); };
  return design;
}

// Accounts start at 0 and may be overdrawn, so that a bank needs no set-up.
Value random_transfer(int64_t /*index*/, Rng& rng) {
  std::vector<const char*> accounts{"a", "b", "c", "d", "e"};
  rng.shuffle(accounts);
  return Value::object({{Symbol("from"), accounts[0]},
                        {Symbol("to"), accounts[1]},
                        {Symbol("amount"), rng.between(1, 9)}});
}

// A round writes each of three new registers once, between reads of all three.
Op long_fork_step(Symbol key, int64_t index) {
  constexpr int64_t kRegisters = 3, kRound = 3 * kRegisters;
  const auto name = [&](int64_t which) {
    return fmt::format("{}/{}/{}", key.text(), index / kRound, which);
  };
  const bool writes = index % 3 == 1;
  Value::Array steps;
  if (writes) steps.push_back(Value::array({"w", name(index % kRound / 3), 1}));
  for (int64_t i = 0; !writes && i < kRegisters; ++i)
    steps.push_back(Value::array({"r", name((index + i) % kRegisters), nullptr}));
  return OwnCall{.f = f::register_txn, .changes = writes, .recorded_as = f::txn}.with(
      Value::array(std::move(steps)));
}

constexpr Nanos kKeyLifeMax = seconds(8);  // outlasts a catch-up and a failover

// Short lives end while the next put is under way. A key keeps a long one only once it is retired.
Value value_with_life(int64_t index, Rng& rng) {
  const int64_t lives_ms[] = {0, 0, 0, 10, 30, 100, to_ms(kKeyLifeMax), to_ms(kKeyLifeMax)};
  return Value::pair(index, lives_ms[rng.below(std::size(lives_ms))]);
}

}  // namespace

std::vector<OwnWorkloadDesign> stock_workloads(Replicas replicas) {
  const Symbol model("model");
  return {
      changes_and_reads({.name = "set",
                         .summary = "add elements to sets, and read them",
                         .checker = "set-elements",
                         .header = {{model, "set-full"}}},
                        {f::add}, f::read_set, [](int64_t index, Rng&) { return Value(index); }),
      changes_and_reads(
          {.name = "counter",
           .summary = "increment counters, and read them",
           .checker = "counter",
           .header = {{model, replicas == Replicas::kCurrent ? "counter" : "pn-counter"}}},
          {.f = f::increment, .recorded_as = f::add}, f::read_counter,
          [](int64_t, Rng& rng) { return Value(rng.between(1, 5)); }),
      changes_and_reads(
          {.name = "bank",
           .summary = "transfer between accounts, and read all balances",
           .checker = "bank",
           .header = {{model, "bank"}, {Symbol("total"), 0}, {Symbol("negative_balances"), true}}},
          {f::transfer}, f::read_balances, random_transfer),
      {.name = "unique-ids",
       .summary = "generate IDs",
       .ops = {f::generate},
       .draw = [](const DrawRequest&) { return std::vector{OwnCall{f::generate}.with()}; },
       .look = [](Symbol) { return OwnCall{f::generate}.with(); },
       .keeps_keys = true,
       .checker = "unique-ids",
       .header = {{model, "unique-ids"}}},
      {.name = "long-fork",
       .summary = "write registers once, and read several in a transaction",
       .ops = {f::register_txn},
       .draw = [](const DrawRequest& at) { return std::vector{long_fork_step(at.key, at.index)}; },
       .look = [](Symbol key) { return long_fork_step(key, 0); },
       .checker = "long-fork",
       .header = {{model, "long-fork"}}},
      {.name = "ttl",
       .summary = "put values with a time to live, and read them",
       .ops = {f::put_ttl, f::read},
       .draw =
           [](const DrawRequest& at) {
             return std::vector{at.rng.chance(2, 3)
                                    ? OwnCall{f::read, false}.with()
                                    : OwnCall{f::put_ttl}.with(value_with_life(at.index, at.rng))};
           },
       .look =
           [](Symbol) {
             return OwnCall{f::read, false}.with();
           },
       .checker = "ttl",
       .header = {{model, "ttl"}},
       .key_life = kKeyLifeMax}};
}

}  // namespace assay
