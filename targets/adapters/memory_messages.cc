#include "targets/adapters/memory_messages.h"

#include <algorithm>

namespace assay {
namespace {

constexpr size_t kPolledMax = 50;
constexpr int64_t kHeldForDequeues = 20;

Op succeeded_with(const Op& op, Value value) {
  Op done = complete(op, OpType::kOk);
  done.value = std::move(value);
  return done;
}

}  // namespace

Op MemoryMessages::apply(const Op& op) {
  if (op.f == f::log_poll) return succeeded_with(op, poll(op));
  if (op.f == f::dequeue) return succeeded_with(op, dequeue(queues_[op.key]));
  Op done = acknowledge_only(op);
  if (op.f == f::log_append) logs_[op.key].push_back(op.value);
  if (op.f == f::enqueue) queues_[op.key].ready.push_back(op.value);
  if (op.f == f::ack)
    std::erase_if(queues_[op.key].held, [&](const Held& held) { return held.message == op.value; });
  return done;
}

Op MemoryMessages::acknowledge_only(const Op& op) {
  return succeeded_with(op, op.f == f::log_append ? Value(std::ssize(logs_[op.key])) : op.value);
}

Op MemoryMessages::deliver_again(const Op& op) { return succeeded_with(op, queues_[op.key].last); }

Value MemoryMessages::poll(const Op& op) {
  const std::vector<Value>& log = logs_[op.key];
  Value::Array records;
  for (int64_t at = op.value.as_int(); at < std::ssize(log) && records.size() < kPolledMax; ++at)
    records.push_back(Value::pair(at, log[at]));
  return Value::array(std::move(records));
}

Value MemoryMessages::dequeue(Queue& queue) const {
  ++queue.dequeues;
  for (; !queue.held.empty() && queue.held.front().until <= queue.dequeues; queue.held.pop_front())
    queue.ready.push_front(queue.held.front().message);
  if (queue.ready.empty()) return {};
  queue.last = queue.ready.front();
  queue.ready.pop_front();
  if (delivery_ == Delivery::kAtLeastOnce)
    queue.held.push_back({queue.last, queue.dequeues + kHeldForDequeues});
  return queue.last;
}

}  // namespace assay
