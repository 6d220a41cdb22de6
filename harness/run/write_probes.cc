#include "harness/run/write_probes.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "results/measure/performance.h"

namespace assay {
namespace {

using ProbeKeys = std::shared_ptr<std::vector<Symbol>>;

Next probe_operation(const Context& context, Worker worker, Op op) {
  op.process = context.workers->process(worker);
  op.time = context.now;
  return Next::ready(std::move(op), worker);
}

class ProbeWriter final : public Generator {
 public:
  ProbeWriter(const WriteProbes::Options& options, ProbeKeys keys, Gen load)
      : options_(options), keys_(std::move(keys)), load_(std::move(load)) {}

  Next next(const Context& context) override {
    Next next = load_->next(context);
    if (next.kind == Next::Kind::kDone) return next;
    if (context.now >= due_) {
      // The lowest free worker, so that a healthy node needs only one connection.
      for (int64_t i = turn_ % options_.nodes; i < options_.workers; i += options_.nodes) {
        const auto worker = static_cast<Worker>(options_.first + i);
        if (!context.workers->is_free(worker)) continue;
        const Symbol key(fmt::format("{}{}", kProbeKeyPrefix, turn_));
        return probe_operation(context, worker, {.f = f::write, .key = key, .value = Value(turn_)});
      }
      advance(context.now);
    }
    if (next.kind == Next::Kind::kOp && next.op.time <= context.now) return next;
    return Next::pending(std::min(next.ask_again(), due_));
  }

  void taken(const Context& context, const Next& next) override {
    if (!owns(next.worker)) return load_->taken(context, next);
    keys_->push_back(next.op.key);  // now, because it may complete after the load is done
    advance(context.now);
  }

  void update(const Context& context, Worker worker, const Op& completion) override {
    if (!owns(worker)) return load_->update(context, worker, completion);
    if (completion.type != OpType::kOk) std::erase(*keys_, completion.key);
  }

 private:
  bool owns(Worker worker) const {
    return worker >= options_.first && worker < options_.first + options_.workers;
  }
  void advance(Nanos now) {
    ++turn_;
    due_ = now + std::max(milliseconds(5), options_.op_timeout / options_.workers);
  }

  const WriteProbes::Options options_;
  const ProbeKeys keys_;
  Gen load_;
  int64_t turn_ = 0;
  Nanos due_;
};

class ProbeReader final : public Generator {
 public:
  ProbeReader(const WriteProbes::Options& options, ProbeKeys keys)
      : options_(options),
        keys_(std::move(keys)),
        tries_left_(std::min(options.workers, kReadersPerNode * options.nodes), kTries) {}

  Next next(const Context& context) override {
    if (unread_.empty()) unread_.assign(options_.nodes, *keys_);
    for (int i = 0; i < std::ssize(tries_left_); ++i) {
      const Worker worker = options_.first + i;
      if (context.workers->is_free(worker) && tries_left_[i] > 0 && !unread(worker).empty())
        return probe_operation(context, worker, {.f = f::read, .key = unread(worker).back()});
    }
    return context.all_free() ? Next::done() : Next::pending();
  }

  void taken(const Context&, const Next& next) override { unread(next.worker).pop_back(); }

  void update(const Context&, Worker worker, const Op& completion) override {
    if (unread_.empty() || completion.type == OpType::kOk) return;
    unread(worker).push_back(completion.key);
    const bool hung = completion.error && completion.error->cls == Symbol("timeout");
    tries_left_[worker - options_.first] -= hung ? kTries : 1;
  }

 private:
  static constexpr int kReadersPerNode = 8;
  static constexpr int kTries = 2;  // the first may use a connection that a fault broke

  std::vector<Symbol>& unread(Worker worker) {
    return unread_[(worker - options_.first) % options_.nodes];
  }

  const WriteProbes::Options options_;
  const ProbeKeys keys_;
  std::vector<int> tries_left_;              // by reader
  std::vector<std::vector<Symbol>> unread_;  // by node
};

}  // namespace

Gen WriteProbes::beside(Gen load) const {
  return std::make_unique<ProbeWriter>(options_, keys_, std::move(load));
}

Gen WriteProbes::read_back() const { return std::make_unique<ProbeReader>(options_, keys_); }

}  // namespace assay
