#include "harness/suite/executing/attempt_command.h"

#include <algorithm>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/foreign/checking.h"
#include "harness/render.h"
#include "harness/suite/executing/executor.h"
#include "results/files/files.h"
#include "results/measure/requirement.h"

namespace assay {
namespace {

// `assay check` replaces only verdict.json; the reports beside it must not go on saying unknown.
bool render_reports_again(const std::string& run_folder) {
  for (const Form& form : all_forms()) {
    auto child = CapturedProcess::start(
        kThisProgram, {"assay", "report", run_folder, fmt::format("--{}", form.name)});
    if (!child || child->finish().code != 0) return false;
  }
  return true;
}

// A run with several workloads has printed its worst one first.
void finish_run(RunAttempt& attempt, CapturedProcess::Exit exit, bool stopped) {
  const auto parsed = parse_json(exit.output, "");
  const Value printed = parsed ? *parsed : Value();
  attempt.printed = printed;
  if (exit.code >= 0 && exit.code != kExitHarness)
    exit.code = static_cast<int>(printed.int_or("exit_code", exit.code));
  if (const auto folder = attempt.printed.text_or("run_folder", ""); !folder.empty()) {
    attempt.run_folder = std::filesystem::absolute(folder).lexically_normal();
    attempt.verdict = stored_verdict(attempt.run_folder);
  }
  // Without a stored verdict, an exit code says nothing about the store.
  const bool trusted = attempt.verdict ? exit.code >= 0 : exit.code == kExitBadInput;
  attempt.code = trusted ? static_cast<ExitCode>(exit.code) : kExitHarness;
  if (!trusted && stopped) attempt.code = kExitInterrupted;

  std::string_view error = exit.last_error_line;
  if (error.starts_with("assay: ")) error.remove_prefix(7);
  attempt.reason = attempt.outcome() == RunOutcome::kFailed && !error.empty()
                       ? error
                       : attempt.printed.text_or("reason", "the run ended without a result");
}

// A recheck that decides nothing leaves the attempt unknown.
void finish_recheck(RunAttempt& attempt, const TestSpec& spec, const CapturedProcess::Exit& exit,
                    bool stopped) {
  attempt.rechecked = !stopped;
  const auto verdict = stored_verdict(attempt.run_folder);
  if (!verdict || verdict->word() == Word::kUnknown) return;
  std::string mismatch;
  attempt.code = expected_exit_code(*verdict, {spec.expect.begin(), spec.expect.end()}, &mismatch);
  if (spec.expect.empty()) attempt.code = with_unchecked_facts(attempt.code, *verdict);
  attempt.reason = verdict->reason;
  attempt.verdict = verdict;
  if (auto printed = parse_json(exit.output, "")) attempt.printed = *printed;
  attempt.code = with_requirements(
      attempt.code, all_met(requirements_from_value(attempt.printed["requirements"])));
  if (render_reports_again(attempt.run_folder)) return;
  attempt.code = worse(attempt.code, kExitHarness);
  attempt.reason = "cannot write the reports in " + attempt.run_folder;
}

}  // namespace

Result<AttemptCommand> AttemptCommand::run(const TestCase& test_case, const RunAttempt& attempt,
                                           const std::string& folder) {
  std::vector<std::string> arguments = test_case.arguments;
  if (arguments.empty()) {
    const std::string name =
        test_case.id + (attempt.number > 1 ? fmt::format(".attempt{}", attempt.number) : "");
    const std::string path = fmt::format("{}/specs/{}.json", folder, name);
    auto written = make_folders(folder + "/specs");
    if (written) written = write_file(path, pretty_json(spec_to_value(test_case.spec)));
    if (!written) return written.error();
    arguments = {path, fmt::format("--out={}/runs", folder), "--name=" + name};
    if (const auto& entries = test_case.known.entries; !entries.empty()) {
      const std::string known = folder + "/specs/.known-failures.json";
      std::vector<std::string> texts(entries.size());
      std::ranges::transform(entries, texts.begin(), entry_text);
      written = write_file(known, fmt::format("[{}]\n", fmt::join(texts, ",\n")));
      if (!written) return written.error();
      arguments.push_back("--known-failures=" + known);
    }
  }

  if (const int slot = test_case.spec.host_slot; slot > 0)
    arguments.push_back(fmt::format("--host-slot={}", slot));
  arguments.insert(arguments.begin(), "run");
  arguments.insert(arguments.end(), {"--json", "-q"});
  return AttemptCommand{std::move(arguments), test_case, attempt};
}

Nanos recheck_budget(const RunAttempt& attempt) {
  int64_t operations = 0;
  for (const char* outcome : {"ok", "fail", "info"})
    operations += attempt.printed["operations"].int_or(outcome, 0);
  return std::max(kRecheckBudget, CheckLimits{}.time_for(operations) * 2);
}

AttemptCommand AttemptCommand::recheck(const TestCase& test_case, const RunAttempt& attempt) {
  const std::string budget = fmt::format("--budget={}ms", to_ms(recheck_budget(attempt)));
  return {{"check", attempt.run_folder, budget, "--json", "-q"}, test_case, attempt};
}

RunAttempt AttemptCommand::result(const CapturedProcess::Exit& exit, bool stopped) const {
  RunAttempt finished = attempt;
  finished.cpu += exit.cpu;
  is_recheck() ? finish_recheck(finished, test_case.spec, exit, stopped)
               : finish_run(finished, exit, stopped);
  return finished;
}

}  // namespace assay
