#include "harness/cli/shrink.h"

#include <algorithm>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/history/history_io.h"
#include "checkers/history/vocabulary.h"
#include "harness/conclude.h"
#include "harness/shrink/search.h"
#include "harness/suite/recording/night_state.h"
#include "harness/suite/recording/records.h"
#include "results/assessment/findings.h"
#include "results/files/files.h"
#include "results/stored/store.h"
#include "targets/backends/process/ssh/shell_words.h"

namespace assay {
namespace {

// Up to the final reads, in whole seconds.
Nanos length_of_load(const History& history) {
  Nanos begin, end = history.end_time();
  for (const PhaseChange& change : phase_changes(history)) {
    if (change.phase == "load") begin = change.begin;
    if (change.phase == "final") end = change.begin;
  }
  return seconds((end - begin) / seconds(1));
}

Result<ShrinkOptions> read_shrink_options(const ShrinkArgs& args, const StoredRun& run) {
  const RunFolder& folder = run.folder;
  TestSpec budget;
  if (auto set = set_option(budget, "time-limit", args.time_limit.empty() ? "2m" : args.time_limit);
      !set)
    return set.error();
  const auto verdict = folder.read_verdict();
  if (!verdict) return verdict.error();
  const auto wanted = run.finding(args.fingerprint);
  if (!wanted) return wanted.error();
  auto stored = spec_to_repeat(folder, args.changes);
  if (!stored) return stored.error();
  TestSpec& spec = *stored;
  spec.expect.clear();
  spec.set.erase("sim.trace");
  const bool changes_backend = args.backend && *args.backend != spec.backend;
  if (changes_backend) {
    spec.backend = *args.backend;
    spec.hosts.clear();
    // A planted bug stays, so that planning refuses to drop it.
    std::erase_if(spec.set, [](const auto& setting) {
      return setting.first.starts_with(sim::kSettingPrefix) && setting.first != "sim.bug";
    });
  }
  const auto jobs = jobs_to_repeat(spec, args.jobs);
  if (!jobs) return jobs.error();
  const auto history = read_history(folder.history_path());
  if (!history) return history.error();
  if (args.time_limit.empty() && spec.backend != BackendKind::kSim)
    budget.time_limit = std::clamp(history->end_time() * 10, budget.time_limit, seconds(600));
  return ShrinkOptions{.original = {.spec = spec,
                                    .faults = std::ssize(fault_intervals(*history)),
                                    .tally = {.example = folder.path()},
                                    .length = length_of_load(*history)},
                       .changes_backend = changes_backend,
                       .fingerprint = wanted->fingerprint,
                       .suspects = suspect_episodes(*history, *verdict),
                       .time_limit = budget.time_limit,
                       .jobs = *jobs};
}

// Empty if there is none.
std::string diagram_of(const Reproduction& best) {
  const std::string path = fmt::format("{}/{}", best.tally.example, kSpaceTimeFile);
  return best.is_exact() && std::filesystem::exists(path) ? path : "";
}

std::string reproduction_rate(const Reproduction& best) {
  if (best.is_exact() && best.is_confirmed()) return "exactly: its seed repeats the run";
  return fmt::format("{} of {} fresh runs{}", best.tally.same, best.tally.runs,
                     best.is_confirmed() ? "" : " (not confirmed: try a longer --time-limit)");
}

std::string shrink_json(const ShrinkOptions& options, const ShrinkResult& result,
                        const std::string& spec_file) {
  return pretty_json(
      Value::object({{Symbol("format"), Value("assay-shrink")},
                     {Symbol("version"), Value(1)},
                     {Symbol("fingerprint"), Value(options.fingerprint)},
                     {Symbol("original"), Value(options.original.tally.example)},
                     {Symbol("original_faults"), Value(options.original.faults)},
                     {Symbol("spec_file"), Value(spec_file)},
                     {Symbol("spec"), spec_to_value(result.best.spec)},
                     {Symbol("faults"), Value(result.best.faults)},
                     {Symbol("runs"), Value(result.best.tally.runs)},
                     {Symbol("reproduced"), Value(result.best.tally.same)},
                     {Symbol("confirmed"), Value(result.best.is_confirmed())},
                     {Symbol("exact"), Value(result.best.is_exact())},
                     {Symbol("diagram"), Value(diagram_of(result.best))},
                     {Symbol("example"), Value(result.best.tally.example)},
                     {Symbol("total_runs"), Value(result.all.runs)},
                     {Symbol("harness_failures"), Value(result.all.harness_failures)}}));
}

Result<void> add_to_state(const ShrinkArgs& args, const StoredRun& run,
                          const std::string& fingerprint, const TestSpec& spec, Console& console) {
  TestSpec given;
  if (const auto suite = run.suite_folder())
    if (const auto request = read_request(*suite)) given.set = request->settings;
  for (const auto& [option, value] : args.changes) (void)set_option(given, option, value);
  const auto remember = [&](NightState& state) { state.remember(fingerprint, spec, given.set); };
  return update_night_state(args.state, remember, console);
}

}  // namespace

int shrink_verb(const ShrinkArgs& args) {
  Console console(
      {.json = args.voice.json, .verbosity = args.voice.verbosity, .color = args.voice.color});
  const auto run = open_stored_run(args.run, args.fingerprint);
  if (!run) return fail(run.error());
  const auto options = read_shrink_options(args, *run);
  if (!options) return fail(options.error());
  const auto folder = make_new_folder(
      (std::filesystem::absolute(args.out) / run->folder.name()).lexically_normal());
  if (!folder) return fail(folder.error());
  const auto executor = make_process_executor(*folder);
  const auto result = shrink_failure(*options, *executor, console);
  if (!result) return fail(result.error());

  const Reproduction& best = result->best;
  const std::string spec_file = *folder + "/shrunk.json";
  const std::string json = shrink_json(*options, *result, spec_file);
  auto written = write_file(spec_file, pretty_json(spec_to_value(best.spec)));
  if (written) written = write_file(*folder + "/result.json", json);
  if (written && !args.state.empty() && best.is_confirmed())
    written = add_to_state(args, *run, options->fingerprint, best.spec, console);
  if (!written) return fail(written.error());
  console.say(
      fmt::format("fingerprint  {}\nbefore       {}\nafter        {}\nreproduced   {}\n"
                  "run file     {}",
                  options->fingerprint, reproduction_size(options->original),
                  reproduction_size(best), reproduction_rate(best), spec_file));
  if (const std::string diagram = diagram_of(best); !diagram.empty())
    console.say("diagram      " + diagram);
  if (best.tally.same > 0)
    console.say("after a fix  " + shell_line({"assay", "rerun", "--reproduce", *folder}));
  if (console.json()) std::fputs(json.c_str(), stdout);
  if (executor->interrupted()) return kExitInterrupted;
  if (best.is_confirmed()) return kExitValid;
  return result->all.harness_failures > 0 ? kExitHarness : kExitUnknown;
}

}  // namespace assay
