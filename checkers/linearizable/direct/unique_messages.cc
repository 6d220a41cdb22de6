// If no message is enqueued twice, each is known to leave the queue no earlier than some event. One
// pass over the events then finds an order if there is any: it enqueues as late as it may, first
// what leaves first, and dequeues as early as it may.
#include <algorithm>
#include <deque>
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/history/message_calls.h"
#include "checkers/linearizable/direct/direct_part.h"
#include "checkers/linearizable/value_numbers.h"

namespace assay::linearizable {
namespace {

class UniqueMessages {
 public:
  explicit UniqueMessages(DirectPart& part)
      : part_(part), ops_(part.key.ops), message_of_(ops_.size()), is_placed_(ops_.size()) {}

  std::optional<DirectResult> check() {
    ValueNumbers numbers(ops_.size());
    for (size_t op = 0; op < ops_.size(); ++op) {
      if (part_.operation(op).f() != f::enqueue) continue;
      if (numbers.id(part_.operation(op).argument()) != messages_.size()) return std::nullopt;
      message_of_[op] = &messages_.emplace_back(Message{.enqueue = op});
    }
    if (auto wrong = pair_dequeues(numbers)) return wrong;
    pair_unknown_dequeues();
    return sweep();
  }

 private:
  struct Message {
    size_t enqueue = 0;
    std::optional<size_t> dequeue;
    Position leaves = kOpen;  // at the earliest: when both operations have been invoked
  };

  std::string text_of(const Message& message) const {
    return brief_json(part_.operation(message.enqueue).argument());
  }
  void pair(Message& message, size_t dequeue) {
    message.dequeue = dequeue;
    message.leaves = std::max(ops_[message.enqueue].call, ops_[dequeue].call);
    message_of_[dequeue] = &message;
  }

  std::optional<DirectResult> pair_dequeues(const ValueNumbers& numbers) {
    for (size_t op = 0; op < ops_.size(); ++op) {
      if (!part_.is_read(op)) continue;
      const Value result = part_.operation(op).result();
      if (result.is_null()) continue;
      const ValueId number = numbers.find(result);
      if (number == ValueNumbers::kNone || ops_[messages_[number].enqueue].call > ops_[op].ret)
        return part_.refuted(
            {op}, fmt::format("no enqueue of {} could have taken effect", brief_json(result)));
      if (const auto other = messages_[number].dequeue)
        return part_.refuted({*other, op}, brief_json(result) + " was enqueued only once");
      pair(messages_[number], op);
    }
    return std::nullopt;
  }

  // Those of unknown outcome take the messages that nobody received, the oldest first. That leaves
  // the fewest in the queue at any time.
  void pair_unknown_dequeues() {
    for (Message& message : messages_)
      if (ops_[message.enqueue].type == OpType::kOk) acknowledged_.push_back(&message);
    std::ranges::sort(acknowledged_, {},
                      [&](const Message* one) { return ops_[one->enqueue].ret; });
    auto next = acknowledged_.begin();
    for (size_t op = 0; op < ops_.size(); ++op) {
      if (ops_[op].type == OpType::kOk || message_of_[op] != nullptr) continue;
      while (next != acknowledged_.end() && (*next)->dequeue) ++next;
      if (next != acknowledged_.end()) pair(**next, op);
    }
  }

  DirectResult sweep() {
    std::vector<std::pair<Position, size_t>> events;
    for (size_t op = 0; op < ops_.size(); ++op) {
      events.emplace_back(ops_[op].call, op);
      if (ops_[op].type == OpType::kOk) events.emplace_back(ops_[op].ret, op);
    }
    std::ranges::sort(events);
    for (const auto& [now, op] : events) {
      const Message* message = message_of_[op];
      const bool returns = now == ops_[op].ret;
      if (!returns && message == nullptr && part_.is_read(op)) finding_none_.push_back(op);
      if (!returns && message != nullptr && op == message->enqueue)
        offered_.emplace(message->leaves, message);
      if (returns && message != nullptr) enqueue_up_to(*message);
      dequeue_until(now);
      if (returns && !is_placed_[op])
        return message != nullptr ? overtaking(*message) : not_empty(op);
    }
    return {.found = {.outcome = Outcome::kValid, .stage = Stage::kUnique},
            .order = std::move(order_)};
  }
  void place(size_t op) {
    is_placed_[op] = true;
    order_.push_back(ops_[op].id);
  }
  void enqueue_up_to(const Message& message) {
    while (!is_placed_[message.enqueue]) {
      queue_.push_back(offered_.extract(offered_.begin()).mapped());
      place(queue_.back()->enqueue);
    }
  }
  void dequeue_until(Position now) {
    for (; !queue_.empty() && queue_.front()->leaves <= now; queue_.pop_front())
      place(*queue_.front()->dequeue);
    if (!queue_.empty()) return;
    for (const size_t op : std::exchange(finding_none_, {})) place(op);
  }

  // Of the messages that were acknowledged before `time`, the one that stays longest.
  const Message& staying_after(Position time) const {
    const auto later = std::ranges::partition_point(
        acknowledged_, [&](const Message* one) { return ops_[one->enqueue].ret < time; });
    return **std::ranges::max_element(acknowledged_.begin(), later, {}, &Message::leaves);
  }
  void add_to_witness(const Message& message, std::vector<size_t>& witness) const {
    witness.push_back(message.enqueue);
    if (message.dequeue && part_.is_read(*message.dequeue)) witness.push_back(*message.dequeue);
  }
  DirectResult overtaking(const Message& message) const {
    const Message& older = staying_after(ops_[message.enqueue].call);
    std::vector<size_t> witness;
    add_to_witness(older, witness);
    add_to_witness(message, witness);
    return refuted(witness, fmt::format("{} overtook {}", text_of(message), text_of(older)));
  }
  DirectResult not_empty(size_t dequeue) const {
    std::vector<size_t> witness{dequeue};
    for (Position time = ops_[dequeue].call; time < ops_[dequeue].ret;) {
      const Message& staying = staying_after(time);
      add_to_witness(staying, witness);
      time = staying.leaves;
    }
    return refuted(witness, "the queue was not empty at any time during that dequeue");
  }

  // Until a dequeue returns, it may have taken any message. So the proof needs the returns of all
  // those that concern what had begun by the end of the witness.
  DirectResult refuted(const std::vector<size_t>& witness, std::string cause) const {
    DirectResult result = part_.refuted(witness, std::move(cause));
    const Position end = result.last;
    for (size_t op = 0; op < ops_.size(); ++op) {
      const Message* message = message_of_[op];
      const bool has_begun =
          ops_[op].call < end || (message != nullptr && ops_[message->enqueue].call < end);
      if (has_begun && part_.is_read(op)) result.last = std::max(result.last, ops_[op].ret);
    }
    return result;
  }

  DirectPart& part_;
  const std::vector<KeyOp>& ops_;
  std::deque<Message> messages_;        // in order of invocation
  std::vector<Message*> acknowledged_;  // in order of return
  std::vector<Message*> message_of_;    // by operation; none for a dequeue that took none
  std::vector<bool> is_placed_;
  std::multimap<Position, const Message*> offered_;  // invoked and not placed, by when they leave
  std::deque<const Message*> queue_;
  std::vector<size_t> finding_none_;  // dequeues that wait for the queue to be empty
  std::vector<uint32_t> order_;
};

}  // namespace

std::optional<DirectResult> check_unique_messages(DirectPart& part) {
  return UniqueMessages(part).check();
}

}  // namespace assay::linearizable
