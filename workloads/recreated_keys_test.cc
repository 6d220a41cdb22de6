#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "checkers/checker.h"
#include "checkers/history/history_io.h"
#include "workloads/churn.h"
#include "workloads/gen/combinators.h"
#include "workloads/gen/simulate.h"
#include "workloads/workload.h"

namespace assay::recreated_keys_test {
namespace {

constexpr int kNodes = 3;

enum class Tombstones : uint8_t {
  kCorrect,
  kBeatOtherNodes,  // only the node that deleted a key can write it again
  kSecondSticks,    // a key that was deleted twice stays deleted
};

// The latest change that has reached a node wins. Changes take 50 ms to arrive.
class LaggingCopies {
 public:
  explicit LaggingCopies(Tombstones tombstones) : tombstones_(tombstones) {}

  Op serve(const Op& op, int node) {
    Op done = complete(op, OpType::kOk);
    if (op.f == f::read) {
      done.value = value_at(op.key, node, op.extra["phase"].is_null() ? op.time : kNever);
    } else {
      changes_[op.key].push_back({node, op.time, op.value});
    }
    return done;
  }

 private:
  struct Change {
    int node;
    Nanos time;
    Value value;
  };

  Value value_at(Symbol key, int node, Nanos now) {
    std::map<int, Value> by_node;
    Value latest;
    int deletes = 0;
    for (const Change& change : changes_[key]) {
      if (change.node != node && change.time + milliseconds(50) > now) continue;
      latest = by_node[change.node] = change.value;
      deletes += change.value.is_null();
    }
    const auto has_deleted = [](const auto& one) { return one.second.is_null(); };
    const bool is_hidden =
        (tombstones_ == Tombstones::kSecondSticks && deletes > 1) ||
        (tombstones_ == Tombstones::kBeatOtherNodes && std::ranges::any_of(by_node, has_deleted));
    return is_hidden ? Value() : latest;
  }

  const Tombstones tombstones_;
  std::map<Symbol, std::vector<Change>> changes_;
};

// Of churn at 100 operations a second.
Word verdict_on(Tombstones tombstones, uint64_t seed, Nanos time) {
  WorkloadOptions options{Rng(seed)};
  options.nodes = {"n1", "n2", "n3"};
  options.replicas = Replicas::kLaggingWithOwnRevisions;
  options.settings = {{"cas", "false"}};
  const auto run = find_workload(kChurnName)->start(options);
  const auto node_of = [&](Worker worker) {
    return node_of_worker(worker, options.group_size, kNodes);
  };
  LaggingCopies store(tombstones);
  const SimulateOptions simulation{
      .clients = options.concurrency,
      .effect = [&](const Op& op, Worker worker) { return store.serve(op, node_of(worker)); }};
  const Gen phases[] = {
      gen::time_limit(time, gen::stagger(milliseconds(10), Rng(seed), (*run)->load())),
      (*run)->final_reads()};
  std::string text = header_line(
      Value::object({{Symbol("checkers"), Value::array({"durable"})},
                     {Symbol("claims"), Value::object({{Symbol("converges"), true}})}}));
  for (const Gen& phase : phases)
    for (auto [op, worker] : simulate(*phase, simulation).events) {
      op.node = Symbol(options.nodes[node_of(worker)]);
      op.time = Nanos{-1};  // each phase has its own clock
      append_line(text, op);
    }
  return check_history(*parse_history(text), {"durable"}, {})->word();
}

TEST(RecreatedKeys, ShowAWriteThatLosesAgainstAnOldDelete) {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    EXPECT_EQ(verdict_on(Tombstones::kCorrect, seed, seconds(15)), Word::kValid) << seed;
    EXPECT_EQ(verdict_on(Tombstones::kBeatOtherNodes, seed, seconds(5)), Word::kInvalid) << seed;
    EXPECT_EQ(verdict_on(Tombstones::kSecondSticks, seed, seconds(15)), Word::kInvalid) << seed;
  }
}

}  // namespace
}  // namespace assay::recreated_keys_test
