#include "harness/suite/executing/attempt.h"

#include <algorithm>

#include "harness/plan/deadline.h"
#include "results/stored/store.h"

namespace assay {
namespace {

constexpr std::pair<RunOutcome, ExitCode> kOutcomeCodes[] = {
    {RunOutcome::kValid, kExitValid},
    {RunOutcome::kVacuous, kExitVacuous},
    {RunOutcome::kUnknown, kExitUnknown},
    {RunOutcome::kBlocked, kExitBlocked},
    {RunOutcome::kInvalid, kExitInvalid},
    {RunOutcome::kFailed, kExitHarness},
    {RunOutcome::kInterrupted, kExitInterrupted}};

}  // namespace

Nanos least_duration(const TestSpec& spec) {
  return spec.backend == BackendKind::kSim ? Nanos{} : spec.soak.value_or(spec.time_limit);
}

void lengthen(TestSpec& spec, int factor) {
  if (factor == 1) return;
  spec.deadline = deadline_of(spec) * factor;
  spec.time_limit = spec.time_limit * factor;
  spec.min_faults *= factor;
  if (spec.overtime) spec.overtime = std::min(*spec.overtime * factor, kOvertimeMax);
  spec.idle_rate = 0;  // it may be why the evidence was too thin
}

ExitCode exit_code(RunOutcome outcome) {
  for (const auto& [known, code] : kOutcomeCodes)
    if (known == outcome) return code;
  return kExitHarness;
}

std::optional<RunOutcome> parse_outcome(std::string_view word) {
  for (const auto& [outcome, code] : kOutcomeCodes)
    if (word_of(code) == word) return outcome;
  return std::nullopt;
}

RunOutcome RunAttempt::outcome() const {
  // A proven violation stands, whatever happened to the run afterwards.
  if (verdict && verdict->safety == Safety::kInvalid) return RunOutcome::kInvalid;
  if (verdict && verdict->progress == Progress::kBlocked && code == kExitInterrupted)
    return RunOutcome::kBlocked;
  const bool completed = code != kExitHarness && code != kExitInterrupted;
  return parse_outcome(verdict && completed ? to_string(verdict->word()) : word_of(code))
      .value_or(RunOutcome::kFailed);
}

RunEvidence RunAttempt::evidence() const {
  RunEvidence run = verdict ? evidence_of(*verdict) : RunEvidence{};
  run.name = run.run_folder = run_folder;
  if (!is_violation(outcome())) run.findings.clear();
  if (!verdict || outcome() == RunOutcome::kFailed) run.completion = Status::kFailed;
  return run;
}

std::string RunAttempt::word() const { return std::string(word_of(exit_code(outcome()))); }

std::string RunAttempt::witness() const {
  if (!verdict) return reason;
  const Verdict* worst = verdict->worst();
  if (worst == nullptr) return reason;
  const auto& found = worst->witness;
  return found && !found->lines.empty() ? found->lines.front() : reason;
}

std::optional<Verdict> stored_verdict(const std::string& run_folder) {
  auto folder = RunFolder::open(run_folder, "");
  if (!folder) return std::nullopt;
  auto verdict = folder->read_verdict();
  if (!verdict) return std::nullopt;
  return std::move(*verdict);
}

}  // namespace assay
