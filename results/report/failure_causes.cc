#include "results/report/failure_causes.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/witness/words.h"
#include "results/assessment/tally.h"
#include "results/report/markup.h"

namespace assay::report {
namespace {

struct ControlCount : FailureTally {
  std::string other_faults;
};

bool has_finding(const CertificateCell& run, const std::string& fingerprint) {
  return std::ranges::count(run.evidence.findings, fingerprint, &RunFinding::fingerprint) > 0;
}

bool shows_before_any_fault(const CertificateCell& run, const std::string& fingerprint) {
  return !run.control_for &&
         std::ranges::any_of(run.evidence.findings, [&](const RunFinding& finding) {
           return finding.fingerprint == fingerprint && run.evidence.precedes_all_faults(finding);
         });
}

// A trial of the tracer says nothing about the wrong answers beside its crash.
bool is_about_other_crash(Control control, const CertificateCell& original,
                          const std::string& fingerprint) {
  bool has_crash = false;
  for (const RunFinding& finding : original.evidence.findings) {
    if (finding.is_crash() && finding.fingerprint == fingerprint) return false;
    has_crash |= finding.is_crash();
  }
  return has_crash && (control == Control::kUntraced || control == Control::kAgain);
}

bool had_faults(const CertificateCell& run) {
  return std::ranges::any_of(run.evidence.faults,
                             [](const FaultTally& fault) { return fault.first != kNever; });
}

std::string control_text(Control control, const ControlCount& count) {
  constexpr const char* kChanges[] = {"without faults", "unchanged", "on ext4", "untraced",
                                      "at a fifth of the rate"};
  std::vector<std::string> notes;
  if (count.other > 0) notes.push_back(fmt::format("{} failed in another way", count.other));
  if (count.undecided > 0) notes.push_back(fmt::format("{} had no verdict", count.undecided));
  if (!count.other_faults.empty()) notes.push_back("with " + count.other_faults);
  return fmt::format("{} of {} {}{}", count.same, counted(count.runs, "run", "runs"),
                     kChanges[static_cast<size_t>(control)],
                     notes.empty() ? "" : fmt::format(" ({})", fmt::join(notes, "; ")));
}

}  // namespace

std::string controls_sentence(const Certificate& certificate, const std::string& fingerprint) {
  std::map<Control, ControlCount> counts;
  const CertificateCell* faultless = nullptr;  // preferably one that had no fault later either
  for (const CertificateCell& run : certificate.cells) {
    if ((faultless == nullptr || (had_faults(*faultless) && !had_faults(run))) &&
        shows_before_any_fault(run, fingerprint))
      faultless = &run;
    const auto& purpose = run.evidence.purpose.control_run;
    if (!run.evidence.purpose.is_diagnostic() || run.status() == Status::kNotRun) continue;
    const auto original = std::ranges::find(certificate.cells, purpose->of, &CertificateCell::id);
    if (original == certificate.cells.end() || !has_finding(*original, fingerprint)) continue;
    if (is_about_other_crash(purpose->control, *original, fingerprint)) continue;
    ControlCount& count = counts[purpose->control];
    count.add(run.evidence, fingerprint);
    if (purpose->control != Control::kNoFaults && run.faults != original->faults)
      count.other_faults = run.faults;
  }
  std::vector<std::string> parts, clauses;
  parts.reserve(counts.size());
  // One run that missed it says nothing, and a few do not outweigh one that showed it.
  for (const auto& [control, count] : counts)
    if (count.same > 0 ||
        (count.runs > 1 && (faultless == nullptr || control != Control::kNoFaults)))
      parts.push_back(control_text(control, count));
  if (faultless != nullptr)
    clauses.push_back(fmt::format("it needs no fault (see {}{})", faultless->id,
                                  had_faults(*faultless) ? ", before its first fault" : ""));
  if (!parts.empty()) clauses.push_back("it showed again in " + listed(parts));
  return fmt::to_string(fmt::join(clauses, "; "));
}

std::string cause_sentence(const Certificate& certificate, const Failure& failure) {
  // Control runs follow fingerprints, and that of a consequence is another finding's.
  const RunFinding& example = failure.example;
  std::string controls =
      example.consequence ? "" : controls_sentence(certificate, example.fingerprint);
  const auto& proven = failure.cause.proven;
  if (!proven) return controls;
  return fmt::format("{}: it showed in {} of {} with that, and in none of {} without{}{}",
                     triggers_text(proven->triggers), failure.cause.failed,
                     counted(proven->met, "run", "runs"), proven->not_met,
                     controls.empty() ? "" : "; ", controls);
}

}  // namespace assay::report
