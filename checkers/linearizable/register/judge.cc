#include "checkers/linearizable/register/judge.h"

#include <algorithm>
#include <optional>
#include <tuple>

#include "checkers/linearizable/explain/mending.h"
#include "checkers/linearizable/first_fit.h"
#include "checkers/linearizable/register/order.h"
#include "checkers/linearizable/register/unique.h"

namespace assay::linearizable {
namespace {

// The operations of a key one after another, without a copy of them all.
class Reader {
 public:
  Reader(const History& history, const KeyGroup& group)
      : history_(history), group_(group), reads_(judges_reads(history)) {}

  // Until fn is false.
  template <typename Fn>
  bool for_each(const Fn& fn) const {
    for (uint32_t id : group_.ids) {
      if ((reads_ || history_[id].f() != f::read) && !fn(key_op(history_[id]))) return false;
    }
    return true;
  }

 private:
  const History& history_;
  const KeyGroup& group_;
  const bool reads_;
};

struct Listed {
  const KeyHistory& key;
  template <typename Fn>
  bool for_each(const Fn& fn) const {
    return std::all_of(key.ops.begin(), key.ops.end(), fn);
  }
};

// Adds up without branches: what comes next in a history is hard to foretell.
void count(const KeyOp& op, const Conventions& conventions, KeyResult& result) {
  const bool ok = op.type == OpType::kOk;
  const bool unknown = (op.f != Call::kRead) & (op.type == OpType::kInfo);
  const bool compared = (op.f == Call::kCas) & op.mismatch & conventions.failed_cas_observes;
  result.events += 2 * size_t{ok || compared} + unknown;
  result.unknown += unknown;
  if (result.observed) return;
  result.observed =
      compared || (ok && op.f == Call::kCas) ||
      (ok && op.f == Call::kRead && (conventions.null_read_is_value || op.value != Scalar{}));
}

std::vector<uint32_t> order_of(const Unique& unique, const auto& ops) {
  struct Placed {
    uint32_t rank;
    bool later;
    uint32_t op;
  };
  std::vector<Placed> placed;
  uint32_t index = 0;
  ops.for_each([&](const KeyOp& op) {
    uint32_t rank = 0;
    bool first = false;
    if (unique.place(op, rank, first)) placed.push_back({rank, !first, index});
    ++index;
    return true;
  });
  std::sort(placed.begin(), placed.end(), [](const Placed& a, const Placed& b) {
    return std::tie(a.rank, a.later, a.op) < std::tie(b.rank, b.later, b.op);
  });
  std::vector<uint32_t> order;
  for (const Placed& p : placed) order.push_back(p.op);
  return order;
}

// Operations of unknown outcome are taken not to have happened.
bool fits_at_first_try(const KeyHistory& key, const SearchOptions& options,
                       std::vector<uint32_t>& order) {
  const Conventions& conventions = key.conventions;
  order.reserve(key.ops.size());
  for (uint32_t i = 0; i < key.ops.size(); ++i) {
    const KeyOp& op = key.ops[i];
    const bool compared = op.mismatch && conventions.failed_cas_observes;
    if (compared && op.guarded) return false;  // whether it observes depends on the other writes
    const bool silent = !conventions.null_read_is_value && op.f == Call::kRead && op.value == Scalar{};
    if (compared || (op.type == OpType::kOk && !silent)) order.push_back(i);
  }
  const auto step = [&](Scalar& state, uint32_t i) {
    const KeyOp& op = key.ops[i];
    if (op.type == OpType::kFail) return state != op.value;
    return std::exchange(state, op.produced()) == op.value || op.f == Call::kWrite;
  };
  return first_fit(key.ops, order, conventions.initial, options.exhausted, step);
}

KeyResult judge_by_search(const KeyHistory& key, const JudgeOptions& options) {
  KeyResult result;
  for (const KeyOp& op : key.ops) count(op, key.conventions, result);
  if (std::vector<uint32_t> order; options.unique && fits_at_first_try(key, options.search, order)) {
    result.found.outcome = Outcome::kValid;
    result.found.event = static_cast<uint32_t>(result.events);
    if (options.want_order) result.order = std::move(order);
    return result;
  }
  const Problem problem = prepare(key);
  SearchOptions search_options = options.search;
  search_options.want_order |= options.want_order;
  result.found = search(problem, search_options);
  result.events = problem.events.size();
  if (options.want_order && result.found.outcome == Outcome::kValid)
    result.order = linear_order(problem, result.found.placements);
  result.found.placements = {};
  return result;
}

// False: not decided.
template <typename Ops>
bool judge_unique(const Ops& ops, const Conventions& conventions, size_t operations,
                  const JudgeOptions& options, KeyResult& result) {
  using Answer = UniqueResult::Answer;
  Unique unique(conventions, operations);
  uint32_t seen = 0;
  const bool read = ops.for_each([&](const KeyOp& op) {
    if ((++seen & 0xffff) == 0 && options.search.exhausted && options.search.exhausted())
      return false;
    count(op, conventions, result);
    return unique.add(op);
  });
  UniqueResult found;
  if (read) found = unique.judge(options.want_order);
  result.suspects = std::move(found.suspects);
  result.conflict = std::move(found.conflict);
  result.found.event = static_cast<uint32_t>(result.events);
  result.found.stage = found.left > 0 ? Stage::kUniqueOrder : Stage::kUnique;
  switch (found.answer) {
    case Answer::kNotUnique:
      return false;
    case Answer::kValid:
      result.found.outcome = Outcome::kValid;
      if (options.want_order) result.order = order_of(unique, ops);
      return true;
    case Answer::kInvalid:
      result.found.outcome = Outcome::kInvalid;
      return true;
    case Answer::kOpen:
      break;
  }
  if (unique.last() > kOpen / 4) return false;
  result.found = mend(unique, options.search);
  if (result.found.outcome != Outcome::kValid) return false;
  result.found.event = static_cast<uint32_t>(result.events);
  if (options.want_order) result.order = order_of(unique, ops);
  return true;
}

}  // namespace

KeyResult judge_key(const History& history, const KeyGroup& group, const JudgeOptions& options) {
  KeyResult result;
  if (options.unique && judge_unique(Reader(history, group), conventions_of(history, group),
                                     group.ids.size(), options, result)) {
    return result;
  }
  return judge_by_search(key_history(history, group), options);
}

KeyResult judge_key(const KeyHistory& key, const JudgeOptions& options) {
  KeyResult result;
  if (options.unique &&
      judge_unique(Listed{key}, key.conventions, key.ops.size(), options, result)) {
    return result;
  }
  return judge_by_search(key, options);
}

}  // namespace assay::linearizable
