#include "harness/cli/check_store.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <mutex>
#include <thread>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/linearizable/parallel.h"
#include "harness/cli/jepsen_folder.h"
#include "harness/cli/watchdog.h"
#include "harness/plan/piped_program.h"
#include "results/report/markup.h"

namespace assay {
namespace {

struct StoreRow {
  std::string run;  // relative to the store
  ExitCode code = kExitUnknown;
  std::string reason, recorded;
  std::optional<bool> agrees;
  std::vector<std::string> warnings;
  Value jepsen;
};

void check_stored_run(const std::string& path, Conventions conventions,
                      const std::vector<std::string>& model_program, const CheckLimits& limits,
                      StoreRow& row) {
  // One for each run: threads cannot share it, and its failure must not void the other runs.
  const auto program = model_program.empty() ? nullptr : piped_program(model_program);
  conventions.program = program.get();
  const Result<std::string> file =
      jepsen_history_in(path).value_or(input_error("the history was removed"));
  const JepsenFolder folder(path, file ? *file : "", conventions);
  row.recorded = folder.recorded_verdict();
  row.warnings = folder.warnings();
  const Result<Checked> checked =
      file ? check_file(*file, folder.conventions(), limits) : file.error();
  if (!checked) {
    row.code = checked.error().over_memory_limit ? kExitUnknown : exit_code(checked.error());
    row.reason = checked.error().message;
    if (row.reason.starts_with(path + "/")) row.reason.erase(0, path.size() + 1);
    if (!row.recorded.empty()) row.agrees = false;
    return;
  }
  const Word word = checked->verdict.word();
  row.code = exit_code(word);
  row.reason = checked->verdict.reason;
  row.agrees = folder.agrees_with(word);
  row.jepsen = folder.to_value(checked->history, word);
  const std::vector<std::string>& more = checked->history.warnings();
  row.warnings.insert(row.warnings.end(), more.begin(), more.end());
}

std::string store_table(const std::vector<StoreRow>& rows) {
  constexpr std::string_view kRecorded = "results.edn";
  size_t run_width = 3, recorded_width = kRecorded.size();
  for (const StoreRow& row : rows) {
    run_width = std::max(run_width, row.run.size());
    recorded_width = std::max(recorded_width, row.recorded.size());
  }
  std::string table;
  const auto add = [&](std::string_view run, std::string_view word, std::string_view recorded,
                       std::string_view agrees, std::string_view reason) {
    table += fmt::format("{:{}}  {:9}  {:{}}  {:6}  {}\n", report::printable(run), run_width, word,
                         recorded, recorded_width, agrees,
                         report::printable(report::shortened(reason, 160)));
  };
  add("run", "verdict", kRecorded, "agrees", "reason");
  for (const StoreRow& row : rows) {
    const char* agrees = row.agrees == true ? "yes" : "no";
    add(row.run, word_of(row.code), row.recorded.empty() ? "-" : row.recorded,
        row.agrees ? agrees : "-", row.reason);
  }
  return table;
}

std::string store_summary(const std::vector<StoreRow>& rows) {
  std::map<ExitCode, size_t> counts;
  size_t recorded = 0, agreeing = 0;
  for (const StoreRow& row : rows) {
    ++counts[row.code];
    recorded += row.agrees ? 1 : 0;
    agreeing += row.agrees == true ? 1 : 0;
  }
  std::vector<std::string> parts;
  parts.reserve(counts.size());
  for (const auto& [code, count] : counts)
    parts.push_back(fmt::format("{} {}", count, word_of(code)));
  return fmt::format("{}: {}. Agreement with results.edn: {} of {}.",
                     report::counted(std::ssize(rows), "run", "runs"), fmt::join(parts, ", "),
                     agreeing, recorded);
}

std::string store_json(const std::vector<StoreRow>& rows, ExitCode code) {
  Value::Array runs;
  for (const StoreRow& row : rows) {
    runs.push_back(Value::object(
        {{Symbol("run"), row.run},
         {Symbol("verdict"), word_of(row.code)},
         {Symbol("reason"), row.reason},
         {Symbol("warnings"), Value::array({row.warnings.begin(), row.warnings.end()})},
         {Symbol("jepsen"), row.jepsen}}));
  }
  return report::json_for_logs(pretty_json(Value::object({{Symbol("format"), "assay-store-result"},
                                                          {Symbol("version"), 1},
                                                          {Symbol("verdict"), word_of(code)},
                                                          {Symbol("runs"), Value::array(runs)}})));
}

ExitCode store_exit_code(const std::vector<StoreRow>& rows, bool interrupted) {
  ExitCode code = kExitValid;
  for (const StoreRow& row : rows) {
    // Most stores have a run that ended before its first operation, which must not hide this.
    if (row.code == kExitInvalid) return kExitInvalid;
    code = worse(code, row.code);
  }
  return interrupted ? kExitInterrupted : code;
}

// `limit` is why some rows may have no result.
ExitCode print_store(std::vector<StoreRow> rows, Limit limit, Console& console) {
  constexpr const char* kUnchecked[] = {"not checked within the time budget",
                                        "not checked within the memory limit", "interrupted"};
  for (StoreRow& row : rows)
    if (row.reason.empty()) row.reason = kUnchecked[static_cast<size_t>(limit)];
  for (const StoreRow& row : rows) {
    for (const std::string& warning : row.warnings)
      console.note(report::printable(fmt::format("warning: {}: {}", row.run, warning)));
  }
  console.say((console.brief() ? "" : store_table(rows)) + store_summary(rows));
  const ExitCode code = store_exit_code(rows, limit == Limit::kSignal);
  if (console.json()) std::fputs(store_json(rows, code).c_str(), stdout);
  std::fflush(stdout);
  return code;
}

}  // namespace

ExitCode check_store(const CheckArgs& args, const std::vector<std::string>& runs,
                     const Conventions& conventions, const std::vector<std::string>& model_program,
                     const CheckLimits& limits) {
  Console console(
      {.json = args.voice.json, .verbosity = args.voice.verbosity, .color = args.voice.color});
  const int cpus = std::max(1, static_cast<int>(std::thread::hardware_concurrency()));
  const int jobs = limits.jobs != 0 ? limits.jobs : cpus;
  const int at_once = static_cast<int>(std::min<size_t>(jobs, runs.size()));
  const auto start = std::chrono::steady_clock::now();
  const auto interrupted = [&] { return limits.interrupted != nullptr && *limits.interrupted; };
  std::vector<StoreRow> rows(runs.size());
  std::mutex mutex;
  size_t done = 0;
  for (size_t i = 0; i < runs.size(); ++i)
    rows[i].run = std::filesystem::path(runs[i]).lexically_relative(args.path);
  std::optional<Watchdog> watchdog(std::in_place, limits, [&](Limit limit) {
    const std::lock_guard lock(mutex);
    ::_exit(print_store(rows, limit, console));
  });
  linearizable::in_parallel(runs.size(), at_once, [&](size_t i) {
    CheckLimits share = limits;
    share.jobs = jobs / at_once;
    share.memory_bytes = std::max<uint64_t>(
        1, (limits.memory_bytes != 0 ? limits.memory_bytes : most_of_memory()) / at_once);
    if (limits.time_includes_reading)
      share.time -=
          Nanos{std::chrono::nanoseconds(std::chrono::steady_clock::now() - start).count()};
    StoreRow row{.run = rows[i].run};
    if (!interrupted() && share.time.count > 0)
      check_stored_run(runs[i], conventions, model_program, share, row);
    const std::lock_guard lock(mutex);
    rows[i] = std::move(row);
    console.progress(fmt::format("checked {} of {} runs", ++done, runs.size()));
  });
  watchdog.reset();
  return print_store(std::move(rows), interrupted() ? Limit::kSignal : Limit::kTime, console);
}

}  // namespace assay
