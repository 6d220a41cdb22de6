#include "results/assessment/symptom.h"

#include <algorithm>
#include <cctype>

#include "checkers/base/formatting.h"

namespace assay {

// A stored finding has no variant, but the kinds of one check differ in their guarantees.
const AnomalyKind& kind_of_finding(const RunFinding& finding) {
  const auto kind = std::ranges::find_if(anomaly_kinds(), [&](const AnomalyKind& one) {
    return one.is_of(finding.check) && one.violates == finding.violates &&
           one.suspects == finding.suspects;
  });
  return kind == anomaly_kinds().end() ? kind_of(finding.check, {}) : *kind;
}

namespace {

std::string named_part(const RunFinding& finding) {
  const std::string path = finding.name().substr(finding.name().find('/') + 1);
  return path.substr(0, path.find('/'));
}

}  // namespace

std::string Symptom::title() const {
  constexpr const char* kTitles[] = {"an acknowledged write was lost",
                                     "stored data is lost or corrupt",
                                     "an update was lost, repeated or wrongly refused",
                                     "the answers fit no single order of writes",
                                     "a read returned a value that was never committed",
                                     "a read returned stale data",
                                     "a list missed an acknowledged write",
                                     "transactions were not isolated",
                                     "the {} workload got an impossible answer",
                                     "a message was lost, repeated or reordered",
                                     "a watch missed, repeated or invented an event",
                                     "a write was acknowledged without a majority",
                                     "two nodes led in one term",
                                     "nodes disagreed about the store's state",
                                     "the view {} did not return the data",
                                     "a backup by `{}` did not restore the data",
                                     "a node crashed or logged a fatal error",
                                     "the store stopped serving",
                                     "the action `{}` failed",
                                     "the check {} failed"};
  static_assert(std::size(kTitles) == static_cast<size_t>(Harm::kOther) + 1);
  return fmt::format(fmt::runtime(kTitles[static_cast<size_t>(harm)]), part);
}

std::string Symptom::headline(const std::string& circumstances) const {
  std::string text = title() + circumstances + ".";
  text[0] = static_cast<char>(std::toupper(text[0]));
  return text;
}

Symptom symptom_of(const RunFinding& finding) {
  using enum Harm;
  const AnomalyKind& kind = kind_of_finding(finding);
  const Harm harm = kind.harm;
  if (harm == kView || harm == kRestore || harm == kAction) return {harm, named_part(finding)};
  if (harm == kCrash) return {harm, finding.fingerprint};
  if (finding.status == Status::kBlocked && harm != kNodesDiffer) return {kOutage, ""};
  if (harm == kWorkload || harm == kOther)
    return {harm, finding.check.substr(finding.check.find('/') + 1)};
  const bool may_be_the_list = harm == kLostWrite || harm == kNoOrder || harm == kStaleRead;
  return {finding.in_list && kind.is_of_content && may_be_the_list ? kList : harm, ""};
}

}  // namespace assay
