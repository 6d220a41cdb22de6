// Tries logs and queues on a healthy cluster.
#include "checkers/claims/claims.h"
#include "checkers/history/message_calls.h"
#include "harness/trial/steps.h"

namespace assay::trial {

Op Steps::ask_until(const Op& op, const std::function<bool(const Value&)>& is_it, Nanos span) {
  const Nanos limit = loop_.now() + span;
  Op done = ask_until_ok(client_, op);
  while (done.type == OpType::kOk && !is_it(done.value) && loop_.now() < limit && !stopped()) {
    await([] { return false; }, milliseconds(50));
    done = ask_until_ok(client_, op);
  }
  return done;
}

void Steps::log_calls() {
  const std::string name = "log", key = "try-log";
  if (!serves(f::log_append)) return;
  Value::Array appended;
  for (const int record : {71, 72, 73}) {
    const Op done = ask_until_ok(client_, op_of(f::log_append, key, record));
    if (!succeeded(name, done)) return;
    appended.push_back(Value::pair(done.value, record));
  }
  const int64_t second = appended[1].as_array()[0].as_int();
  appended.erase(appended.begin());
  Value::Array read;
  for (int64_t from = second; read.size() <= appended.size();) {
    const bool has_all = read.size() == appended.size();
    const Op poll = ask_until(
        op_of(f::log_poll, key, from),
        [&](const Value& records) { return has_all || !records.as_array().empty(); }, kEcho);
    if (!succeeded(name, poll)) return;
    if (poll.value.as_array().empty()) break;
    read.insert(read.end(), poll.value.as_array().begin(), poll.value.as_array().end());
    from = std::min(read.back().as_array()[0].as_int(), INT64_MAX - 1) + 1;
  }
  expect(name, Value::array(appended), Value::array(read),
         "an append returns its record's offset, and a poll the records from an offset on");
}

void Steps::queue_calls() {
  const std::string name = "queue", key = "try-queue";
  if (!serves(f::enqueue)) return;
  const QueueClaims claims = plan_.target->claims().queue();
  const bool redelivers = claims.delivery == Delivery::kAtLeastOnce;
  if (!succeeded(name, ask_until_ok(client_, op_of(f::enqueue, key, 71)))) return;
  Value::Array delivered;
  for (int i = 0; i < (redelivers ? 2 : 1); ++i) {
    const Op done = ask_until(
        op_of(f::dequeue, key), [](const Value& message) { return !message.is_null(); },
        claims.redelivery_time + kEcho);
    if (!succeeded(name, done)) return;
    delivered.push_back(done.value);
  }
  const bool holds = redelivers && !delivered.back().is_null();
  if (holds && !succeeded(name, ask(client_, op_of(f::ack, key, delivered.back())))) return;
  const Op last = ask_until_ok(client_, op_of(f::dequeue, key));
  if (!succeeded(name, last)) return;
  delivered.push_back(last.value);
  expect(name, redelivers ? Value::array({71, 71, nullptr}) : Value::pair(71, nullptr),
         Value::array(delivered),
         redelivers ? "a message returns to the queue at the session's next dequeue, unless it was "
                      "acknowledged; an empty queue gives null"
                    : "a dequeue consumes its message, and an empty queue gives null");
  // The earlier steps have consumed the message that must survive the restart.
  if (messages_as_keys_) ask_until_ok(client_, op_of(f::write, "try-kept", 1));
}

}  // namespace assay::trial
