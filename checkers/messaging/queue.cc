// queue: what comes out of a queue was put in, and the claims on delivery and order hold.
//
//   at-least-once  An enqueued message is delivered until it is acknowledged. It is lost if it was
//                  not, and the queue was empty after every delivery had had time to expire.
//   at-most-once   No message is delivered more often than it was enqueued.
//   fifo           Messages are first delivered in the order in which they were enqueued.
//
// A dequeue with an unknown outcome may have taken one message. Jepsen's histories have no
// acknowledgements: a dequeue consumes its message, and a drain all that are left. Apart from
// sorting by time, the time is linear. queue_test.cc has the brute-force oracle.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/check_model.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/unfinished.h"
#include "checkers/history/vocabulary.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/judging/registry.h"
#include "checkers/linearizable/value_numbers.h"
#include "checkers/messaging/message_findings.h"
#include "checkers/witness/words.h"

namespace assay::messaging {
namespace {

using namespace message_variant;

const Symbol kDrain("drain");

struct QueueRules {
  QueueClaims claims;
  bool has_acks = false;
  bool trusts_failures = true;  // Jepsen's checkers let a failed enqueue take effect
};

QueueRules rules_of(const History& history) {
  const auto claimed = queue_claims_in(history.header().raw);
  QueueRules rules{.claims = claimed.value_or(QueueClaims{.redelivery_time = {}}),
                   .has_acks = std::ranges::count(history.operation_names(), f::ack) > 0,
                   .trusts_failures = claimed.has_value()};
  if (!history.header().model.empty() || !claimed) {
    const bool once = invariant_model_of(history) == InvariantModel::kQueue;
    rules.claims.delivery = once ? Delivery::kAtMostOnce : Delivery::kAtLeastOnce;
  } else if (claimed->delivery == Delivery::kAtLeastOnce) {
    rules.has_acks = true;  // also if no client got to send one
  }
  return rules;
}

// Jepsen's clients say so with a failure.
bool found_empty(const Operation& dequeue) {
  if (dequeue.type() == OpType::kOk) return dequeue.result().is_null();
  const auto says = [&](std::string_view word) {
    return dequeue.result() == Value(word) || dequeue.error_class().text() == word ||
           dequeue.error_text() == word;
  };
  return dequeue.type() == OpType::kFail && (says("empty") || says("exhausted"));
}

struct QueueTotals {
  int64_t enqueued = 0, delivered = 0, duplicates = 0, undelivered = 0, failed_but_delivered = 0;
  int64_t undecided = 0;        // messages that may be lost, or may still be in the queue
  bool asked_in_vain = false;   // a queue was empty after its last successful enqueue
  bool drain_in_doubt = false;  // a dequeue of the drain has an unknown outcome
};

class QueueCheck {
 public:
  QueueCheck(const History& history, const QueueRules& rules, const linearizable::KeyGroup& key)
      : history_(history), rules_(rules), ids_(key.ids) {
    for (const uint32_t id : ids_) take(history[id]);
    std::ranges::stable_sort(deliveries_, {}, &Delivered::returned);
  }

  MessageFindings run(QueueTotals& totals) {
    MessageFindings found = check_deliveries(totals);
    if (auto lost = at_least_once() ? check_losses(totals) : std::nullopt)
      found.add(std::move(*lost));
    if (auto overtaken = rules_.claims.fifo ? check_order() : std::nullopt)
      found.add(std::move(*overtaken));
    for (const Message& message : messages_) {
      totals.enqueued += message.accepted;
      totals.asked_in_vain |= message.accepted > 0 && last_empty_ != kNoOperation;
      totals.undelivered += std::max(0, message.accepted - message.delivered);
    }
    return found;
  }

 private:
  struct Message {
    Value value;
    int accepted = 0, consumed = 0;
    int offered = 0, delivered = 0;          // up to the delivery that is being checked
    bool failed = false;                     // an enqueue did
    uint32_t enqueue = kNoOperation;         // the last successful one, or else the last
    uint32_t first_begun = kNoOperation;     // of its dequeues, by invocation
    uint32_t first_returned = kNoOperation;  // by completion
    uint32_t last_returned = kNoOperation;
  };
  struct Delivered {
    Position returned;
    uint32_t id, message;
  };

  bool at_least_once() const { return rules_.claims.delivery == Delivery::kAtLeastOnce; }
  uint32_t number_of(const Value& value) {
    const uint32_t number = numbers_.id(value);
    if (number == messages_.size()) messages_.push_back({value});
    return number;
  }
  Message& message_of(const Value& value) { return messages_[number_of(value)]; }

  void deliver(const Operation& op, const Value& value) {
    const auto id = static_cast<uint32_t>(op.id());
    deliveries_.push_back({op.return_position(), id, number_of(value)});
    Message& message = messages_[deliveries_.back().message];
    message.consumed += !rules_.has_acks || op.f() == kDrain;
    message.first_begun = std::min(message.first_begun, id);
  }

  void deliver_drained(const Operation& op) {
    if (const Value drained = op.result(); op.f() == kDrain && drained.is_array())
      for (const Value& value : drained.as_array()) deliver(op, value);
  }

  void take(const Operation& op) {
    const auto id = static_cast<uint32_t>(op.id());
    const bool ok = op.type() == OpType::kOk;
    if (final_begin_ == kNever && phase_of(op) == "final") final_begin_ = op.invoke_time();
    if (op.f() == f::enqueue) {
      Message& message = message_of(op.argument());
      if (ok || message.accepted == 0) message.enqueue = id;
      message.accepted += ok;
      if (ok) last_empty_ = kNoOperation;
    } else if (op.f() == f::ack) {
      message_of(op.argument()).consumed += op.type() != OpType::kFail;
    } else if (op.type() == OpType::kInfo) {
      unknown_dequeues_.push_back(id);
      has_unknown_drain_ |= op.f() == kDrain;
      if (op.result() != op.argument()) deliver_drained(op);
    } else if (op.f() == kDrain ? ok : found_empty(op)) {
      last_empty_ = id;
      deliver_drained(op);
    } else if (ok) {
      last_empty_ = kNoOperation;
      deliver(op, op.result());
    }
  }

  MessageFindings check_deliveries(QueueTotals& totals) {
    MessageFindings found;
    auto next = ids_.begin();
    for (const Delivered& delivery : deliveries_) {
      for (; next != ids_.end() && history_[*next].invoke_position() < delivery.returned; ++next) {
        const Operation op = history_[*next];
        if (op.f() != f::enqueue) continue;
        Message& message = message_of(op.argument());
        message.failed |= op.type() == OpType::kFail;
        message.offered += op.type() != OpType::kFail || !rules_.trusts_failures;
      }
      if (auto finding = check_delivery(delivery, totals)) found.add(std::move(*finding));
    }
    return found;
  }

  std::optional<Finding> check_delivery(const Delivered& delivery, QueueTotals& totals) {
    Message& message = messages_[delivery.message];
    const auto wrong = [&](std::string_view variant, const char* anomaly, std::string_view rest) {
      return message_finding(history_, variant, anomaly,
                             fmt::format("{} dequeued {}, {}", who(history_[delivery.id]),
                                         message_text(message.value), rest),
                             {delivery.id, message.enqueue, message.last_returned});
    };
    if (message.offered == 0)
      return message.failed
                 ? wrong(kAborted, "aborted message", "although its enqueue failed")
                 : wrong(kUnwritten, "unwritten message", "which no client had enqueued");
    const bool is_duplicate = ++message.delivered > message.offered;
    if (is_duplicate && !at_least_once())
      return wrong(kDuplicate, "duplicate message", "which had been delivered already");
    ++(is_duplicate ? totals.duplicates : totals.delivered);
    totals.failed_but_delivered += !is_duplicate && message.failed && message.accepted == 0;
    if (message.first_returned == kNoOperation) message.first_returned = delivery.id;
    message.last_returned = delivery.id;
    return std::nullopt;
  }

  // Whether the last empty dequeue would have found this message.
  bool was_drained(const Message& message, Nanos taken_until) const {
    if (last_empty_ == kNoOperation) return false;
    const Operation empty = history_[last_empty_];
    if (message.accepted > 0 &&
        empty.invoke_position() < history_[message.enqueue].return_position())
      return false;
    if (!rules_.has_acks) return !is_truncated(history_.header());
    if (message.last_returned != kNoOperation) {
      const Operation delivery = history_[message.last_returned];
      if (empty.invoke_position() < delivery.return_position()) return false;
      taken_until = std::max(taken_until, delivery.return_time());
    }
    return taken_until != kNever &&
           empty.invoke_time() - taken_until >= rules_.claims.redelivery_time;
  }

  std::optional<Finding> check_losses(QueueTotals& totals) const {
    Nanos taken_until = final_begin_;  // during faults, a store may be slow to redeliver
    for (const uint32_t id : unknown_dequeues_)
      taken_until = std::max(taken_until, history_[id].return_time());
    int64_t missing = 0, gone = 0;
    const Message* first = nullptr;
    for (const Message& message : messages_) {
      // A delivery proves that an enqueue with an unknown outcome took effect.
      const int entered = std::max(message.accepted, std::min(message.delivered, 1));
      const int count = std::max(0, entered - message.consumed);
      missing += count;
      if (count == 0 || !was_drained(message, taken_until)) continue;
      gone += count;
      if (first == nullptr) first = &message;
    }
    const int64_t excused = rules_.has_acks ? 0 : std::ssize(unknown_dequeues_);
    if (first == nullptr || gone <= excused || has_unknown_drain_) {
      totals.undecided += missing;
      totals.drain_in_doubt |= missing > 0 && taken_until > final_begin_;
      return std::nullopt;
    }
    std::string headline =
        fmt::format("{} enqueued {}, but it was {}, and {} then found the queue empty",
                    who(history_[first->enqueue]), message_text(first->value),
                    first->delivered < first->accepted ? "never delivered"
                                                       : "neither acknowledged nor delivered again",
                    who(history_[last_empty_]));
    if (excused > 0)
      headline += fmt::format(
          "; dequeues with unknown outcomes explain at most {} of {} such messages", excused, gone);
    const int64_t lost = gone - excused;
    return message_finding(history_, kLost,
                           lost == 1 ? "lost message" : grouped(lost) + " lost messages", headline,
                           {first->enqueue, first->last_returned, last_empty_});
  }

  // A message must have been taken before any that was enqueued after it was returned. Where no
  // successful dequeue did that, one with an unknown outcome is needed, and each serves only once.
  std::optional<Finding> check_order() const {
    std::vector<const Message*> delivered;
    for (const Message& message : messages_)
      if (message.delivered > 0) delivered.push_back(&message);
    std::ranges::sort(delivered, {}, &Message::enqueue);
    const auto returned = [&](const Message* message) {
      return history_[message->first_returned].return_position();
    };
    std::vector<const Message*> soonest = delivered;  // of those from each index on
    for (size_t i = soonest.size(); i-- > 1;)
      if (returned(soonest[i]) < returned(soonest[i - 1])) soonest[i - 1] = soonest[i];
    std::vector<std::pair<const Message*, const Message*>> overtaken;  // and by which
    for (const Message* message : delivered) {
      if (message->accepted == 0) continue;
      const auto later = std::ranges::lower_bound(
          delivered, history_[message->enqueue].return_position(), {},
          [&](const Message* other) { return history_[other->enqueue].invoke_position(); });
      if (later == delivered.end()) continue;
      const Message* by = soonest[later - delivered.begin()];
      if (returned(by) < history_[message->first_begun].invoke_position())
        overtaken.emplace_back(message, by);
    }
    std::ranges::stable_sort(overtaken, {},
                             [&](const auto& pair) { return returned(pair.second); });
    const size_t excuses = at_least_once() ? unknown_dequeues_.size() : 0;
    for (size_t i = 0; i < overtaken.size(); ++i) {
      const auto [message, by] = overtaken[i];
      if (i >= excuses || history_[unknown_dequeues_[i]].invoke_position() > returned(by))
        return reordered(*message, *by, i);
    }
    return std::nullopt;
  }

  Finding reordered(const Message& message, const Message& by, size_t excused) const {
    std::string headline = fmt::format("{} was enqueued before {}, but first delivered after it",
                                       message_text(message.value), message_text(by.value));
    if (excused > 0)
      headline += fmt::format("; dequeues with unknown outcomes explain only {} before it",
                              counted(excused, "such message", "such messages"));
    return message_finding(history_, kReordered, "reordered messages", headline,
                           {message.enqueue, by.enqueue, by.first_returned, message.first_begun});
  }

  const History& history_;
  const QueueRules& rules_;
  const std::vector<uint32_t>& ids_;
  linearizable::ValueNumbers numbers_;
  std::vector<Message> messages_;
  std::vector<Delivered> deliveries_;
  std::vector<uint32_t> unknown_dequeues_;
  bool has_unknown_drain_ = false;
  uint32_t last_empty_ = kNoOperation;  // the last to find it empty, if no message came after that
  Nanos final_begin_ = kNever;
};

std::string promise_of(const QueueRules& rules) {
  return fmt::format("{}{}", to_string(rules.claims.delivery),
                     rules.claims.fifo ? " and FIFO" : "");
}

void describe_queues(const QueueRules& rules, const QueueTotals& totals, Verdict& verdict) {
  verdict.counts.insert(verdict.counts.end(), {{"messages enqueued", totals.enqueued},
                                               {"messages delivered", totals.delivered},
                                               {"delivered again", totals.duplicates},
                                               {"never delivered", totals.undelivered}});
  verdict.facts.emplace_back(fact::kConvention, "delivery is " + promise_of(rules));
  if (totals.failed_but_delivered > 0 && !rules.trusts_failures)
    verdict.facts.emplace_back(
        fact::kNotTested, counted(totals.failed_but_delivered, "message was", "messages were") +
                              " delivered although the enqueue failed, which this model allows");
}

void conclude_queues(const QueueRules& rules, const QueueTotals& totals, Verdict& verdict) {
  if (totals.delivered == 0) {
    nothing_judged(
        "no dequeue returned a message", "messages that were delivered",
        totals.asked_in_vain
            ? fmt::format("check whether the store lost the {} that no dequeue returned",
                          counted(totals.enqueued, "acknowledged message", "acknowledged messages"))
            : "dequeue after the enqueues",
        verdict);
  } else if (totals.undecided > 0) {
    verdict.safety = Safety::kUnknown;
    verdict.reason = counted(totals.undecided, "message", "messages") +
                     " may be lost, may still be queued, or may have gone to a dequeue with an "
                     "unknown outcome";
    verdict.facts.emplace_back(
        fact::kRemedy,
        totals.drain_in_doubt
            ? "give the drain's dequeues time to answer, with a longer `--op-timeout`"
            : "drain the queue for longer than its redelivery time");
  } else {
    verdict.reason =
        fmt::format("delivery of {} was {}", counted(totals.delivered, "message", "messages"),
                    promise_of(rules));
  }
}

class QueueChecker : public Checker {
 public:
  std::string_view name() const override { return "queue"; }
  std::string_view summary() const override {
    return "a queue delivers only enqueued messages, as often and in the order that it claims";
  }
  bool applies(const History& history) const override {
    const auto model = invariant_model_of(history);
    const Value& header = history.header().raw;
    const bool is_meant = std::ranges::count(history.header().checkers, name()) > 0 ||
                          queue_claims_in(header) || !validate_queue_claims(header);
    return model == InvariantModel::kQueue || model == InvariantModel::kTotalQueue ||
           (!model && is_meant && std::ranges::any_of(history.operation_names(), is_queue_call));
  }

  Result<void> accepts(const History& history) const override {
    if (const auto valid = validate_queue_claims(history.header().raw); !valid)
      return input_error(fmt::format("{}{}header: {}", history.source(),
                                     history.source().empty() ? "" : ": ", valid.error().message));
    const bool fifo = rules_of(history).claims.fifo;
    std::unordered_map<Symbol, linearizable::ValueNumbers> enqueued;
    for (size_t id = 0; id < history.size(); ++id) {
      const Operation op = history[id];
      if (!is_queue_call(op.f()) && op.f() != kDrain)
        return history.error_at(op,
                                fmt::format("expected enqueue, dequeue, ack or drain, found {:.60}",
                                            Value(op.f()).to_json()));
      if ((op.f() == f::enqueue || op.f() == f::ack) && op.argument().is_null())
        return history.error_at(op, "expected a message, found null");
      if (!fifo || op.f() != f::enqueue) continue;
      linearizable::ValueNumbers& numbers = enqueued[op.key()];
      if (const uint32_t known = numbers.size(); numbers.id(op.argument()) < known)
        return history.error_at(op, fmt::format("expected each message of a FIFO queue only once, "
                                                "found a second {:.60}",
                                                op.argument().to_json()));
    }
    return keys_fit(history, nullptr);
  }

  Verdict check(const History& history, const Budget& budget) const override {
    Verdict verdict{.name = "queue"};
    budget.on_phase(CheckPhase::kDeciding);
    const QueueRules rules = rules_of(history);
    const std::vector<linearizable::KeyGroup> queues = linearizable::group_by_key(history);
    Findings findings(history, verdict, "queue");
    QueueTotals totals;
    for (const linearizable::KeyGroup& queue : queues) {
      if (is_out_of_time(budget, verdict)) break;
      QueueCheck(history, rules, queue).run(totals).report(history, queue.key, findings, verdict);
    }
    budget.on_phase(findings.size() > 0 ? CheckPhase::kRefuted : CheckPhase::kDecided);
    findings.conclude();
    verdict.counts = {{"queues", std::ssize(queues)}};
    describe_queues(rules, totals, verdict);
    conclude_beside_violations(verdict,
                               [&](Verdict& rest) { conclude_queues(rules, totals, rest); });
    return verdict;
  }
};

}  // namespace
}  // namespace assay::messaging

namespace assay {

const Checker& queue_checker() {
  static const messaging::QueueChecker checker;
  return checker;
}

}  // namespace assay
