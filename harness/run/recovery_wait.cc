#include "harness/run/recovery_wait.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/cluster/demand.h"

namespace assay {
namespace {

class UntilRecovered final : public Generator {
 public:
  UntilRecovered(RecoveryWait wait, Gen load) : wait_(std::move(wait)), load_(std::move(load)) {}

  Next next(const Context& context) override {
    if (began_ == kNever) began_ = context.now;
    if (all_serve() && !is_unavailable(context.now)) return Next::done();
    Nanos end = began_ + wait_.usual;
    if (context.now >= end && is_unavailable(context.now) && wait_.can_recover())
      end = std::min(began_ + wait_.limit, wait_.latest);
    if (context.now >= end) return Next::done();
    Next next = load_->next(context);
    if (next.kind == Next::Kind::kOp && next.op.time >= end) return Next::pending(end);
    next.wake = std::min(next.wake, end);
    return next;
  }

  void taken(const Context& context, const Next& next) override {
    load_->taken(context, next);
    if (demand::is_write(next.op)) writers_.insert(next.worker);
  }

  void update(const Context& context, Worker worker, const Op& done) override {
    load_->update(context, worker, done);
    Node& node = nodes_[done.node];
    node.answered |= demand::was_decided(done) || demand::was_redirected(done);
    node.ok += done.type == OpType::kOk;
    node.refuses = demand::was_redirected(done);
    if (writers_.erase(worker) > 0) retry_until_ = context.now + demand::kRetryPauseMax;
    served_ |= done.type == OpType::kOk;
    write_decided_ |= demand::was_decided(done) && demand::is_write(done);
  }

 private:
  static constexpr int kServedPerNode = 20;

  struct Node {
    int ok = 0;
    bool answered = false;
    bool refuses = false;  // by its last answer
  };

  // Two nodes that serve are not enough for a leader-only store: one has yet to be deposed.
  bool all_serve() const {
    int serving = 0, refusing = 0;
    for (const auto& [name, node] : nodes_) {
      const bool refuses = wait_.leader_only && node.refuses;
      refusing += refuses;
      serving += !refuses && node.ok >= kServedPerNode;
    }
    return serving + refusing == wait_.nodes && (!wait_.leader_only || serving == 1);
  }

  bool is_unavailable(Nanos now) const {
    const auto silent = [](const auto& node) { return !node.second.answered; };
    const bool writing = !writers_.empty() || now < retry_until_;
    return !served_ || (writing && !write_decided_) || std::ranges::any_of(nodes_, silent);
  }

  const RecoveryWait wait_;
  Gen load_;
  Nanos began_ = kNever;
  std::map<Symbol, Node> nodes_;  // those that were asked
  bool served_ = false;
  std::set<Worker> writers_;  // with an open write
  Nanos retry_until_;
  bool write_decided_ = false;
};

}  // namespace

Gen until_recovered(RecoveryWait wait, Gen load) {
  return std::make_unique<UntilRecovered>(std::move(wait), std::move(load));
}

}  // namespace assay
