#include "checkers/messaging/log_events.h"

#include <algorithm>
#include <map>
#include <unordered_map>
#include <unordered_set>

#include "checkers/base/formatting.h"
#include "checkers/formats/independent_keys.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/vocabulary.h"

namespace assay::messaging {
namespace {

const Symbol kSend("send"), kPoll("poll"), kAssign("assign"), kSubscribe("subscribe");
const Symbol kCrash("crash"), kDebug("debug-topic-partitions");

bool has_name(const History& history, Symbol what) {
  return std::ranges::count(history.operation_names(), what) > 0;
}

// [:send key record] or [:poll], with or without its result.
bool is_kafka_step(const Value& step) {
  if (!step.is_array() || step.as_array().empty()) return false;
  const Value::Array& parts = step.as_array();
  return parts[0] == Value(kSend) ? parts.size() == 3
                                  : parts[0] == Value(kPoll) && parts.size() <= 2;
}

bool is_kafka_steps(const Value& value) {
  return value.is_array() && !value.as_array().empty() &&
         std::ranges::all_of(value.as_array(), is_kafka_step);
}

enum class Events : uint8_t { kKept, kDropped };

class LogReader {
 public:
  LogReader(const History& history, Events events)
      : history_(history), events_(events), has_positions_(!has_name(history, kSubscribe)) {
    all_.form = log_form_of(history).value_or(LogForm::kAssay);
  }

  Result<Logs> read() {
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation op = history_[id];
      auto taken = all_.form == LogForm::kAssay ? take_own(op) : take_kafka(op);
      if (!taken) return taken.error();
    }
    return std::move(all_);
  }

 private:
  // Where a consumer of the kafka form goes on in one log.
  struct Cursor {
    int64_t next = kNoOffset;
    uint32_t poll = kNoOperation;
  };

  Error malformed(const Operation& op, std::string_view expected) const {
    return history_.error_at(
        op, fmt::format("expected {}, found {:.60}", expected, op.argument().to_json()));
  }
  Error malformed_answer(const Operation& op, std::string_view expected) const {
    return history_.error_at_answer(
        op, fmt::format("expected {}, found {:.60}", expected, op.result().to_json()));
  }

  Error repeated(const Operation& op, const Value& record) const {
    return history_.error_at(op, fmt::format("expected each record to be appended to a log only "
                                             "once, found a second {:.60}",
                                             record.to_json()));
  }

  LogEvents& log_named(Symbol key) {
    const auto [found, is_new] = index_.try_emplace(key, all_.logs.size());
    if (is_new) all_.logs.emplace_back().key = key;
    return all_.logs[found->second];
  }

  static uint32_t number_of(LogEvents& log, const Value& value) {
    const uint32_t number = log.numbers.id(value);
    if (number == log.records.size()) log.records.push_back({value});
    return number;
  }

  Result<void> add_append(const Operation& op, Symbol key, const Value& value, int64_t offset) {
    LogEvents& log = log_named(key);
    if (events_ == Events::kDropped) {
      const uint32_t appended = log.numbers.size();  // without polls, only appends get numbers
      return log.numbers.id(value) < appended ? repeated(op, value) : Result<void>();
    }
    const uint32_t number = number_of(log, value);
    LogRecord& record = log.records[number];
    if (record.append != kNoOperation) return repeated(op, value);
    record.append = static_cast<uint32_t>(op.id());
    record.is_acknowledged = op.type() == OpType::kOk;
    record.acknowledged_at = offset;
    if (record.is_acknowledged) first_appended_ = std::min(first_appended_, op.return_position());
    return {};
  }

  // Its results are in results_.
  void add_poll(const Operation& op, Symbol key, Cursor from, bool is_final = false) {
    if (events_ == Events::kDropped) return;
    LogEvents& log = log_named(key);
    log.polls.push_back({.from = from.next,
                         .first = std::ssize(log.polled),
                         .count = static_cast<uint32_t>(results_.size()),
                         .id = static_cast<uint32_t>(op.id()),
                         .previous = from.poll,
                         .is_final = is_final});
    for (const PolledRecord& record : results_)
      log.polled.push_back({record.offset, number_of(log, record.value)});
  }

  void note_poll(const Operation& op) {
    all_.polled_after_append |= op.type() == OpType::kOk && op.invoke_position() > first_appended_;
  }

  static bool is_offset(const Value& value) { return value.is_int() && value.as_int() >= 0; }

  Result<void> take_own(const Operation& op) {
    const bool ok = op.type() == OpType::kOk;
    if (op.f() == f::log_append) {
      const Value offset = op.result();
      if (ok && !is_offset(offset)) return malformed_answer(op, "the record's offset");
      return add_append(op, op.key(), op.argument(), ok ? offset.as_int() : kNoOffset);
    }
    if (op.f() != f::log_poll)
      return history_.error_at(op, fmt::format("expected log-append or log-poll, found {:.60}",
                                               Value(op.f()).to_json()));
    if (!is_offset(op.argument())) return malformed(op, "the offset to poll from");
    const bool is_final = phase_of(op) == "final";
    all_.has_final_polls |= is_final;
    note_poll(op);
    if (!ok) return {};
    if (!op.result_records(results_)) return malformed_answer(op, "[[offset, record], ...]");
    add_poll(op, op.key(), {op.argument().as_int()}, is_final);
    return {};
  }

  Result<void> take_kafka(const Operation& op) {
    if (op.f() == kCrash) cursors_.erase(op.process().id);  // its consumer is closed
    if (op.f() == kCrash || op.f() == kDebug || op.f() == kSubscribe) return {};
    if (op.f() == kAssign) return take_assignment(op);
    const Value steps = op.argument();
    if (!is_kafka_steps(steps)) return malformed(op, "[[:send key record]] or [[:poll]]");
    const Value answer = op.result();
    const bool ok = op.type() == OpType::kOk;
    const auto name = [](const Value& step) { return step.as_array()[0]; };
    if (ok && !(is_kafka_steps(answer) &&
                std::ranges::equal(answer.as_array(), steps.as_array(), {}, name, name)))
      return malformed_answer(op, "the steps of the invocation");
    const size_t count = steps.as_array().size();
    all_.transactions += count > 1;
    if (count > 1 && !ok) cursors_.erase(op.process().id);  // an abort may rewind its consumer
    for (size_t i = 0; i < count; ++i) {
      auto taken = take_kafka_step(op, steps.as_array()[i].as_array(),
                                   ok ? answer.as_array()[i].as_array().back() : Value());
      if (!taken) return taken;
    }
    return {};
  }

  Result<void> take_kafka_step(const Operation& op, const Value::Array& asked,
                               const Value& result) {
    const bool ok = op.type() == OpType::kOk;
    if (asked[0] == Value(kPoll)) return take_kafka_poll(op, result);
    // A producer that does not wait for the broker learns no offset.
    const bool is_pair =
        result.is_array() && result.as_array().size() == 2 && result.as_array()[1] == asked[2];
    const Value offset = is_pair ? result.as_array()[0] : Value();
    if (ok && !(is_pair && (offset.is_null() || is_offset(offset))))
      return malformed_answer(op, "[[:send key [offset record]]]");
    return add_append(op, key_named(asked[1]), asked[2],
                      offset.is_null() ? kNoOffset : offset.as_int());
  }

  Result<void> take_kafka_poll(const Operation& op, const Value& by_key) {
    note_poll(op);
    std::map<Symbol, Cursor>& cursors = cursors_[op.process().id];
    if (op.type() != OpType::kOk) cursors.clear();              // it may have moved
    if (by_key.is_null() || by_key == Value(kPoll)) return {};  // Maelstrom's empty poll is [:poll]
    const auto is_records = [](const auto& member) {
      return member.second.is_null() || is_list_of_records(member.second);
    };
    if (!by_key.is_object() || !std::ranges::all_of(by_key.as_object(), is_records))
      return malformed_answer(op, "[[:poll {key [[offset record] ...]}]]");
    for (const auto& [key, records] : by_key.as_object()) {
      if (!flatten_records(records, results_) || results_.empty()) continue;
      Cursor& cursor = cursors[key];
      add_poll(op, key, has_positions_ ? cursor : Cursor{});
      const int64_t last = results_.back().offset;
      cursor = {last == INT64_MAX ? last : last + 1, static_cast<uint32_t>(op.id())};
    }
    return {};
  }

  // A consumer keeps its place only in the logs that it keeps.
  Result<void> take_assignment(const Operation& op) {
    const Value keys = op.argument();
    if (!keys.is_array() && !keys.is_null()) return malformed(op, "an array of keys");
    const bool rewinds = op.invoke_extra().bool_or("seek-to-beginning?", false);
    std::unordered_set<Symbol> assigned;
    std::map<Symbol, Cursor>& cursors = cursors_[op.process().id];
    const auto id = static_cast<uint32_t>(op.id());
    if (op.type() == OpType::kOk && keys.is_array())
      for (const Value& key : keys.as_array()) assigned.insert(key_named(key));
    std::erase_if(cursors, [&](const auto& cursor) { return !assigned.contains(cursor.first); });
    if (!rewinds) return {};
    for (const Symbol key : assigned) {
      cursors[key] = {0, id};
      if (index_.contains(key)) log_named(key).rewind = std::min(log_named(key).rewind, id);
    }
    return {};
  }

  const History& history_;
  const Events events_;
  const bool has_positions_;  // with subscriptions, the store moves consumers at any time
  Logs all_;
  Position first_appended_ = kOpen;
  std::vector<PolledRecord> results_;  // of the current poll; a member, to reuse its memory
  std::unordered_map<Symbol, size_t> index_;
  std::unordered_map<int64_t, std::map<Symbol, Cursor>> cursors_;  // by process
};

}  // namespace

std::optional<LogForm> log_form_of(const History& history) {
  if (std::ranges::any_of(history.operation_names(), is_log_call)) return LogForm::kAssay;
  for (size_t id = 0; id < history.size(); ++id) {
    const Symbol what = history[id].f();
    if (what == kAssign || what == kSubscribe || what == kCrash || what == kDebug) continue;
    if (is_kafka_steps(history[id].argument())) return LogForm::kKafka;
    break;
  }
  return std::nullopt;
}

Result<Logs> read_logs(const History& history) { return LogReader(history, Events::kKept).read(); }

Result<void> validate_logs(const History& history) {
  const auto logs = LogReader(history, Events::kDropped).read();
  return logs ? Result<void>() : logs.error();
}

}  // namespace assay::messaging
