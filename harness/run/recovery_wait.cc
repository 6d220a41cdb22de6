#include "harness/run/recovery_wait.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/claims/routing.h"
#include "checkers/cluster/audit.h"
#include "checkers/cluster/error_streaks.h"

namespace assay {
namespace {

constexpr Nanos kRecoveryPoll = milliseconds(20);  // status samples arrive without a completion

class UntilRecovered final : public Generator {
 public:
  UntilRecovered(RecoveryWait wait, Gen load)
      : wait_(std::move(wait)), load_(std::move(load)), ledger_(wait_.nodes) {}

  Next next(const Context& context) override {
    if (began_ == kNever) began_ = context.now;
    if (context.now >= next_look_) {
      if (is_over(context.now)) return Next::done();
      next_look_ = context.now + kRecoveryPoll;
      rests_ = should_rest(context.now);
    }
    if (rests_) return Next::pending(next_look_);
    Next next = load_->next(context);
    if (next.kind == Next::Kind::kOp && next.op.time > next_look_) return Next::pending(next_look_);
    next.wake = std::min(next.wake, next_look_);
    return next;
  }

  void taken(const Context& context, const Next& next) override {
    load_->taken(context, next);
    const Symbol node = wait_.node_of_worker[next.worker];
    open_[next.worker] = {node, request_kind(next.op), context.now};
    ++nodes_[node].asked;
  }

  void update(const Context& context, Worker worker, const Op& done) override {
    load_->update(context, worker, done);
    const auto open = open_.extract(worker);
    if (!open) return;
    ClientRequest request = client_request(done, open.mapped().begin, context.now);
    request.shard = shard_of(done);
    ledger_.add(request);
    streaks_.add(request);
    if (request.declined) declined_.insert(request.kind);
    Node& node = nodes_[request.node];
    node.ok += done.type == OpType::kOk;
    node.refuses = request.outcome == RequestOutcome::kRedirected;
    served_ |= done.type == OpType::kOk;
  }

 private:
  static constexpr int kServedPerNode = 20;
  // Enough to include each kind of operation that is not rare.
  static constexpr int kAskedPerNode = 60;
  static constexpr Nanos kRetryWithin = seconds(2);

  struct Node {
    int asked = 0;
    int ok = 0;
    bool refuses = false;  // by its last answer
  };

  // A timeout names no shard, so it takes that of the key's last response.
  int shard_of(const Op& done) {
    const int named = named_shard(wait_.topology, done.extra);
    if (named >= 0 && !done.key.empty()) shard_of_key_[done.key] = named;
    const auto known = shard_of_key_.find(done.key);
    return known == shard_of_key_.end() ? named : known->second;
  }

  // A slow node might never catch up under load.
  bool should_rest(Nanos now) const {
    if (served_ && wait_.view->is_catching_up(now)) return true;
    return std::ranges::any_of(ledger_.unserved(), [&](const Unserved& one) {
      return !one.recovered && one.served_elsewhere &&
             load_rests_for_straggler(now - std::max(began_, wait_.view->progress_by(now)));
    });
  }

  bool is_over(Nanos now) const {
    if (wait_.must_wait()) return false;
    const bool is_late = now >= began_ + wait_.usual;
    if (is_late && !wait_.can_recover()) return true;
    const Nanos progress = wait_.view->progress_by(now);
    // Longer than the audit, so that a kind which is asked for only now and then is decided too.
    const ProgressWait longest{std::max(wait_.outage_limit, wait_.audit.timeout + kRetryWithin),
                               wait_.audit.latest};
    if (is_late && now >= longest.end(began_, progress)) return true;
    bool settled = served_;
    for (const Unserved& one : ledger_.unserved()) {
      if (one.recovered) continue;
      const bool persists = one.failures >= Unserved::kFailuresMin;
      if (persists && one.served_elsewhere &&
          one.end - std::max(one.begin, progress) >= wait_.audit.timeout)
        return true;
      settled &= !persists && now >= one.end + kRetryWithin;
    }
    for (const auto& [service, streak] : streaks_.all())
      settled &= !streak.is_suspect() || now >= streak.end + kRetryWithin ||
                 streak.end - std::max(streak.begin, progress) >= wait_.audit.timeout;
    for (const auto& [worker, request] : open_)
      settled &= request.kind == f::watch || ledger_.has_answered(request.node, request.kind);
    // Failed comparisons do not show that a successful one is possible.
    for (const Symbol kind : declined_) settled &= is_late || ledger_.has_succeeded(kind);
    return settled && (all_serve() || now >= std::max(began_, progress) + wait_.usual);
  }

  // Two nodes that serve are not enough for a leader-only store: one has yet to be deposed.
  bool all_serve() const {
    int serving = 0, refusing = 0;
    for (const auto& [name, node] : nodes_) {
      const bool refuses = (wait_.leader_only || !wait_.view->votes(name)) && node.refuses;
      refusing += refuses;
      serving += !refuses && node.ok >= kServedPerNode && node.asked >= kAskedPerNode;
    }
    return serving + refusing == wait_.nodes && (!wait_.leader_only || serving == 1);
  }

  const RecoveryWait wait_;
  Gen load_;
  AuditLedger ledger_;
  ErrorStreaks streaks_;
  Nanos began_ = kNever, next_look_;
  std::map<Worker, ClientRequest> open_;
  std::map<Symbol, Node> nodes_;  // those that were asked
  std::set<Symbol> declined_;     // kinds
  std::map<Symbol, int> shard_of_key_;
  bool served_ = false, rests_ = false;
};

class UntilCaughtUp final : public Generator {
 public:
  explicit UntilCaughtUp(RecoveryWait wait) : wait_(std::move(wait)) {}

  Next next(const Context& context) override {
    began_ = std::min(began_, context.now);
    const bool waits = wait_.view->has_lagging_node() && wait_.can_recover() &&
                       context.now < wait_.audit.end(began_, wait_.view->progress_by(context.now));
    return waits ? Next::pending(context.now + kRecoveryPoll) : Next::done();
  }
  void taken(const Context&, const Next&) override {}

 private:
  const RecoveryWait wait_;
  Nanos began_ = kNever;
};

class UntilFutile final : public Generator {
 public:
  UntilFutile(std::function<bool(Worker)> is_futile, Nanos span, Gen reads)
      : is_futile_(std::move(is_futile)), span_(span), reads_(std::move(reads)) {}

  Next next(const Context& context) override {
    return is_over_ ? Next::done() : reads_->next(context);
  }
  void taken(const Context& context, const Next& next) override { reads_->taken(context, next); }
  void update(const Context& context, Worker worker, const Op& done) override {
    reads_->update(context, worker, done);
    since_ =
        done.type != OpType::kOk && is_futile_(worker) ? std::min(since_, context.now) : kNever;
    is_over_ |= since_ <= context.now - span_;
  }

 private:
  const std::function<bool(Worker)> is_futile_;
  const Nanos span_;
  Gen reads_;
  Nanos since_ = kNever;
  bool is_over_ = false;
};

}  // namespace

Gen until_futile(std::function<bool(Worker)> is_futile, Nanos span, Gen reads) {
  return std::make_unique<UntilFutile>(std::move(is_futile), span, std::move(reads));
}

Gen until_recovered(RecoveryWait wait, Gen load) {
  return std::make_unique<UntilRecovered>(std::move(wait), std::move(load));
}

Gen until_caught_up(RecoveryWait wait) { return std::make_unique<UntilCaughtUp>(std::move(wait)); }

}  // namespace assay
