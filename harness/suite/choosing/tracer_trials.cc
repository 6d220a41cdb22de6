#include "harness/suite/choosing/tracer_trials.h"

#include <algorithm>

#include "harness/plan/spec_edits.h"
#include "harness/suite/choosing/diagnosis.h"

namespace assay {
namespace trials {
namespace {

using Crashes = std::set<std::string>;

constexpr int kRunsOfATrial = 6;
constexpr int64_t kOperationsMin = 100;
constexpr size_t kTrialsMax = 4;  // a store that crashes in many ways has other troubles

Crashes new_crashes(const RunEvidence& run, const KnownFailures& known) {
  Crashes names;
  for (const RunFinding& finding : without_excused(run, known).findings)
    if (finding.is_crash()) names.insert(finding.fingerprint);
  return names;
}

// Whether a run of a trial went as it would if the tracer caused the crashes.
bool agrees(const CertificateCell& record, bool is_traced, const Crashes& suspected,
            const KnownFailures& known) {
  const Crashes crashes = new_crashes(record.full_evidence(), known);
  const bool broke = !crashes.empty() || record.evidence.completion == Status::kFailed;
  if (is_traced) return broke && crashes == suspected;
  // An untraced run that did little could not have crashed either.
  const bool did_little = record.status() == Status::kBlocked ||
                          (record.status() == Status::kVacuous && record.ok < kOperationsMin);
  return !broke && !did_little;
}

enum class Outcome : uint8_t { kOpen, kStore, kTracer };

// Sets `next` if the trial waits for a run that has not begun.
Outcome follow(const PlannedRun& original, const Crashes& crashes, const TestPlan& plan,
               const Records& records, std::optional<PlannedRun>& next) {
  for (int turn = 0; turn < kRunsOfATrial; ++turn) {
    const bool is_traced = turn % 2 == 1;
    const Control control = is_traced ? Control::kAgain : Control::kUntraced;
    const std::string id = control_id(original, control, turn / 2 + 1);
    if (records.running().contains(id) || records.was_stopped(id)) return Outcome::kOpen;
    if (const CertificateCell* record = records.find(id)) {
      if (agrees(*record, is_traced, crashes, plan.policy.known)) continue;
      return Outcome::kStore;
    }
    if (next) return Outcome::kOpen;
    auto spec = untraced_spec(original.cell.spec);
    if (!spec) return Outcome::kStore;
    spec->code_coverage = is_traced;
    next = control_run(plan, original, *spec, control, turn / 2 + 1);
    if (!next) return Outcome::kStore;
    next->cell.spec.seed = spec->seed;
    return Outcome::kOpen;
  }
  return Outcome::kTracer;
}

}  // namespace
}  // namespace trials

TracerTrials tracer_trials(const TestPlan& plan, const Records& records) {
  using namespace trials;
  TracerTrials state;
  if (!plan.policy.tries_untraced) return state;
  const KnownFailures& known = plan.policy.known;
  Crashes own;  // the store's, even if the tracer causes their like
  for (const auto& [run, evidence] : records.troubles()) {
    if (!run.purpose.is_traced) own.merge(new_crashes(evidence, known));
    for (const RunFinding& finding : without_excused(evidence, known).findings)
      state.has_failed |=
          !run.purpose.is_traced || (finding.status == Status::kInvalid && !finding.is_crash());
  }
  std::set<Crashes> tried;
  for (const auto& [run, evidence] : records.troubles()) {
    const Crashes crashes = new_crashes(evidence, known);
    const bool is_suspect = crashes.empty() ? evidence.completion == Status::kFailed
                                            : !std::ranges::includes(own, crashes);
    if (!is_suspect || !run.purpose.is_traced || run.purpose.repeats_failure ||
        run.cell.spec.soak || tried.size() == kTrialsMax || !tried.insert(crashes).second)
      continue;
    const Outcome outcome = follow(run, crashes, plan, records, state.next);
    state.is_open |= outcome == Outcome::kOpen;
    state.has_failed |= outcome == Outcome::kStore && !crashes.empty();
    if (outcome != Outcome::kTracer) continue;
    if (!state.blamed) state.blamed.emplace();
    std::ranges::set_difference(crashes, own, std::inserter(*state.blamed, state.blamed->end()));
  }
  const bool has_time = records.diagnosis_time() < plan.policy.diagnosis_time;
  if (!has_time) state.next.reset();
  const bool runs = std::ranges::any_of(records.running(), [&](const std::string& id) {
    return records.begun(id)->purpose.control_run.has_value();
  });
  state.holds_verdict = state.is_open && !state.has_failed && (state.next || runs);
  return state;
}

void set_aside_traced_runs(std::vector<CertificateCell>& records,
                           const std::set<std::string>& crashes) {
  constexpr const char* kSuffix = ".set-aside";
  const auto set_aside = [&](CertificateCell& attempt) {
    attempt.id += kSuffix;
    RunPurpose& purpose = attempt.evidence.purpose;
    purpose.repeats_failure = true;
    purpose.tracer_crashes = crashes;
    if (purpose.control_run) purpose.control_run->of += kSuffix;
  };
  std::erase_if(records,
                [](const CertificateCell& record) { return record.status() == Status::kNotRun; });
  for (CertificateCell& record : records) {
    record.elapsed_ms = 0;  // the suite counts its time anew
    if (record.control_for) continue;
    set_aside(record);
    for (CertificateCell& attempt : record.earlier_attempts) set_aside(attempt);
  }
}

}  // namespace assay
