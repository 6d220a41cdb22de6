#include "checkers/cluster/harness_failure.h"

#include <algorithm>

#include "checkers/history/vocabulary.h"

namespace assay {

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
  return (end == phases.end() ? history.end_time() : end->begin) - kDetectionDelay;
}

}  // namespace assay
