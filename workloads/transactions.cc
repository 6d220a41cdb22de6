// list-append and rw-register: transactions of a few reads and unique writes on a small pool of
// keys. A key retires after some writes, which keeps lists short, and is then read once more, so
// that the order of its last writes is known.
#include <algorithm>
#include <deque>

#include "checkers/base/formatting.h"
#include "checkers/base/settings_reader.h"
#include "checkers/history/txn_members.h"
#include "checkers/history/txn_steps.h"
#include "workloads/gen/combinators.h"
#include "workloads/intents.h"
#include "workloads/keyed_run.h"
#include "workloads/registry.h"

namespace assay {
namespace {

struct TransactionShape {
  int64_t steps_max = 0, live_keys = 0, writes_per_key = 0;
  bool guards_reads = true;
};

class TransactionRun final : public WorkloadRun, private Generator {
 public:
  TransactionRun(Symbol what, const TransactionShape& shape, const WorkloadOptions& options)
      : what_(what),
        shape_(shape),
        options_(options),
        rng_(options.rng.stream("transactions")),
        draws_(gen::each([this](const Context&, Worker) { return draw(); })) {
    for (int64_t i = 0; i < shape.live_keys; ++i) live_.push_back(new_key());
  }

  Gen load() override { return gen::on_workers(0, options_.concurrency, gen::borrow(*this)); }

  // Older keys show writes that were lost long after they were acknowledged.
  Gen final_reads() override {
    return final_operations(
        options_,
        [this] {
          constexpr size_t kKeysPerRead = 4;
          std::vector<Symbol> keys(retired_.rbegin(), retired_.rend());

          for (const Key& key : live_) keys.insert(keys.begin(), key.name);
          std::vector<Op> reads;
          for (size_t first = 0; first < keys.size(); first += kKeysPerRead) {
            Value::Array steps;
            for (size_t i = first; i < std::min(first + kKeysPerRead, keys.size()); ++i)
              steps.push_back(read_step(keys[i]));
            reads.push_back(transaction(std::move(steps)));
          }
          return reads;
        },
        kFinalKeysMax);
  }

  std::vector<Symbol> ops() const override { return {what_}; }
  bool guarded() const override { return false; }

 private:
  struct Key {
    Symbol name;
    int64_t last_value = 0;
    int64_t writes = 0;  // that may have taken effect
  };

  Next next(const Context& context) override { return draws_->next(context); }
  void taken(const Context& context, const Next& next) override { draws_->taken(context, next); }

  // Refused writes do not count, or an outage would retire the keys on which something was lost.
  void update(const Context&, Worker, const Op& done) override {
    if (done.f != what_ || done.type == OpType::kFail) return;
    for (const Value& step : done.value.as_array()) {
      const Symbol name = step.as_array()[1].as_symbol();
      const auto key = std::ranges::find(live_, name, &Key::name);
      if (step_kind(step) == StepKind::kRead) {
        if (done.type == OpType::kOk) std::erase(unread_, name);
      } else if (key != live_.end() && ++key->writes >= writes_per_key()) {
        retired_.push_back(name);
        unread_.push_back(name);
        *key = new_key();
      }
    }
  }

  // In every third mix, transactions mostly race to create their keys.
  int64_t writes_per_key() const {
    return mix_ % 3 == 0 ? std::min<int64_t>(2, shape_.writes_per_key) : shape_.writes_per_key;
  }

  Key new_key() { return {Symbol(fmt::format("k{}", ++keys_made_))}; }

  Op draw() {
    Value::Array steps;
    if (!unread_.empty() && rng_.chance(1, 4)) steps.push_back(read_step(unread_.front()));
    for (int64_t left = rng_.between(1, shape_.steps_max) - std::ssize(steps); left > 0; --left) {
      Key& key = live_[rng_.below(live_.size())];
      steps.push_back(rng_.chance(1, 2) ? read_step(key.name)
                                        : write_step(what_, key.name, ++key.last_value));
    }
    // Anomalies need like transactions to meet, so a mix lasts for a while.
    constexpr int64_t kTransactionsPerMix = 400;
    if (drawn_++ % kTransactionsPerMix == 0) mix_ = mixes_.between(1, 999'999);
    Op op = transaction(std::move(steps));
    put_extra(op, kMix, mix_);
    return op;
  }

  Op transaction(Value::Array steps) const {
    Op op;
    op.f = what_;
    op.value = Value::array(std::move(steps));
    if (!shape_.guards_reads) put_extra(op, "unguarded_reads", true);
    return op;
  }

  const Symbol what_;
  const TransactionShape shape_;
  const WorkloadOptions options_;
  Rng rng_;
  Rng mixes_ = options_.rng.stream("mixes");
  Gen draws_;
  std::vector<Key> live_;
  std::vector<Symbol> retired_;
  std::deque<Symbol> unread_;  // since they retired
  int64_t keys_made_ = 0, drawn_ = 0, mix_ = 0;
};

class Transactions final : public Workload {
 public:
  Transactions(Symbol what, std::string_view name, std::string_view summary)
      : what_(what), name_(name), summary_(summary) {}

  std::string_view name() const override { return name_; }
  std::string_view summary() const override { return summary_; }
  std::vector<Symbol> ops() const override { return {what_}; }
  std::vector<std::string> invariants() const override { return {"isolation"}; }
  Value header() const override { return Value::object({{Symbol("model"), name_}}); }
  std::vector<SettingInfo> options() const override {
    return {{"max-steps", "4", "most reads and writes in one transaction"},
            {"live-keys", "10", "keys in use at a time", false, {"2", "40"}},
            {"writes-per-key", "32", "most writes before a key retires", false, {"4", "128"}},
            {"guard-reads", "true",
             "false: on a store with only guarded writes, commit even if a key that was only read "
             "has changed"}};
  }

  Result<std::unique_ptr<WorkloadRun>> start(const WorkloadOptions& options) const override {
    SettingsReader settings(name(), options.settings, this->options());
    const TransactionShape shape{settings.number("max-steps", 1, 64),
                                 settings.number("live-keys", 1, 1000),
                                 settings.number("writes-per-key", 1, 10'000),
                                 settings.one_of("guard-reads", {"true", "false"}) == "true"};
    if (settings.mistake()) return *settings.mistake();
    if (options.keys != 0)
      return input_error(fmt::format("--keys: expected --set {}.live-keys=N instead, found {}",
                                     name_, options.keys));
    return std::unique_ptr<WorkloadRun>(std::make_unique<TransactionRun>(what_, shape, options));
  }

 private:
  Symbol what_;
  std::string_view name_, summary_;
};

}  // namespace

const Workload& list_append_workload() {
  static const Transactions workload(
      f::list_txn, "list-append", "transactions that read and append to lists; checks isolation");
  return workload;
}

const Workload& rw_register_workload() {
  static const Transactions workload(
      f::register_txn, "rw-register",
      "transactions that read and write registers; checks isolation");
  return workload;
}

}  // namespace assay
