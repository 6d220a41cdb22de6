// The episode of faults that preceded a violation. It is context, not a proven cause, and changes
// no verdict or fingerprint.
#pragma once

#include <string>

#include "checkers/checker.h"
#include "checkers/history/vocabulary.h"

namespace assay {

struct PrecedingEpisode {
  std::string sentence;  // empty: no episode came before
  Value script;          // its steps; null if the history does not have them
};

// "n1 and n2 lost power"
std::string fault_clause(const HistoryHeader& header, const FaultInterval& fault);

// Of the violation that decides the run's verdict.
PrecedingEpisode episode_context(const History& history, const Verdict& run);

// Gives each violation in the tree its sentence as a fact, because certificates read no history.
void note_episodes(const History& history, Verdict& run);

// The sentence for this index in `node.anomalies`, or for 0 if there are none. Only the first
// anomaly of each variant has one.
std::string noted_episode(const Verdict& node, size_t anomaly = 0);

}  // namespace assay
