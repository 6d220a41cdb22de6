#include "harness/run/audit_writes.h"

#include <algorithm>
#include <deque>
#include <set>

#include "checkers/claims/routing.h"
#include "checkers/cluster/requests.h"
#include "workloads/churn.h"

namespace assay {
namespace {

class OldKeyObserver final : public Generator {
 public:
  OldKeyObserver(Topology topology, std::shared_ptr<AuditWrites::OldKeys> keys, Gen load)
      : topology_(std::move(topology)), keys_(std::move(keys)), load_(std::move(load)) {}

  Next next(const Context& context) override { return load_->next(context); }
  void taken(const Context& context, const Next& next) override { load_->taken(context, next); }
  void update(const Context& context, Worker worker, const Op& done) override {
    load_->update(context, worker, done);
    if (done.f == f::delete_ && done.type != OpType::kFail)
      for (auto& [shard, keys] : *keys_) std::erase(keys, done.key);
    if (done.f != f::write || done.type != OpType::kOk || is_sized_key(done.key.text())) return;
    std::vector<Symbol>& keys = (*keys_)[named_shard(topology_, done.extra)];
    if (keys.size() < kKeysPerShard && std::ranges::count(keys, done.key) == 0)
      keys.push_back(done.key);
  }

 private:
  // Several, since keys move, and responses need not name their shard.
  static constexpr size_t kKeysPerShard = 8;

  const Topology topology_;
  const std::shared_ptr<AuditWrites::OldKeys> keys_;
  Gen load_;
};

class AuditWriter final : public Generator {
 public:
  AuditWriter(AuditWrites::Options options, std::shared_ptr<AuditWrites::OldKeys> keys)
      : options_(std::move(options)), keys_(std::move(keys)) {
    std::set<Symbol> nodes;
    for (Worker worker = 0; worker < std::ssize(wait_.node_of_worker); ++worker)
      if (nodes.insert(wait_.node_of_worker[worker]).second) workers_.push_back(worker);
  }

  Next next(const Context& context) override {
    if (!context.all_free()) return Next::pending();
    if (began_ == kNever) {
      began_ = context.now;
      plan();
    }
    if (steps_.empty() || !wait_.can_recover() ||
        context.now >= wait_.audit.end(began_, wait_.view->progress_by(context.now)))
      return Next::done();
    if (context.now < due_) return Next::pending(due_);
    const Step& step = steps_.front();
    const Worker worker = step.worker.value_or(workers_[failures_ % workers_.size()]);
    Op op{.time = context.now,
          .process = context.workers->process(worker),
          .f = step.f,
          .key = step.key};
    if (step.f != f::read)
      op.value = step.f == f::cas ? Value::pair(stored_, value_) : Value(value_);
    if (step.purpose) op.extra = audit_extra(*step.purpose);
    return Next::ready(std::move(op), worker);
  }

  void taken(const Context&, const Next&) override {}

  void update(const Context& context, Worker, const Op& done) override {
    if (steps_.empty()) return;  // the last of the final reads
    const bool ok = done.type == OpType::kOk;
    if (ok ||
        (done.f == f::cas && client_request(done, {}, {}).outcome != RequestOutcome::kFailed)) {
      // A mismatch after an unknown outcome means that the earlier attempt took effect.
      if (ok || in_doubt_) stored_ = value_;
      ++value_;
      in_doubt_ = false;
      began_ = context.now;
      return steps_.pop_front();
    }
    ++failures_;
    in_doubt_ |= done.type == OpType::kInfo;
    due_ = context.now + kRetryPause;
    if (done.key.text() != kLargestValueKey) return;
    attempts_ += client_request(done, {}, {}).outcome != RequestOutcome::kRedirected;
    timeouts_ += done.error && done.error->cls == Symbol("timeout");
    // That decides nothing, and more attempts would only overload the store.
    if (timeouts_ >= kTimeoutsMax && mostly_timed_out(timeouts_, attempts_)) steps_.clear();
  }

 private:
  static constexpr Nanos kRetryPause = milliseconds(50);
  static constexpr int kTimeoutsMax = 2;

  struct Step {
    Symbol f, key;
    std::optional<AuditWrite> purpose;
    std::optional<Worker> worker;  // else the nodes take turns until one serves
  };

  void plan() {
    if (std::ssize(workers_) < wait_.nodes) return;  // the leader may have no client
    for (const auto& [shard, keys] : *keys_) {
      for (const Symbol key : keys) steps_.push_back({f::write, key, AuditWrite::kOldKey});
      if (keys.empty() || !options_.cas) continue;
      for (const Worker worker : workers_)
        steps_.push_back({f::cas, keys.back(), AuditWrite::kMatchingCas, worker});
    }
    if (steps_.empty() || !options_.largest_value) return;
    steps_.push_back({f::write, Symbol(kLargestValueKey), AuditWrite::kLargestValue});
    steps_.push_back({f::read, Symbol(kLargestValueKey)});
  }

  const AuditWrites::Options options_;
  const RecoveryWait& wait_ = options_.wait;
  const std::shared_ptr<AuditWrites::OldKeys> keys_;
  std::vector<Worker> workers_;  // one for each node
  std::deque<Step> steps_;
  Nanos began_ = kNever, due_;     // of the first step
  int64_t value_ = 1'000'000'000;  // beyond those of any workload
  int64_t stored_ = 0;
  bool in_doubt_ = false;
  size_t failures_ = 0;
  int attempts_ = 0, timeouts_ = 0;  // that failed, of the largest value
};

}  // namespace

Gen AuditWrites::observing(Gen load) const {
  return std::make_unique<OldKeyObserver>(options_.wait.topology, keys_, std::move(load));
}

Gen AuditWrites::writes() const { return std::make_unique<AuditWriter>(options_, keys_); }

}  // namespace assay
