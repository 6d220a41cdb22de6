#include "nemesis/traffic.h"

#include <algorithm>

#include "checkers/history/message_calls.h"
#include "checkers/history/txn_steps.h"
#include "checkers/history/vocabulary.h"
#include "workloads/gen/combinators.h"

namespace assay {
namespace {

constexpr int64_t kBurstFactor = 6;
constexpr int64_t kTrickleRate = 50;
constexpr Nanos kProbeGap =
    milliseconds(4);  // a node that refuses at once must not flood the history
constexpr Nanos kSlowAnswer = milliseconds(110);  // the non-vacuity checker counts 100 ms as slow
constexpr size_t kProbedKeys = 3;

bool writes_one_key(Symbol what) {
  return what == f::write || what == f::cas || what == f::delete_;
}

bool is_write(const Op& op) {
  const Symbol what = op.f;
  if (is_multi_step(what)) return has_write_step(op.value);
  return writes_one_key(what) || what == f::txn || what == f::add || what == f::append ||
         stores_message(what);
}

bool shows_a_working_node(const Op& completion) {
  static const Symbol conflict("conflict"), mismatch("mismatch"), not_leader("not-leader");
  if (completion.type != OpType::kFail) return completion.type == OpType::kOk;
  if (!completion.error) return true;
  const Symbol cls = completion.error->cls;
  return cls == conflict || cls == mismatch || cls == not_leader;
}

}  // namespace

Traffic::Traffic(TrafficOptions options, Rng rng, Gen load)
    : options_(std::move(options)),
      rng_(rng),
      load_(std::move(load)),
      slots_(options_.node_of_worker.size()),
      tallies_(options_.nodes) {
  set_level(LoadLevel::kNormal);
}

void Traffic::set_level(LoadLevel level) {
  int64_t rate = options_.rate;
  if (level == LoadLevel::kBurst) rate *= kBurstFactor;
  if (level == LoadLevel::kTrickle && (rate == 0 || rate > kTrickleRate)) rate = kTrickleRate;
  paced_ = gen::borrow(*load_);
  if (rate > 0) paced_ = gen::stagger(seconds(1) / rate, Rng(rng_.next()), std::move(paced_));
}

Next Traffic::next(const Context& context) {
  Next probe = next_probe(context);
  if (probe.kind == Next::Kind::kOp) return probe;
  Next next = next_load(context.within(0, options_.workers));
  next.wake = std::min(next.wake, probe.wake);
  return next;
}

Next Traffic::next_load(const Context& context) {
  if (spared_.empty()) return paced_->next(context);
  Workers available = *context.workers;
  for (Worker worker = context.begin; worker < context.end; ++worker)
    if (available.is_free(worker) &&
        std::ranges::count(spared_, options_.node_of_worker[worker]) > 0)
      available.occupy(worker);
  return paced_->next({context.now, &available, context.begin, context.end});
}

Next Traffic::next_probe(const Context& context) const {
  Nanos wake = kNever;
  if (aimed_.empty() || written_.empty()) return Next::pending();
  for (Worker worker = options_.workers; worker < static_cast<int>(slots_.size()); ++worker) {
    const Slot& slot = slots_[worker];
    if (slot.open || std::ranges::count(aimed_, options_.node_of_worker[worker]) == 0) continue;
    wake = std::min(wake, slot.invoked + kProbeGap);
    if (slot.invoked + kProbeGap > context.now) continue;
    Op read;
    read.f = f::read;
    read.key = written_[key_choice_ % written_.size()];
    read.process = context.workers->process(worker);
    read.time = context.now;
    return Next::ready(std::move(read), worker);
  }
  return Next::pending(wake);
}

void Traffic::taken(const Context& context, const Next& next) {
  // A watch stays open by design, and may end ok on a node that is cut off.
  const bool telling = next.op.f != f::watch;
  slots_[next.worker] = {
      .open = telling, .tallied = telling, .writes = is_write(next.op), .invoked = context.now};
  Tally& tally = tallies_[options_.node_of_worker[next.worker]];
  tally.asked |= telling;
  tally.invoked |= telling;
  tally.write_asked |= is_write(next.op);
  tally.writes_open += is_write(next.op);
  if (next.worker < options_.workers) {
    paced_->taken(context.within(0, options_.workers), next);
  } else {
    key_choice_ = rng_.next();
  }
}

void Traffic::update(const Context& context, Worker worker, const Op& completion) {
  if (worker < options_.workers)
    paced_->update(context.within(0, options_.workers), worker, completion);
  const bool ok = completion.type == OpType::kOk;
  const bool working = shows_a_working_node(completion);
  errors_ +=
      !working || (slots_[worker].open && context.now - slots_[worker].invoked > kSlowAnswer);
  if (ok && writes_one_key(completion.f)) remember_key(completion.key);
  slots_[worker].open = false;
  if (!slots_[worker].tallied) return;
  Tally& tally = tallies_[options_.node_of_worker[worker]];
  tally.answered |= working;
  tally.write_answered |= working && is_write(completion);
  if (slots_[worker].writes) {
    --tally.writes_open;
    tally.write_ended = context.now;
  }
  tally.ok += ok;
  tally.writes_ok += ok && is_write(completion);
  tally.compactions += ok && completion.f == f::compact;
}

void Traffic::remember_key(Symbol key) {
  if (key == options_.unprobed_key) return;
  std::erase(written_, key);
  written_.push_front(key);
  if (written_.size() > kProbedKeys) written_.pop_back();
}

void Traffic::restart_tally() {
  std::ranges::fill(tallies_, Tally{});
  for (Slot& slot : slots_) slot.tallied = false;
  for (Worker worker = 0; worker < options_.workers; ++worker)
    tallies_[options_.node_of_worker[worker]].asked |= slots_[worker].open;
}

Tally Traffic::tally(const NodeSet& nodes) const {
  Tally sum;
  for (const int node : nodes) {
    sum.asked |= tallies_[node].asked;
    sum.invoked |= tallies_[node].invoked;
    sum.answered |= tallies_[node].answered;
    sum.write_asked |= tallies_[node].write_asked;
    sum.write_answered |= tallies_[node].write_answered;
    sum.writes_open += tallies_[node].writes_open;
    sum.write_ended = std::max(sum.write_ended, tallies_[node].write_ended);
    sum.ok += tallies_[node].ok;
    sum.writes_ok += tallies_[node].writes_ok;
    sum.compactions += tallies_[node].compactions;
  }
  return sum;
}

}  // namespace assay
