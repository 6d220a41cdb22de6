// From the file of a log's history to its verdict. The ratio between the sizes shows how it scales.
#include <benchmark/benchmark.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "checkers/checker.h"
#include "checkers/history/history_io.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/rng.h"

namespace assay::messaging {
namespace {

// Half of the operations append to one of three logs. The others are polls of three readers, each
// of which follows every log.
void write_log_history(int64_t operations, const std::string& path) {
  constexpr int kLogs = 3, kReaders = 3;
  std::ofstream file(path);
  file << header_line(*parse_value(R"({"checkers":["log"]})"));
  Rng rng(1);
  int64_t ends[kLogs] = {}, cursors[kLogs][kReaders] = {}, lines = 0;
  std::string text;
  for (int64_t i = 0; i < operations; ++i) {
    const bool is_final = operations - i <= kLogs;
    const uint64_t log = is_final ? operations - i - 1 : rng.below(kLogs);
    const bool polls = is_final || rng.chance(1, 2);
    const uint64_t reader = rng.below(kReaders);
    int64_t& cursor = cursors[log][reader];
    Op op{.index = lines,
          .time = microseconds(lines),
          .process = {static_cast<int64_t>(reader) + (polls ? 0 : kReaders)},
          .f = polls ? f::log_poll : f::log_append,
          .key = Symbol("log" + std::to_string(log)),
          .value = polls ? cursor : ends[log] + 1};
    text.clear();
    append_line(text, op);
    Value::Array records;
    for (; polls && cursor < ends[log]; ++cursor)
      records.push_back(Value::pair(cursor, cursor + 1));
    op.type = OpType::kOk;
    op.value = polls ? Value::array(std::move(records)) : Value(ends[log]++);
    op.time = microseconds(op.index = lines + 1);
    lines += 2;
    append_line(text, op);
    file << text;
  }
}

void log_from_file(benchmark::State& state) {
  const std::string path = std::filesystem::temp_directory_path() /
                           ("assay-log-bench-" + std::to_string(::getpid()) + ".jsonl");
  write_log_history(state.range(0), path);
  for ([[maybe_unused]] const auto iteration : state) {
    const Result<History> history = read_history(path, {.memory_bytes_max = 16ULL << 30});
    if (!history || check_history(*history, {}, Budget())->word() != Word::kValid)
      state.SkipWithError("not valid");
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
  std::filesystem::remove(path);
}

BENCHMARK(log_from_file)
    ->Arg(1'000'000)
    ->Arg(10'000'000)
    ->Iterations(1)
    ->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace assay::messaging
