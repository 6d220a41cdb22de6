#include "harness/trial/messages_as_keys.h"

#include <algorithm>

#include "checkers/claims/claims.h"
#include "checkers/history/message_calls.h"

namespace assay::trial {

class MessagesAsKeys::KeyClient final : public Client {
 public:
  KeyClient(MessagesAsKeys& keys, std::unique_ptr<Client> inner)
      : keys_(keys), inner_(std::move(inner)) {}

  void invoke(const Op& op, std::function<void(Op)> done) override {
    if (op.f != f::write && op.f != f::read) return inner_->invoke(op, std::move(done));
    asked_ = op;
    done_ = std::move(done);
    if (op.f == f::read) return read_on();
    Newest& newest = keys_.newest_[op.key];
    if (!keys_.uses_log_) newest = {};
    send(keys_.uses_log_ ? f::log_append : f::enqueue, op.value,
         [this](const Op&) { finish(complete(asked_, OpType::kOk)); });
  }
  bool usable() const override { return inner_->usable(); }

 private:
  void send(Symbol what, Value value, std::function<void(const Op&)> if_ok) {
    sent_ = {.f = what, .key = asked_.key, .value = std::move(value)};
    inner_->invoke(
        sent_, [this, alive = std::weak_ptr(alive_), if_ok = std::move(if_ok)](const Op& answer) {
          if (alive.expired()) return;
          if (answer.type == OpType::kOk) return if_ok(answer);
          finish(complete(asked_, answer.type, answer.error.value_or(OpError{})));
        });
  }

  void read_on() {
    Newest& newest = keys_.newest_[asked_.key];
    if (keys_.uses_log_) {
      // The newest record is read again, so that a read shows what the store has now.
      return send(f::log_poll, std::max<int64_t>(newest.next_offset - 1, 0), [&](const Op& poll) {
        const Value::Array& records = poll.value.as_array();
        if (records.empty()) return answer_read({});
        const Value::Array& last = records.back().as_array();
        if (last[0].as_int() < newest.next_offset) return answer_read(last[1]);
        newest.next_offset = std::min(last[0].as_int(), INT64_MAX - 1) + 1;
        read_on();
      });
    }
    send(f::dequeue, {}, [&](const Op& dequeue) {
      if (dequeue.value.is_null()) return answer_read(newest.message);
      newest.message = dequeue.value;
      if (!keys_.acknowledges_) return read_on();
      send(f::ack, dequeue.value, [this](const Op&) { read_on(); });
    });
  }

  void answer_read(Value value) {
    Op read = complete(asked_, OpType::kOk);
    read.value = std::move(value);
    finish(std::move(read));
  }
  void finish(Op completion) { std::exchange(done_, nullptr)(std::move(completion)); }

  MessagesAsKeys& keys_;
  const std::unique_ptr<Client> inner_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>();
  Op asked_, sent_;
  std::function<void(Op)> done_;
};

std::unique_ptr<MessagesAsKeys> MessagesAsKeys::of(const Target& target) {
  const Symbol look = first_look(target.ops(), {}).f;
  if (look == f::read) return nullptr;
  auto keys = std::make_unique<MessagesAsKeys>();
  keys->uses_log_ = look == f::log_poll;
  keys->acknowledges_ = target.claims().delivery == Delivery::kAtLeastOnce;
  return keys;
}

std::unique_ptr<Client> MessagesAsKeys::around(std::unique_ptr<Client> client) {
  return std::make_unique<KeyClient>(*this, std::move(client));
}

}  // namespace assay::trial
