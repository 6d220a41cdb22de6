#include "checkers/txn/writes.h"

#include <algorithm>
#include <bit>
#include <numeric>

#include "checkers/base/formatting.h"

namespace assay::txn {
namespace {

bool step_fits(const TxnSteps& steps, const TxnStep& step, TxnModel model) {
  const bool is_null = !step.is_list && steps.values[step.first] == Scalar();
  if (step.kind == StepKind::kRead)
    return model == TxnModel::kListAppend ? step.is_list || is_null : !step.is_list;
  const StepKind change = model == TxnModel::kListAppend ? StepKind::kAppend : StepKind::kWrite;
  return step.kind == change && !step.is_list && !is_null;
}

bool steps_fit(const TxnSteps& steps, TxnModel model) {
  return std::ranges::all_of(steps.steps,
                             [&](const TxnStep& step) { return step_fits(steps, step, model); });
}

std::string unfit_steps(const Value& value, TxnModel model) {
  if (!value.is_array())
    return fmt::format("expected an array of steps in the model {}, found {:.80}", to_string(model),
                       value.to_json());
  const auto unfit = std::ranges::find_if(value.as_array(), [&](const Value& step) {
    TxnSteps one;
    return !flatten_steps(Value::array({step}), one) || !steps_fit(one, model);
  });
  return fmt::format(
      "expected {} as step {} in the model {}, with keys and written values that are numbers or "
      "strings, found {:.80}",
      model == TxnModel::kListAppend ? R"(["append",key,element] or ["r",key,[elements]])"
                                     : R"(["w",key,value] or ["r",key,value])",
      unfit - value.as_array().begin() + 1, to_string(model), unfit->to_json());
}

bool same_steps(const TxnSteps& asked, const TxnSteps& done) {
  return std::ranges::equal(asked.steps, done.steps, [&](const TxnStep& a, const TxnStep& b) {
    return a.kind == b.kind && a.key == b.key &&
           (a.kind == StepKind::kRead || asked.values[a.first] == done.values[b.first]);
  });
}

Result<void> validate(const History& history, const Operation& op, TxnModel model, TxnSteps& asked,
                      TxnSteps& done) {
  if (!op.key().empty())
    return history.error_at(op, fmt::format("expected keys only in the steps of a transaction (no "
                                            "independent keys), found the key {:.60}",
                                            Value(op.key()).to_json()));
  if (!op.argument_steps(asked) || !steps_fit(asked, model))
    return history.error_at(op, unfit_steps(op.argument(), model));
  if (op.type() != OpType::kOk) return {};
  if (!op.result_steps(done) || !steps_fit(done, model)) {
    const bool reads = std::ranges::count(asked.steps, StepKind::kRead, &TxnStep::kind) > 0;
    if (!reads && op.result().is_null()) return {};
    return history.error_at_answer(op, unfit_steps(op.result(), model));
  }
  if (same_steps(asked, done)) return {};
  return history.error_at_answer(
      op, fmt::format("expected the invoked steps {:.100}, found {:.100}", op.argument().to_json(),
                      op.result().to_json()));
}

}  // namespace

Writes::Writes(size_t transactions) {
  txn_starts_.reserve(transactions + 1);
  writes_.reserve(4 * transactions);
}

Result<Writes> Writes::of(const History& history, TxnModel model) {
  Writes index(history.size());
  TxnSteps asked, done;
  for (Id txn = 0; txn < history.size(); ++txn) {
    if (auto fits = validate(history, history[txn], model, asked, done); !fits) return fits.error();
    index.add(txn, asked);
  }
  if (auto finished = index.finish(history, model); !finished) return finished.error();
  return index;
}

Writes Writes::of_accepted(const History& history, TxnModel model) {
  Writes index(history.size());
  TxnSteps asked;
  for (Id txn = 0; txn < history.size(); ++txn) {
    history[txn].argument_steps(asked);
    index.add(txn, asked);
  }
  const Result<void> finished = index.finish(history, model);
  ASSAY_CHECK(finished.ok(), "%s", finished.ok() ? "" : finished.error().message.c_str());
  return index;
}

Result<void> Writes::finish(const History& history, TxnModel model) {
  txn_starts_.push_back(static_cast<Id>(size()));
  if (auto taken = take_initials(history.header(), model); !taken) return taken;
  index_by_key();
  return index_by_value(history);
}

void Writes::add(Id txn, const TxnSteps& steps) {
  txn_starts_.push_back(static_cast<Id>(size()));
  for (const TxnStep& step : steps.steps) {
    const Id key = key_ids_.id(step.key);
    if (key == keys()) {
      names_.push_back(step.key);
      last_writes_.push_back(kNoId);
    }
    if (step.kind == StepKind::kRead) continue;
    Id previous = std::exchange(last_writes_[key], static_cast<Id>(size()));
    if (previous < txn_starts_.back()) previous = kNoId;
    if (previous != kNoId) writes_[previous].is_final = false;
    writes_.push_back({steps.values[step.first], txn, key, previous});
  }
}

Result<void> Writes::take_initials(const HistoryHeader& header, TxnModel model) {
  initials_.resize(keys());
  for (Id key = 0; key < keys() && !header.initial.is_null(); ++key) {
    const Value name = plain_value(names_[key]);
    const Value initial =
        header.initial_of(name.is_string() ? name.as_symbol() : Symbol(name.to_json()));
    const bool is_list = model == TxnModel::kListAppend;
    if (is_list && (initial.is_null() || initial == Value::array({}))) continue;
    const std::optional<Scalar> scalar = plain_scalar(initial);
    if (is_list || !scalar)
      return input_error(fmt::format("initial: expected {} in the model {}, found {:.60}",
                                     is_list ? "an empty list" : "a number or a string",
                                     to_string(model), initial.to_json()));
    initials_[key] = *scalar;
  }
  return {};
}

Result<void> Writes::index_by_value(const History& history) {
  by_value_.assign(std::bit_ceil(2 * size() + 2), kNoId);
  for (Id id = 0; id < size(); ++id) {
    const Write &write = writes_[id], &soon = writes_[std::min<size_t>(id + 16, size() - 1)];
    __builtin_prefetch(&by_value_[first_slot(soon.key, soon.value)]);
    const Id earlier = std::exchange(by_value_[slot_of(write.key, write.value)], id);
    if (earlier == kNoId && write.value != initials_[write.key]) continue;
    return history.error_at(
        history[write.txn],
        fmt::format("expected each value once per key, found {:.60} for key {:.60} {}",
                    plain_value(write.value).to_json(), plain_value(names_[write.key]).to_json(),
                    earlier == kNoId ? "also as its initial value"
                                     : fmt::format("also in operation {}",
                                                   history[writes_[earlier].txn].invoke_index())));
  }
  return {};
}

void Writes::index_by_key() {
  key_starts_.assign(keys() + 2, 0);
  for (const Write& write : writes_) ++key_starts_[write.key + 2];
  std::partial_sum(key_starts_.begin(), key_starts_.end(), key_starts_.begin());
  by_key_.resize(size());
  for (Id write = 0; write < size(); ++write)
    by_key_[key_starts_[writes_[write].key + 1]++] = write;
}

size_t Writes::first_slot(Id key, Scalar value) const {
  constexpr uint64_t kMixer = 0x9e3779b97f4a7c15;
  const uint64_t mixed = static_cast<uint64_t>(value.bits) * kMixer + key;
  return ((mixed ^ mixed >> 32) * kMixer >> 32) & (by_value_.size() - 1);
}

size_t Writes::slot_of(Id key, Scalar value) const {
  for (size_t slot = first_slot(key, value);; slot = (slot + 1) & (by_value_.size() - 1)) {
    const Id id = by_value_[slot];
    if (id == kNoId || (writes_[id].key == key && writes_[id].value == value)) return slot;
  }
}

void observed_steps(const Operation& txn, TxnSteps& steps) {
  if (txn.type() != OpType::kOk || !txn.result_steps(steps)) txn.argument_steps(steps);
}

}  // namespace assay::txn
