// From the file of a log's history to its verdict. The ratio between the sizes shows how it scales.
#include <benchmark/benchmark.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "checkers/base/rng.h"
#include "checkers/checker.h"
#include "checkers/history/history_io.h"
#include "checkers/history/message_calls.h"

namespace assay::messaging {
namespace {

// Half of the operations append to one of three logs. The others are polls of three readers, each
// of which follows every log. Final polls then read each log again from its start.
void write_log_history(int64_t operations, const std::string& path) {
  constexpr int kLogs = 3, kReaders = 3;
  constexpr size_t kRecordsPerPoll = 64;
  std::ofstream file(path);
  file << header_line(*parse_value(R"({"checkers":["log"]})"));
  int64_t ends[kLogs] = {}, cursors[kLogs][kReaders] = {}, lines = 0;
  std::string text;
  const auto write = [&](int64_t log, Op op, Value result) {
    op.key = Symbol("log" + std::to_string(log));
    op.time = microseconds(op.index = lines++);
    text.clear();
    append_line(text, op);
    op.type = OpType::kOk;
    op.value = std::move(result);
    op.time = microseconds(op.index = lines++);
    append_line(text, op);
    file << text;
  };
  const auto poll = [&](int64_t log, int64_t reader, int64_t& cursor, const Value& extra) {
    const Op op{.process = {reader}, .f = f::log_poll, .value = cursor, .extra = extra};
    Value::Array records;
    for (; cursor < ends[log] && records.size() < kRecordsPerPoll; ++cursor)
      records.push_back(Value::pair(cursor, cursor + 1));
    write(log, op, Value::array(std::move(records)));
  };
  Rng rng(1);
  for (int64_t i = 0; i < operations; ++i) {
    const int64_t log = rng.between(0, kLogs - 1), client = rng.between(0, kReaders - 1);
    if (rng.chance(1, 2)) {
      poll(log, client, cursors[log][client], {});
    } else {
      const int64_t offset = ends[log]++;
      write(log, {.process = {kReaders + client}, .f = f::log_append, .value = offset + 1}, offset);
    }
  }
  const Value final_phase = *parse_value(R"({"phase":"final"})");
  for (int log = 0; log < kLogs; ++log)
    for (int64_t cursor = 0; cursor < ends[log];) poll(log, 0, cursor, final_phase);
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
