// Histories of transactions for tests and benchmarks.
#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "checkers/base/rng.h"
#include "checkers/history/history.h"
#include "checkers/txn/isolation.h"

namespace assay::txn {

struct TestStep {
  int key = 0;
  int written = 0;        // 0: a read
  std::vector<int> read;  // of a register: nothing or one value
};

struct TestTxn {
  int process = 0;
  int64_t start = 0, end = 0;  // all distinct
  OpType type = OpType::kOk;
  std::vector<TestStep> steps;
};

using TestState = std::map<int, std::vector<int>>;

inline void apply_write(const TestStep& step, TxnModel model, TestState& state) {
  if (model == TxnModel::kRwRegister) state[step.key].clear();
  state[step.key].push_back(step.written);
}

inline Op line_of(const TestTxn& txn, OpType type, TxnModel model) {
  const bool is_list = model == TxnModel::kListAppend;
  Value::Array steps;
  for (const TestStep& step : txn.steps) {
    Value value = step.written == 0 ? Value() : Value(step.written);
    if (step.written == 0 && type == OpType::kOk && !step.read.empty())
      value = is_list ? Value::array({step.read.begin(), step.read.end()}) : Value(step.read[0]);
    const char* change = is_list ? "append" : "w";
    steps.push_back(Value::array({step.written == 0 ? "r" : change, step.key, value}));
  }
  Op op;
  op.time = {type == OpType::kInvoke ? txn.start : txn.end};
  op.process = {txn.process};
  op.type = type;
  op.f = f::txn;
  op.value = Value::array(std::move(steps));
  return op;
}

inline History history_of(const std::vector<TestTxn>& transactions, TxnModel model) {
  std::vector<std::pair<int64_t, const TestTxn*>> events;
  for (const TestTxn& txn : transactions)
    events.insert(events.end(), {{txn.start, &txn}, {txn.end, &txn}});
  std::sort(events.begin(), events.end());
  HistoryBuilder builder;
  HistoryHeader header;
  header.model = to_string(model);
  builder.set_header(header);
  for (const auto& [time, txn] : events) {
    const auto added =
        builder.add(line_of(*txn, time == txn->start ? OpType::kInvoke : txn->type, model));
    ASSAY_CHECK(added.ok(), "%s", added.ok() ? "" : added.error().message.c_str());
  }
  return builder.build();
}

// A strictly serializable run of ten clients: 1 to 4 steps, half of them reads, on ten live keys
// that retire after 32 writes.
inline std::vector<TestTxn> serial_run(int count, TxnModel model, Rng rng) {
  constexpr int kClients = 10, kLiveKeys = 10, kWritesPerKey = 32;
  std::vector<TestTxn> transactions(count);
  std::vector<int> live(kLiveKeys), written(kLiveKeys);
  int keys = 0;
  for (int& key : live) key = keys++;
  TestState state;
  for (int i = 0; i < count; ++i) {
    TestTxn& txn = transactions[i];
    txn.process = i % kClients;
    // It takes effect at instant i + 5, within five instants of both of its lines.
    txn.start = (i + 5 - rng.between(0, 4)) * 2 * kClients + txn.process;
    txn.end = (i + 5 + rng.between(0, 4)) * 2 * kClients + kClients + txn.process;
    txn.steps.resize(rng.between(1, 4));
    for (TestStep& step : txn.steps) {
      const size_t slot = rng.below(kLiveKeys);
      step.key = live[slot];
      if (rng.chance(1, 2)) {
        step.read = state[step.key];
        continue;
      }
      step.written = ++written[slot];
      apply_write(step, model, state);
      if (written[slot] < kWritesPerKey) continue;
      state.erase(std::exchange(live[slot], keys++));
      written[slot] = 0;
    }
  }
  return transactions;
}

}  // namespace assay::txn
