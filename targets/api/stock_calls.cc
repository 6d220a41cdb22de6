#include "targets/api/stock_calls.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "targets/api/guarded_transactions.h"

namespace assay {
namespace {

// What a key holds before its first change.
Value empty_for(Symbol call) {
  if (call == f::add || call == f::read_set) return Value::array({});
  return call == f::transfer || call == f::read_balances ? Value::object({}) : Value(0);
}

bool has_shape_of(const Value& value, const Value& empty) {
  if (!empty.is_object()) return empty.is_array() ? value.is_array() : value.is_int();
  return value.is_object() && std::ranges::all_of(value.as_object(), [](const auto& one) {
           return one.second.is_int();
         });
}

Value after_call(const Op& call, const Value& before) {
  if (before.is_int()) return before.as_int() + (call.f == f::generate ? 1 : call.value.as_int());
  if (before.is_array()) {
    Value::Array elements = before.as_array();
    elements.push_back(call.value);
    return Value::array(std::move(elements));
  }
  std::map<Symbol, int64_t> balances;
  for (const auto& [account, balance] : before.as_object()) balances[account] = balance.as_int();
  balances[call.value["from"].as_symbol()] -= call.value["amount"].as_int();
  balances[call.value["to"].as_symbol()] += call.value["amount"].as_int();
  return Value::object({balances.begin(), balances.end()}).normalized();  // stores compare the text
}

class StockClient final : public Client {
 public:
  StockClient(StockCalls way, std::unique_ptr<Client> inner)
      : way_(way), inner_(std::move(inner)) {}

  void invoke(const Op& op, std::function<void(Op)> done) override {
    recorded_ = call_ = op;
    done_ = std::move(done);
    call_.f = Symbol(op.extra.text_or("call", op.f.text()));
    if (is_multi_step(call_.f)) call_.key = {};
    if (way_ == StockCalls::kServed)
      return send(call_, [this](const Op& answer) { finish(answer, answer.value); });
    send(request(f::read, {}), [this](const Op& seen) { go_on_from(seen); });
  }
  bool usable() const override { return !lost_response_ && inner_->usable(); }

 private:
  Op request(Symbol what, Value value) const {
    return {.process = call_.process,
            .f = what,
            .key = call_.key,
            .value = std::move(value),
            .node = call_.node};
  }

  void send(Op op, std::function<void(const Op&)> then) {
    sent_ = std::move(op);
    inner_->invoke(sent_,
                   [alive = std::weak_ptr(alive_), then = std::move(then)](const Op& answer) {
                     if (!alive.expired()) then(answer);
                   });
  }

  void go_on_from(Op seen) {
    lost_response_ = seen.type == OpType::kInfo;
    if (lost_response_) seen.type = OpType::kFail;  // nothing was written
    const Value empty = empty_for(call_.f), before = seen.value.is_null() ? empty : seen.value;
    if (seen.type != OpType::kOk || declares_change(call_.extra) == false)
      return finish(seen, before);
    if (!has_shape_of(before, empty) || !inner_->usable())
      return finish(complete(call_, OpType::kFail,
                             {.cls = Symbol("refused"),
                              .text = fmt::format("after a read of {:.80}", before.to_json())}),
                    {});
    const Value after = after_call(call_, before);
    send(request(f::cas, Value::pair(seen.value, after)),
         [this, after](const Op& answer) { finish(answer, after); });
  }

  void finish(const Op& answer, const Value& result) {
    Op done = complete(recorded_, answer.type);
    done.error = answer.error;
    done.extra = answer.extra;
    if (answer.type == OpType::kOk &&
        (stock_call(call_.f).returns_value || declares_change(call_.extra) == false))
      done.value = result;
    std::exchange(done_, nullptr)(std::move(done));
  }

  const StockCalls way_;
  Op recorded_, call_, sent_;
  std::function<void(Op)> done_;
  bool lost_response_ = false;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>();
  const std::unique_ptr<Client> inner_;
};

}  // namespace

std::optional<StockCalls> way_to_serve(const Target& target, const std::vector<Symbol>& calls) {
  const auto serves = [&, ops = target.ops()](Symbol op) {
    return std::ranges::count(ops, op) > 0 ||
           (is_multi_step(op) && needs_guarded_transactions(target));
  };
  if (std::ranges::all_of(calls, serves)) return StockCalls::kServed;
  if (serves(f::read) && serves(f::cas) &&
      std::ranges::all_of(calls, [](Symbol op) { return stock_call(op).on_cas; }))
    return StockCalls::kOnCompareAndSet;
  return std::nullopt;
}

Callback<std::unique_ptr<Client>> with_stock_client(StockCalls way,
                                                    Callback<std::unique_ptr<Client>> done) {
  return [way, done = std::move(done)](Result<std::unique_ptr<Client>> client) {
    if (client) *client = std::make_unique<StockClient>(way, std::move(*client));
    done(std::move(client));
  };
}

}  // namespace assay
