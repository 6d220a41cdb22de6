// The change that the steps with faults interrupt: a write, or one of the store's own operations.
#include "checkers/base/formatting.h"
#include "checkers/history/txn_steps.h"
#include "harness/plan/workload_choice.h"
#include "harness/trial/steps.h"

namespace assay::trial {

Op Steps::change_of(const std::string& key) const {
  Op op = own_probe_ ? own_probe_->change : op_of(f::write, key, 2);
  op.key = Symbol(key);
  return op;
}

Op Steps::look_at(const std::string& key) const {
  return own_probe_ ? plan_.own_workload->look_at(Symbol(key)) : op_of(f::read, key);
}

void Steps::prepare_key(const std::string& key) {
  const Op done = ask_until_ok(client_, own_probe_ ? look_at(key) : op_of(f::write, key, 1));
  if (routes())
    turn_to(Symbol(done.extra.text_or("served_by", "")));  // a fault elsewhere would be easy
}

bool Steps::shows_change(const std::string& key, Nanos span) {
  if (!own_probe_) return shows(client_, key, 2, span);
  for (const Nanos limit = loop_.now() + span;;) {
    const Op seen = ask(client_, look_at(key));
    if (seen.type == OpType::kOk && seen.value != own_probe_->unchanged) return true;
    if (loop_.now() >= limit || stopped()) return false;
    await([] { return false; }, milliseconds(50));
  }
}

// Looks for an operation whose effect on a new key can be observed.
bool Steps::finds_own_probe(const std::string& workload) {
  constexpr int kDraws = 20;
  if (!resolve_workload(plan_, workload)) return false;
  own_probe_.emplace();
  const auto key = [&](int number) { return fmt::format("try-{}-probe{}", workload, number); };
  const Op unchanged = ask_until_ok(client_, look_at(key(0)));
  own_probe_->unchanged = unchanged.value;
  Rng rng(plan_.seed);
  for (int i = 1; i <= kDraws && unchanged.type == OpType::kOk && !stopped(); ++i) {
    const auto drawn = plan_.own_workload->design().draw({Symbol(key(i)), i, rng});
    if (!drawn || is_multi_step(drawn->front().f) || shows_change(key(i), {})) break;
    if (declares_change(drawn->front().extra) != true) continue;
    own_probe_->change = drawn->front();
    own_probe_->changed_key = key(i);
    if (ask(client_, change_of(key(i))).type == OpType::kOk &&
        shows_change(key(i), patience_of_reads()))
      return true;
  }
  own_probe_.reset();
  return false;
}

void Steps::choose_own_probe() {
  for (const ListedWorkload& listed : plan_.target->workloads()) {
    if (!finds_own_probe(listed.name)) continue;
    return add("other changes under faults", Grade::kNotTried,
               fmt::format("the steps below send only {}: map the errors of any other change alike",
                           own_probe_->change.f.text()));
  }
  add("outcomes under faults", Grade::kNotTried,
      "these steps need an operation whose effect on a new key the first observer shows");
}

}  // namespace assay::trial
