#include "checkers/cluster/harness_failure.h"

#include <algorithm>

#include "checkers/history/vocabulary.h"

namespace assay {

static bool has_end(const History& history) {
  return std::ranges::count(phase_changes(history), "end", &PhaseChange::phase) > 0;
}

Nanos outages_stand_until(const History& history, bool lost_host) {
  return lost_host || !has_end(history) ? harness_suspect_from(history) : Nanos{};
}

Nanos harness_suspect_from(const History& history) {
  // The heartbeat timeout (5 s), one heartbeat interval, and the time to end the run.
  constexpr Nanos kDetectionDelay = seconds(8);
  const std::string why = ended_early(history);
  if (why.empty()) return kNever;
  const std::vector<PhaseChange> phases = phase_changes(history);
  const auto end = std::find_if(phases.begin(), phases.end(),
                                [](const PhaseChange& change) { return change.phase == "end"; });
  // A history without an end could not be written, for example because the disk was full.
  if (end != phases.end() && !why.starts_with("the harness failed")) return kNever;
  if (history.size() == 0) return Nanos{};  // the set-up failed
  Nanos from = (end == phases.end() ? history.end_time() : end->begin) - kDetectionDelay;
  // A soak waits much longer for a host.
  for (const auto& [line, position] : history.observations())
    if (line.f == f::host && line.value["silent"].is_string() && line.time >= from)
      from = std::min(from, line.time - Nanos{std::max<int64_t>(0, line.value.int_or("stall", 0))});
  return from;
}

bool is_proven_before(const Verdict& checker, Nanos time) {
  if (checker.word() != Word::kBlocked) return checker.word() == Word::kInvalid;
  return time == kNever ||
         std::ranges::any_of(checker.anomalies,
                             [=](const Anomaly& one) { return one.end < time; }) ||
         std::ranges::any_of(checker.children,
                             [=](const Verdict& part) { return is_proven_before(part, time); });
}

}  // namespace assay
