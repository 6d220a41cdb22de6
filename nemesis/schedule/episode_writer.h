// Writes episodes from the faults' traits, so that every fault and action meets all the others:
//
//   [a background fault]  begin A  await a moment  begin B on a node involved  hold
//   heal in some order  [C during the recovery]  [restart]
#pragma once

#include <map>
#include <string>
#include <vector>

#include "nemesis/schedule/episode.h"
#include "nemesis/schedule/episode_plan.h"
#include "workloads/gen/deck.h"

namespace assay {

// Of an action that runs once. The last comes after about five seconds.
inline constexpr int kInterruptionsMax = 9;

// Random choices that go through all their outcomes before one comes again, because a run has time
// for few episodes.
class FairChoices {
 public:
  explicit FairChoices(Rng rng) : rng_(rng) {}

  template <typename T>
  T among(const std::string& question, const std::vector<T>& outcomes) {
    return outcomes[below(question, outcomes.size())];
  }
  bool chance(const std::string& question, size_t times, size_t of) {
    return below(question, of) < times;
  }
  Rng& rng() { return rng_; }

 private:
  size_t below(const std::string& question, size_t count);

  Rng rng_;
  std::map<std::pair<std::string, size_t>, Deck<size_t>> decks_;
};

enum class PairState : uint8_t { kUntried, kMissedOnce, kTried };

struct PairTurn {
  const EpisodePlan& plan;
  FaultPair pair;
  const EpisodeContext& shared;
  int64_t rate;  // of the load
  PairState state;
};

// The first fault alone; empty if the pair does not need that. It uses up no choice, so the episode
// that it prepares comes next.
EpisodeScript write_rehearsal(const PairTurn& turn, FairChoices choices);
EpisodeScript write_episode(const PairTurn& turn, FairChoices& choices);

}  // namespace assay
