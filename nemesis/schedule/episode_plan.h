// The episodes that a run has besides its named sequences: a script's, or pairs to generate from.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "nemesis/schedule/episode_script.h"

namespace assay {

// The second fault meets the first, or the recovery from it. Indexes of EpisodePlan::faults.
struct FaultPair {
  size_t first, second;
  bool is_named = false;  // by more than "all"
};

inline std::string pair_name(std::string_view first, std::string_view second) {
  return std::string(first).append("+").append(second);
}

struct EpisodePlan {
  std::vector<EpisodeFault> faults;  // all of the run
  std::vector<FaultPair> pairs;
  std::vector<EpisodeScript> scripts;  // instead of pairs; they run in turn

  std::vector<std::string> moments;  // that the target names
  std::vector<std::string> covered;  // pairs and moments, by other runs

  bool empty() const { return pairs.empty() && scripts.empty(); }
  std::string name_of(const FaultPair& pair) const {
    return pair_name(faults[pair.first].kind(), faults[pair.second].kind());
  }
};

// Whether a store that survives each of two faults must also survive both.
inline bool may_meet(const EpisodeFault& a, const EpisodeFault& b) {
  return a.nemesis != b.nemesis &&
         !(a.nemesis->traits().destroys_a_copy() && b.nemesis->traits().destroys_a_copy());
}

}  // namespace assay
