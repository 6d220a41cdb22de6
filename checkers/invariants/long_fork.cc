// long-fork: Jepsen's test for the anomaly that parallel snapshot isolation allows. Each key is
// written once, so of two reads of the same keys, one must see every write that the other sees.
#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/history/txn_steps.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/judging/registry.h"

namespace assay::long_fork {
namespace {

struct GroupRead {
  uint32_t id = 0;
  std::map<Scalar, Scalar> seen;  // by key, without nulls
};

bool only_reads(const TxnSteps& steps) {
  return std::ranges::all_of(steps.steps, [](const TxnStep& step) {
    return step.kind == StepKind::kRead && !step.is_list;
  });
}

Result<void> steps_fit(const History& history) {
  std::set<Scalar> written;
  TxnSteps steps, done;
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    const bool is_flat = op.argument_steps(steps);
    if (is_flat && only_reads(steps)) {
      if (op.type() != OpType::kOk ||
          (op.result_steps(done) && only_reads(done) &&
           std::ranges::equal(steps.steps, done.steps, {}, &TxnStep::key, &TxnStep::key)))
        continue;
      return history.error_at_answer(
          op, fmt::format("expected the invoked reads, found {:.80}", op.result().to_json()));
    }
    if (!is_flat || steps.steps.size() != 1 || steps.steps[0].kind != StepKind::kWrite ||
        !written.insert(steps.steps[0].key).second)
      return history.error_at(op, fmt::format("expected only reads, or one write to a new key, in "
                                              "the model long-fork, found {:.80}",
                                              op.argument().to_json()));
  }
  return {};
}

std::map<std::set<Scalar>, std::vector<GroupRead>> reads_by_keys(
    const History& history, const linearizable::KeyGroup& operations) {
  std::map<std::set<Scalar>, std::vector<GroupRead>> groups;
  TxnSteps steps;
  for (const uint32_t id : operations.ids) {
    const Operation op = history[id];
    if (op.type() != OpType::kOk || !op.result_steps(steps) || !only_reads(steps)) continue;
    std::set<Scalar> keys;
    GroupRead read{.id = id};
    for (const TxnStep& step : steps.steps) {
      keys.insert(step.key);
      if (steps.values[step.first] != Scalar()) read.seen[step.key] = steps.values[step.first];
    }
    groups[keys].push_back(std::move(read));
  }
  return groups;
}

// The first write that `read` saw and `other` did not, as "1 in key 3".
std::string seen_only_by(const GroupRead& read, const GroupRead& other) {
  for (const auto& [key, value] : read.seen) {
    if (const auto same = other.seen.find(key); same == other.seen.end() || same->second != value)
      return fmt::format("{:.60} in key {:.60}", plain_value(value).to_json(),
                         plain_value(key).to_json());
  }
  return "";
}

size_t check_key(const History& history, const linearizable::KeyGroup& operations,
                 std::optional<Finding>& violation) {
  size_t compared = 0;
  for (auto& [keys, reads] : reads_by_keys(history, operations)) {
    std::ranges::stable_sort(reads, {}, [](const GroupRead& read) { return read.seen.size(); });
    if (keys.size() > 1 && reads.size() > 1 && !reads.back().seen.empty()) compared += reads.size();
    for (size_t i = 1; i < reads.size() && !violation; ++i) {
      const GroupRead &a = reads[i - 1], &b = reads[i];
      if (std::ranges::includes(b.seen, a.seen)) continue;
      violation = Finding{
          .anomaly = "long fork",
          .headline = fmt::format("of two reads of the same keys, only {}'s saw {}, and only {}'s "
                                  "saw {}",
                                  who(history[a.id]), seen_only_by(a, b), who(history[b.id]),
                                  seen_only_by(b, a)),
          .operations = {std::min(a.id, b.id), std::max(a.id, b.id)}};
    }
  }
  return compared;
}

class LongFork : public Checker {
 public:
  std::string_view name() const override { return "long-fork"; }
  std::string_view summary() const override {
    return "two reads of the same keys never see their writes in opposite orders";
  }
  bool applies(const History& history) const override {
    return invariant_model_of(history) == InvariantModel::kLongFork;
  }
  Result<void> accepts(const History& history) const override {
    if (const Value& initial = history.header().initial; !initial.is_null())
      return input_error(fmt::format("initial: expected null in the model long-fork, found {:.60}",
                                     initial.to_json()));
    const auto any = [](const Value&) { return true; };
    const auto fits = fits_invariant_model(history, InvariantModel::kLongFork, any, any);
    return fits ? steps_fit(history) : fits;
  }
  Verdict check(const History& history, const Budget& budget) const override {
    Verdict verdict = check_invariant(
        "long-fork", history, InvariantModel::kLongFork, budget, "no two reads show a long fork",
        [&](const auto& key, auto& violation) { return check_key(history, key, violation); });
    verdict.facts.emplace_back(fact::kNotTested,
                               "other anomalies; `--model rw-register` checks isolation levels");
    return verdict;
  }
};

}  // namespace
}  // namespace assay::long_fork

namespace assay {

const Checker& long_fork_checker() {
  static const long_fork::LongFork checker;
  return checker;
}

}  // namespace assay
