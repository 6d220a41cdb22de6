// From the text of a history to its verdict. The ratio between the sizes shows how it scales.
#include <benchmark/benchmark.h>

#include "checkers/checker.h"
#include "checkers/history/history_io.h"
#include "checkers/testing/txn_histories.h"

namespace assay::txn {
namespace {

void transactions_from_text(benchmark::State& state, TxnModel model) {
  std::string text;
  history_of(serial_run(static_cast<int>(state.range(0)), model, Rng(1)), model)
      .for_each_line([&](const Op& op) { append_line(text, op); });
  for ([[maybe_unused]] const auto iteration : state) {
    Result<History> history = parse_history(text);
    history->mutable_header().model = to_string(model);
    if (check_history(*history, {}, Budget())->word() != Word::kValid)
      state.SkipWithError("not valid");
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
}

BENCHMARK_CAPTURE(transactions_from_text, lists, TxnModel::kListAppend)
    ->Arg(100'000)
    ->Arg(1'000'000)
    ->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(transactions_from_text, registers, TxnModel::kRwRegister)
    ->Arg(100'000)
    ->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace assay::txn
