#include "targets/api/guarded_transactions.h"

#include <algorithm>

#include "checkers/claims/claims.h"
#include "checkers/claims/consistency_model.h"
#include "checkers/history/txn_steps.h"

namespace assay {
namespace {

// A damaged value becomes one that nobody wrote, so that the checker reports it.
Value as_scalar(const Value& value) { return value.is_scalar() ? value : Value(value.to_json()); }

Value::Array as_elements(const Value& stored) {
  if (!stored.is_array())
    return stored.is_null() ? Value::Array() : Value::Array{"not a list: " + stored.to_json()};
  Value::Array elements;
  for (const Value& element : stored.as_array()) elements.push_back(as_scalar(element));
  return elements;
}

class GuardedTransactionClient final : public Client {
 public:
  explicit GuardedTransactionClient(std::unique_ptr<Client> inner) : inner_(std::move(inner)) {}

  void invoke(const Op& op, std::function<void(Op)> done) override {
    if (!is_multi_step(op.f)) return inner_->invoke(op, std::move(done));
    txn_ = op;
    done_ = std::move(done);
    cells_.clear();
    for (const Value& step : op.value.as_array()) {
      const Symbol key = step.as_array()[1].as_symbol();
      if (std::ranges::count(cells_, key, &Cell::key) == 0) cells_.push_back({key, {}, {}});
    }
    read_from(0);
  }
  bool usable() const override { return !lost_response_ && inner_->usable(); }

 private:
  struct Cell {
    Symbol key;
    Value value;
    Token token;
    bool is_written = false;
  };

  void send(Op request, std::function<void(const Op&)> then) {
    request_ = std::move(request);
    request_.process = txn_.process;
    request_.node = txn_.node;
    inner_->invoke(request_, [alive = std::weak_ptr(alive_), then = std::move(then)](const Op& op) {
      if (!alive.expired()) then(op);
    });
  }

  // A read that does not succeed ends the transaction before it has written anything.
  void read(size_t cell, std::function<void(const Value&, Token)> then) {
    Op request;
    request.f = f::read;
    request.key = cells_[cell].key;
    send(std::move(request), [this, then = std::move(then)](const Op& seen) {
      lost_response_ = seen.type == OpType::kInfo;
      if (seen.type != OpType::kOk) return finish(OpType::kFail, seen.error);
      if (!inner_->usable()) return finish(OpType::kFail, OpError{Symbol("reset"), "", {}, {}});
      then(seen.value, seen.revision.none() ? Token(int64_t{0}) : seen.revision);
    });
  }

  void read_from(size_t cell) {
    if (cell == cells_.size()) return commit();
    read(cell, [this, cell](const Value& value, Token token) {
      cells_[cell].value = value;
      cells_[cell].token = token;
      read_from(cell + 1);
    });
  }

  void run_steps() {
    results_ = txn_.value.as_array();
    for (Value& step : results_) {
      const Value::Array parts = step.as_array();
      Cell& cell = *std::ranges::find(cells_, parts[1].as_symbol(), &Cell::key);
      const bool is_list = txn_.f == f::list_txn;
      if (step_kind(step) == StepKind::kRead) {
        step =
            Value::array({parts[0], parts[1],
                          is_list ? Value::array(as_elements(cell.value)) : as_scalar(cell.value)});
        continue;
      }
      Value::Array list = is_list ? as_elements(cell.value) : Value::Array();
      list.push_back(parts[2]);
      cell.value = is_list ? Value::array(std::move(list)) : Value(parts[2]);
      cell.is_written = true;
    }
  }

  void commit() {
    run_steps();
    const bool guards_reads = !txn_.extra.bool_or(kUnguardedReads, false);
    Value::Array writes, guards;
    for (const Cell& cell : cells_) {
      if (cell.is_written) writes.push_back(Value::array({"w", cell.key, cell.value}));
      if (cell.is_written || guards_reads)
        guards.push_back(Value::pair(cell.key, cell.token.to_value()));
    }
    if (writes.empty()) return guards_reads ? confirm_from(0) : finish(OpType::kOk, std::nullopt);
    Op request;
    request.f = f::txn;
    request.value = Value::array(std::move(writes));
    request.extra = Value::object({{Symbol("guards"), Value::array(std::move(guards))}});
    send(std::move(request), [this](const Op& done) { finish(done.type, done.error); });
  }

  // A store need not take a commit without writes. If the other keys are still unchanged, they all
  // had these values when the last one was read.
  void confirm_from(size_t cell) {
    if (cell + 1 >= cells_.size()) return finish(OpType::kOk, std::nullopt);
    read(cell, [this, cell](const Value& value, Token token) {
      if (token == cells_[cell].token && value == cells_[cell].value) return confirm_from(cell + 1);
      finish(OpType::kFail, OpError{Symbol("conflict"), "a key has changed", {}, {}});
    });
  }

  void finish(OpType type, const std::optional<OpError>& error) {
    Op done = complete(txn_, type);
    if (type == OpType::kOk) done.value = Value::array(std::move(results_));
    if (error) done.error = OpError{error->cls, error->text, {}, {}};
    std::exchange(done_, nullptr)(std::move(done));
  }

  Op txn_, request_;
  std::function<void(Op)> done_;
  std::vector<Cell> cells_;
  Value::Array results_;
  bool lost_response_ = false;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>();
  const std::unique_ptr<Client> inner_;
};

}  // namespace

bool needs_guarded_transactions(const Target& target) {
  const std::vector<Symbol> ops = target.ops();
  if (std::ranges::any_of(ops, is_multi_step) || std::ranges::count(ops, f::txn) == 0) return false;
  const Claims claims = target.claims();
  return std::ranges::count(ops, f::read) > 0 && claims.guarded_write &&
         claims.linearizable_reads();
}

std::string claimed_isolation(const Target& target) {
  return needs_guarded_transactions(target) ? to_string(ConsistencyModel())
                                            : target.claims().isolation;
}

Callback<std::unique_ptr<Client>> with_guarded_transactions(
    Callback<std::unique_ptr<Client>> done) {
  return [done = std::move(done)](Result<std::unique_ptr<Client>> client) {
    if (client) *client = std::make_unique<GuardedTransactionClient>(std::move(*client));
    done(std::move(client));
  };
}

}  // namespace assay
