#include "checkers/invariants/invariant_model.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/check_model.h"
#include "checkers/history/unfinished.h"
#include "checkers/messaging/log_events.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

constexpr InvariantModelInfo kInvariantModels[] = {
    {InvariantModel::kCounter, "counter",
     "each read lies between the acknowledged and the attempted sum", "add", "an integer",
     "an integer"},
    {InvariantModel::kEventualCounter, "pn-counter",
     "each final read is the sum of the acknowledged adds and of some unknown ones", "add",
     "an integer", "an integer"},
    {InvariantModel::kEventualCounter, "g-counter", "another name for pn-counter", "add",
     "an integer", "an integer"},
    {InvariantModel::kSetFinal, "set-final",
     "the last read has all acknowledged elements and no others", "add", "an element",
     "an array of elements"},
    {InvariantModel::kSetFull, "set-full", "no element is lost after it was acknowledged or read",
     "add", "an element", "an array of elements"},
    {InvariantModel::kGSet, "g-set", "no element is lost, but a read may repeat one", "add",
     "an element", "an array of elements"},
    {InvariantModel::kBroadcast, "broadcast", "no message is lost, but a read may repeat one",
     "broadcast", "a message", "an array of messages"},
    {InvariantModel::kUniqueIds, "unique-ids", "no ID is generated twice", "", "", "an ID",
     "generate"},
    {InvariantModel::kEcho, "echo", "each reply repeats its request", "", "",
     "the argument, or an object with it as echo", "echo"},
    {InvariantModel::kLongFork, "long-fork", "reads of the same keys agree on the order of writes",
     "", "", "its steps: only reads, or one write to a new key", "txn"},
    {InvariantModel::kBank, "bank",
     "each read has the same total, and no negative balance unless overdrafts are allowed",
     "transfer", "an object with from, to and amount", "an object of integer balances"},
    {InvariantModel::kLog, "log", "all readers see one sequence with every acknowledged record",
     "log-append", "a record; returns its offset", "[[offset, record], ...]", "log-poll"},
    {InvariantModel::kQueue, "queue", "each enqueued message is delivered at most once", "enqueue",
     "a message", "a message", "dequeue"},
    {InvariantModel::kTotalQueue, "total-queue", "each enqueued message is delivered at least once",
     "enqueue", "a message", "a message", "dequeue"},
    {InvariantModel::kTtl, "ttl", "a key lasts for its time to live, and not much longer",
     "put-ttl", "[a new value, milliseconds to live]", "a value"}};

const InvariantModelInfo& info_of(InvariantModel model) {
  return *std::ranges::find(kInvariantModels, model, &InvariantModelInfo::model);
}

bool has_only_read_and(const History& history, std::string_view change) {
  return std::ranges::all_of(history.operation_names(),
                             [&](Symbol f) { return f == f::read || f.text() == change; });
}

bool has_operation(const History& history, std::string_view name) {
  return std::ranges::count(history.operation_names(), name, &Symbol::text) > 0;
}

// Such a history is of a collection that nobody added to, not of a register with an odd value.
bool reads_only_empty(const History& history, const Value& first) {
  if (!history.header().initial.is_null()) return false;
  if (first != Value::array({}) && first != Value::object({})) return false;
  for (size_t id = 0; id < history.size(); ++id) {
    const Value result = history[id].result();
    if (history[id].type() == OpType::kOk && !result.is_null() && result != first) return false;
  }
  return true;
}

bool has_final_read(const History& history) {
  for (size_t id = history.size(); id-- > 0;)
    if (is_marked_final(history[id])) return true;
  return false;
}

std::optional<InvariantModel> inferred_model(const History& history) {
  if (messaging::log_form_of(history)) return InvariantModel::kLog;
  if (has_operation(history, "enqueue")) return InvariantModel::kTotalQueue;
  const bool from_jepsen = history.header().origin == HistoryOrigin::kJepsen;
  if (has_operation(history, "broadcast") && has_only_read_and(history, "broadcast"))
    return InvariantModel::kBroadcast;
  if (history.operation_names().size() == 1) {
    if (has_operation(history, "generate")) return InvariantModel::kUniqueIds;
    if (has_operation(history, "echo")) return InvariantModel::kEcho;
  }
  const bool has_add = has_operation(history, "add");
  if (!has_only_read_and(history, has_add ? "add" : "transfer")) return std::nullopt;
  if (has_operation(history, "transfer")) return InvariantModel::kBank;
  size_t reads = 0;
  Value result;  // the first that is not null
  for (size_t id = 0; id < history.size(); ++id) {
    if (history[id].f() != f::read || history[id].type() != OpType::kOk) continue;
    ++reads;
    if (result.is_null()) result = history[id].result();
  }
  if (!has_add && !result.is_null() && reads_only_empty(history, result))
    return result.is_array() ? InvariantModel::kSetFull : InvariantModel::kBank;
  if (!has_add)
    return from_jepsen && result.is_object() ? std::optional(InvariantModel::kBank) : std::nullopt;
  // A test that was stopped may not have got to the reads that would tell.
  const bool was_stopped =
      is_truncated(history.header()) && history.header().raw[kUnfinished].is_string();
  if (result.is_int())
    return was_stopped || has_final_read(history) ? InvariantModel::kEventualCounter
                                                  : InvariantModel::kCounter;
  if (!from_jepsen) return std::nullopt;
  return reads > 1 ? InvariantModel::kSetFull : InvariantModel::kSetFinal;
}

}  // namespace

std::span<const InvariantModelInfo> invariant_models() { return kInvariantModels; }

std::optional<InvariantModel> invariant_model_of(const History& history) {
  const HistoryHeader& header = history.header();
  if (header.model == "set-full" && has_operation(history, "broadcast"))
    return InvariantModel::kBroadcast;
  for (const InvariantModelInfo& info : kInvariantModels)
    if (header.model == info.name) return info.model;
  if (header.model == "set" && header.origin == HistoryOrigin::kJepsen &&
      has_only_read_and(history, "add"))
    return InvariantModel::kSetFinal;
  if (!header.model.empty() || !header.checkers.empty()) return std::nullopt;
  return inferred_model(history);
}

Result<void> fits_invariant_model(const History& history, InvariantModel model,
                                  bool (*is_argument)(const Value&),
                                  bool (*is_result)(const Value&)) {
  const InvariantModelInfo& info = info_of(model);
  const auto needs = [&](std::string_view what, std::string_view shape, const Value& found) {
    return fmt::format("expected {} as the {} in the model {}, found {:.60}", shape, what,
                       info.name, found.to_json());
  };
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    if (op.f().text() == info.observer) {
      if (op.type() == OpType::kOk && !op.result().is_null() && !is_result(op.result()))
        return history.error_at_answer(
            op, needs(fmt::format("result of {}", info.observer), info.result, op.result()));
    } else if (info.change.empty()) {
      return history.error_at(op, needs("operation", info.observer, op.f()));
    } else if (op.f().text() != info.change) {
      return history.error_at(op,
                              needs("operation", fmt::format("{} or read", info.change), op.f()));
    } else if (!is_argument(op.argument())) {
      return history.error_at(op, needs("argument", info.argument, op.argument()));
    }
  }
  const Value& initial = history.header().initial;
  const auto is_initial = [&](const Value& value) { return value.is_null() || is_result(value); };
  const bool by_key = initial.is_object() && std::ranges::all_of(initial.as_object(), is_initial,
                                                                 &std::pair<Symbol, Value>::second);
  if (!by_key && !is_initial(initial))
    return input_error(needs("initial value", info.result, initial));
  return keys_fit(history, nullptr);
}

Verdict check_invariant(std::string name, const History& history, InvariantModel model,
                        const Budget& budget, std::string_view holds, const KeyCheck& check) {
  Verdict verdict{.name = std::move(name)};
  Findings findings(history, verdict, verdict.name);
  budget.on_phase(CheckPhase::kDeciding);
  const std::vector<linearizable::KeyGroup> keys = linearizable::group_by_key(history);
  size_t reads = 0, unread_keys = 0;
  for (const linearizable::KeyGroup& key : keys) {
    if (budget.exhausted()) {
      verdict.add({.name = "remaining keys",
                   .safety = Safety::kUnknown,
                   .reason = "not decided within the time budget"});
      break;
    }
    std::optional<Finding> violation;
    const size_t checked = check(key, violation);
    reads += checked;
    unread_keys += checked == 0;
    if (violation) findings.add(key.key, std::move(*violation));
  }
  budget.on_phase(findings.size() > 0 ? CheckPhase::kRefuted : CheckPhase::kDecided);
  findings.conclude();
  verdict.counts = {{"keys", static_cast<int64_t>(keys.size())},
                    {"reads checked", static_cast<int64_t>(reads)}};
  const InvariantModelInfo& info = info_of(model);
  verdict.facts.emplace_back(
      fact::kConvention,
      fmt::format("the model is {}{}: {}", info.name,
                  history.header().model.empty() ? " (inferred)" : "", info.summary));
  if (reads == 0 && info.change.empty())
    nothing_judged(fmt::format("too few {} operations succeeded to compare results", info.observer),
                   "successful operations", "see the errors of the other operations", verdict);
  if (reads == 0)
    nothing_judged("no successful read shows the effect of the changes", "successful reads",
                   "read after the last change", verdict);
  if (reads > 0 && unread_keys > 0)
    verdict.facts.emplace_back(fact::kNotTested,
                               counted(unread_keys, "key", "keys") + " without a read to check");
  if (verdict.reason.empty())
    verdict.reason = fmt::format("{} ({})", holds,
                                 info.change.empty() ? counted(reads, "result", "results")
                                                     : counted(reads, "read", "reads"));
  return verdict;
}

bool is_marked_final(const Operation& operation) {
  return operation.f() == f::read && (operation.invoke_extra().bool_or("final?", false) ||
                                      operation.return_extra().bool_or("final?", false));
}

bool is_observation(const History& history, const Operation& operation) {
  return operation.f() == f::read && operation.type() == OpType::kOk &&
         (history.header().null_read_is_value || !operation.result().is_null());
}

}  // namespace assay
