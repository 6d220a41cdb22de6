#include "nemesis/schedule/traffic.h"

#include <algorithm>

#include "checkers/history/op_classes.h"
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
// With an idle rate:
constexpr int kOpsPerChange = 40;
constexpr Nanos kReturnGapMin = milliseconds(500);
constexpr Nanos kRefusedGap = milliseconds(10);  // a node that is down would take most of a burst

}  // namespace

std::optional<Op> probe_of(const Op& change) {
  if (change.f == f::write || change.f == f::cas || change.f == f::delete_)
    return Op{.f = f::read, .key = change.key};
  if (change.f == f::log_append && change.value.is_int())
    return Op{.f = f::log_poll, .key = change.key, .value = change.value};
  if (!is_multi_step(change.f) || !is_list_of_steps(change.value)) return std::nullopt;
  for (const Value& step : change.value.as_array())
    if (step_kind(step) != StepKind::kRead)
      return Op{.f = change.f, .value = Value::array({read_step(step.as_array()[1])})};
  return std::nullopt;
}

Traffic::Traffic(TrafficOptions options, Rng rng, Gen load)
    : options_(std::move(options)),
      rng_(rng),
      load_(std::move(load)),
      slots_(options_.node_of_worker.size()),
      tallies_(options_.node_of_worker, options_.workers, options_.nodes, options_.topology),
      workloads_(options_.beside),
      nodes_(options_.nodes) {
  workloads_.push_back(&tallies_);
  wake();
  set_level(LoadLevel::kNormal);
}

void Traffic::set_level(LoadLevel level) {
  level_ = level;
  pace();
}

void Traffic::wake() { until_idle_ = kOpsPerChange; }

void Traffic::stay_awake(bool awake) { stays_awake_ = awake; }

bool Traffic::is_idle() const {
  return options_.idle_rate > 0 && until_idle_ == 0 && !stays_awake_;
}

int64_t Traffic::wanted_rate() const {
  const bool is_burst = level_ == LoadLevel::kBurst;
  int64_t rate = options_.rate * (is_burst ? kBurstFactor : 1);
  if (options_.limit) rate = options_.limit->limited(rate, is_burst);
  if (is_burst) return rate;
  const auto limit_to = [&](int64_t most) { rate = rate == 0 ? most : std::min(rate, most); };
  if (level_ == LoadLevel::kTrickle) limit_to(kTrickleRate);
  if (is_idle()) limit_to(options_.idle_rate);
  return rate;
}

void Traffic::pace() {
  rate_ = wanted_rate();
  paced_ = gen::borrow(*load_);
  if (rate_ > 0) paced_ = gen::stagger(seconds(1) / rate_, Rng(rng_.next()), std::move(paced_));
}

Nanos Traffic::next_request_to(int node) const {
  if (std::ranges::count(spared_, node) > 0) return kNever;
  return options_.idle_rate > 0 && !nodes_[node].works ? nodes_[node].asked + kRefusedGap : Nanos{};
}

Next Traffic::next(const Context& context) {
  if (options_.limit) options_.limit->set_time(context.now);
  if (rate_ != wanted_rate()) pace();
  Next probe = next_probe(context);
  if (probe.kind == Next::Kind::kOp) return probe;
  Next next = next_load(context.within(0, options_.workers));
  next.wake = std::min(next.wake, probe.wake);
  return next;
}

Next Traffic::next_load(const Context& context) {
  if (spared_.empty() && options_.idle_rate == 0) return paced_->next(context);
  Workers available = *context.workers;
  Nanos soonest = kNever;
  for (Worker worker = context.begin; worker < context.end; ++worker) {
    const Nanos due = next_request_to(options_.node_of_worker[worker]);
    if (!available.is_free(worker) || due <= context.now) continue;
    available.occupy(worker);
    soonest = std::min(soonest, due);
  }
  Next next = paced_->next({context.now, &available, context.begin, context.end});
  next.wake = std::min(next.wake, soonest);
  return next;
}

Next Traffic::next_probe(const Context& context) const {
  Nanos soonest = kNever;
  if (aimed_.empty() || probes_.empty()) return Next::pending();
  for (Worker worker = options_.workers; worker < static_cast<int>(slots_.size()); ++worker) {
    const Slot& slot = slots_[worker];
    const int node = options_.node_of_worker[worker];
    if (slot.open || std::ranges::count(aimed_, node) == 0) continue;
    Nanos gap = kProbeGap;
    // A node's first answers are the ones that matter.
    if (is_idle())
      gap = nodes_[node].works ? std::max(gap, seconds(options_.nodes) / options_.idle_rate)
                               : kRefusedGap;
    soonest = std::min(soonest, slot.invoked + gap);
    if (slot.invoked + gap > context.now) continue;
    Op read = probes_[key_choice_ % probes_.size()];
    read.process = context.workers->process(worker);
    read.time = context.now;
    return Next::ready(std::move(read), worker);
  }
  return Next::pending(soonest);
}

void Traffic::taken(const Context& context, const Next& next) {
  const bool telling = next.op.f != f::watch;  // which is slow by design
  slots_[next.worker] = {
      .open = telling, .writes = op_class::writes(next.op), .invoked = context.now};
  tallies_.sent(next.worker, next.op);
  if (options_.limit && telling) options_.limit->invoked();
  if (next.worker < options_.workers) {
    until_idle_ -= until_idle_ > 0;
    nodes_[options_.node_of_worker[next.worker]].asked = context.now;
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
  if (ok && slots_[worker].writes) remember_change(completion);
  if (slots_[worker].open)
    note_answer(slots_[worker], working, nodes_[options_.node_of_worker[worker]]);
  if (options_.limit && slots_[worker].open) {
    options_.limit->set_time(context.now);
    options_.limit->completed(working);
    if (ok && slots_[worker].writes) options_.limit->wrote_in(context.now - slots_[worker].invoked);
  }
  slots_[worker].open = false;
  tallies_.ended(worker, completion, context.now);
}

// The timeout of an old request says nothing about a node that has served a later one.
void Traffic::note_answer(const Slot& slot, bool works, NodeState& node) {
  if (!works && slot.invoked < node.served) return;
  if (works) node.served = std::max(node.served, slot.invoked);
  // A node that serves only some requests does not come back with each of them.
  if (works && !node.works && slot.invoked >= node.next_return) {
    node.next_return = slot.invoked + kReturnGapMin;
    wake();
  }
  node.works = works;
}

void Traffic::remember_change(const Op& change) {
  auto probe = options_.probe(change);
  if (!probe) return;
  std::erase_if(probes_,
                [&](const Op& old) { return old.key == probe->key && old.value == probe->value; });
  probes_.push_front(std::move(*probe));
  if (probes_.size() > kProbedKeys) probes_.pop_back();
}

void Traffic::count_only(std::optional<int> shard) {
  for (Tallies* workload : workloads_) workload->count_only(shard);
}

bool Traffic::has_open_write() const {
  return std::ranges::any_of(workloads_, &Tallies::has_open_write);
}

void Traffic::restart_tally() {
  for (Tallies* workload : workloads_) workload->restart();
}

}  // namespace assay
