// counter: a read must include every add that was acknowledged before it began, and may include any
// that was attempted before it ended. These are the bounds of Jepsen's counter checker, extended to
// negative adds.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/invariants/stock_claims.h"
#include "checkers/judging/registry.h"

namespace assay::counter {
namespace {

using Sum = __int128;

// The sum of the amounts that were recorded before a position.
class RunningSum {
 public:
  void add(Position position, int64_t amount) { entries_.emplace_back(position, amount); }
  void finish() {
    std::sort(entries_.begin(), entries_.end());
    for (size_t i = 1; i < entries_.size(); ++i) entries_[i].second += entries_[i - 1].second;
  }
  Sum before(Position position) const {
    const auto next = std::ranges::lower_bound(entries_, position, {}, &Entry::first);
    return next == entries_.begin() ? 0 : std::prev(next)->second;
  }

 private:
  using Entry = std::pair<Position, Sum>;
  std::vector<Entry> entries_;
};

struct Adds {  // of one sign
  RunningSum acknowledged, attempted;
};

int64_t count_in(const Value& value) { return value.is_int() ? value.as_int() : 0; }

// The read and the last add that was acknowledged before it.
std::vector<uint32_t> witness_of(const History& history, const linearizable::KeyGroup& key,
                                 const Operation& read) {
  std::vector<uint32_t> ids;
  for (const uint32_t id : key.ids) {
    const Operation op = history[id];
    if (op.f() == f::add && op.type() == OpType::kOk &&
        op.return_position() < read.invoke_position())
      ids = {id};
  }
  ids.push_back(static_cast<uint32_t>(read.id()));
  return ids;
}

size_t check_key(const History& history, const linearizable::KeyGroup& key,
                 std::optional<Finding>& violation) {
  Adds increments, decrements;
  bool any_failed = false;
  for (const uint32_t id : key.ids) {
    const Operation op = history[id];
    if (op.f() != f::add) continue;
    any_failed = any_failed || op.type() == OpType::kFail;
    const int64_t amount = count_in(op.argument());
    Adds& adds = amount < 0 ? decrements : increments;
    if (op.type() != OpType::kFail) adds.attempted.add(op.invoke_position(), amount);
    if (op.type() == OpType::kOk) adds.acknowledged.add(op.return_position(), amount);
  }
  for (Adds* adds : {&increments, &decrements}) {
    adds->acknowledged.finish();
    adds->attempted.finish();
  }
  const Sum initial = count_in(history.header().initial_of(key.key));
  size_t reads = 0;
  for (const uint32_t id : key.ids) {
    const Operation read = history[id];
    if (!is_observation(history, read)) continue;
    ++reads;
    const Position start = read.invoke_position(), end = read.return_position();
    const Sum low =
        initial + increments.acknowledged.before(start) + decrements.attempted.before(end);
    const Sum high =
        initial + increments.attempted.before(end) + decrements.acknowledged.before(start);
    const int64_t value = count_in(read.result());
    if (violation || (low <= value && value <= high)) continue;
    violation = Finding{
        .anomaly = value < low ? "counter below its lower bound" : "counter above its upper bound",
        .headline =
            fmt::format("{} read {}, but the adds allow only {}", who(read), value,
                        low == high ? fmt::format("{}", low) : fmt::format("{} to {}", low, high)),
        .operations = witness_of(history, key, read),
        .assumes_failures = any_failed};
  }
  if (!violation) violation = read_against_claims(history, key);
  return reads;
}

bool is_eventual(const History& history) {
  return invariant_model_of(history) == InvariantModel::kEventualCounter;
}

class Counter : public Checker {
 public:
  std::string_view name() const override { return "counter"; }
  std::string_view summary() const override {
    return "each read of a counter lies between the acknowledged and the attempted sum";
  }
  bool applies(const History& history) const override {
    return invariant_model_of(history) == InvariantModel::kCounter || is_eventual(history);
  }
  Result<void> accepts(const History& history) const override {
    const auto is_int = [](const Value& value) { return value.is_int(); };
    return fits_invariant_model(
        history, is_eventual(history) ? InvariantModel::kEventualCounter : InvariantModel::kCounter,
        is_int, is_int);
  }
  Verdict check(const History& history, const Budget& budget) const override {
    if (is_eventual(history)) return check_eventual_counter(history, budget);
    return check_invariant(
        "counter", history, InvariantModel::kCounter, budget,
        "the counter stayed within its bounds",
        [&](const auto& key, auto& violation) { return check_key(history, key, violation); });
  }
};

}  // namespace
}  // namespace assay::counter

namespace assay {

const Checker& counter_checker() {
  static const counter::Counter checker;
  return checker;
}

}  // namespace assay
