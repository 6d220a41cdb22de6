#include "harness/run/bulkheads.h"

#include <algorithm>
#include <map>
#include <optional>
#include <unordered_map>

#include "checkers/claims/routing.h"
#include "checkers/history/op_classes.h"

namespace assay {
namespace {

class Bulkheads final : public Generator {
 public:
  Bulkheads(Topology topology, std::vector<int> node_of_worker, Gen load)
      : topology_(std::move(topology)),
        node_of_worker_(std::move(node_of_worker)),
        clients_(node_of_worker_.size()),
        load_(std::move(load)) {}

  Next next(const Context& context) override {
    Workers available = *context.workers;
    const Context share{context.now, &available, context.begin, context.end};
    while (true) {
      Nanos wake = kNever;
      for (Worker worker = 0; worker < std::ssize(clients_); ++worker) {
        if (clients_[worker].rests_until <= context.now) continue;
        if (available.is_free(worker)) available.occupy(worker);
        wake = std::min(wake, clients_[worker].rests_until);
      }
      Next next = load_->next(share);
      next.wake = std::min(next.wake, wake);
      if (next.kind != Next::Kind::kOp || next.op.time > context.now || has_room(next, context.now))
        return next;
      available.occupy(next.worker);
      load_->taken(share, next);
      available.release(next.worker, false);
      load_->update(share, next.worker,
                    complete(next.op, OpType::kFail, {.cls = Symbol("refused")}));
      clients_[next.worker].rests_until = context.now + kRest;
    }
  }

  void taken(const Context& context, const Next& next) override {
    load_->taken(context, next);
    const auto& open = clients_[next.worker].open = compartment_of(next);
    if (open && open->shard != kUnknownShard) unanswered_since_.emplace(open->shard, context.now);
  }

  void update(const Context& context, Worker worker, const Op& done) override {
    load_->update(context, worker, done);
    const auto sent = std::exchange(clients_[worker].open, std::nullopt);
    if (!sent || !op_class::decides(done.type, op_class::error_of(done))) return;
    unanswered_since_.erase(sent->shard);
    if (const int shard = named_shard(topology_, done.extra); shard != kUnknownShard) {
      shard_of_key_[done.key] = shard;
      unanswered_since_.erase(shard);
    }
  }

 private:
  static constexpr int kUnknownShard = -1;
  static constexpr Nanos kSilence = milliseconds(50), kRest = milliseconds(10);

  // Reads and writes are apart because many workloads give them different clients.
  struct Compartment {
    int node, shard;
    bool writes;
    bool operator==(const Compartment&) const = default;
  };
  struct Client {
    std::optional<Compartment> open;
    Nanos rests_until;
  };

  std::optional<Compartment> compartment_of(const Next& next) const {
    if (next.op.key.empty() || next.op.f == f::watch) return std::nullopt;
    const auto known = shard_of_key_.find(next.op.key);
    return Compartment{node_of_worker_[next.worker],
                       known == shard_of_key_.end() ? kUnknownShard : known->second,
                       op_class::writes(next.op)};
  }

  // A new key may belong to the silent shard too.
  bool has_room(const Next& next, Nanos now) const {
    const auto wanted = compartment_of(next);
    if (!wanted) return true;
    const bool is_new = wanted->shard == kUnknownShard;
    const auto holds_it_up = [&](const auto& silent) {
      return (is_new || silent.first == wanted->shard) && now - silent.second > kSilence;
    };
    return std::ranges::none_of(unanswered_since_, holds_it_up) ||
           std::ranges::count(clients_, wanted, &Client::open) < (is_new ? 1 : 2);
  }

  const Topology topology_;
  const std::vector<int> node_of_worker_;
  std::vector<Client> clients_;
  Gen load_;
  std::unordered_map<Symbol, int> shard_of_key_;
  std::map<int, Nanos> unanswered_since_;  // by shard
};

}  // namespace

Gen with_bulkheads(const Topology& topology, std::vector<int> node_of_worker, Gen load) {
  if (std::ranges::none_of(topology.groups(), [](const NodeGroup& one) { return one.shard > 1; }))
    return load;
  return std::make_unique<Bulkheads>(topology, std::move(node_of_worker), std::move(load));
}

}  // namespace assay
