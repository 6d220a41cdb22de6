// fifo-queue: a dequeue takes the oldest message, and answers null only if there is none.
#include "checkers/base/formatting.h"
#include "checkers/history/message_calls.h"
#include "checkers/models/registry.h"

namespace assay {
namespace {

// Messages as symbols of their JSON, the oldest first.
using QueueState = std::vector<Symbol>;

Value as_message(const Value& value) {
  return value.is_null() ? value : Value(Symbol(value.normalized().to_json()));
}

class FifoQueueModel : public ModelOf<QueueState> {
 public:
  std::string_view name() const override { return "fifo-queue"; }
  std::string_view summary() const override {
    return "a queue that delivers each message in order";
  }
  std::vector<ModelCall> calls() const override {
    return {{"enqueue", "a message"}, {"dequeue", "returns the oldest message, or null if empty"}};
  }
  std::string wrong(const Operation& operation) const override {
    const bool lacks_message = operation.f() == f::enqueue && operation.argument().is_null();
    return lacks_message ? "needs a message, found null" : "";
  }
  std::string wrong_initial(const Value& initial) const override {
    return initial.is_null() ? "" : "requires null, as it starts empty, found " + initial.to_json();
  }
  CallRole role(const HistoryHeader& header, const Operation& operation,
                ModelOp& op) const override {
    const bool dequeues = op.f == f::dequeue;
    if (dequeues && op.type == OpType::kOk && op.result.is_null() && !header.null_read_is_value)
      return CallRole::kLeftOut;
    op.argument = dequeues ? Value() : as_message(op.argument);
    op.result = dequeues ? as_message(op.result) : Value();
    return Model::role(header, operation, op);
  }
  bool tells(const ModelOp& op) const override { return op.f == f::dequeue; }
  std::string did(const Operation& operation) const override {
    if (operation.f() == f::enqueue) return "enqueued " + operation.argument().to_json();
    if (operation.type() != OpType::kOk) return "dequeued an unknown message";
    return operation.result().is_null() ? "found the queue empty"
                                        : "dequeued " + operation.result().to_json();
  }
  std::string anomaly(const Operation&) const override { return "non-linearizable dequeue"; }

  QueueState initial(const ModelPart&) const override { return {}; }
  std::optional<QueueState> step(const QueueState& state, const ModelOp& op) const override {
    QueueState next = state;
    if (op.f == f::enqueue) {
      next.push_back(op.argument.as_symbol());
      return next;
    }
    const Value oldest = state.empty() ? Value() : Value(state.front());
    if (op.type == OpType::kOk && op.result != oldest) return std::nullopt;
    if (!next.empty()) next.erase(next.begin());
    return next;
  }
  std::string describe(const QueueState& state) const override {
    std::string text;
    for (const Symbol message : state)
      text += fmt::format("{}{}", text.empty() ? "" : ",", message.text());
    return "[" + text + "]";
  }
};

}  // namespace

const Model& fifo_queue_model() {
  static const FifoQueueModel model;
  return model;
}

}  // namespace assay
