// Writes episodes from the faults' traits, so that every fault and action meets all the others:
//
//   [a background fault]  begin A  await a moment  begin B on a node involved  hold
//   heal in some order  [C during the recovery]  [restart]
#pragma once

#include "nemesis/schedule/episode_outline.h"

namespace assay {

// Of an action that runs once. The last comes after about five seconds.
inline constexpr int kInterruptionsMax = 9;

// The first fault alone; empty if the pair does not need that. It uses up no choice, so the episode
// that it prepares comes next.
EpisodeScript write_rehearsal(const PairTurn& turn, FairChoices choices);
EpisodeScript write_episode(const PairTurn& turn, FairChoices& choices);

}  // namespace assay
