// Which deletes of one key each of its writes had seen, by the rule in contested_register.h.
//
// A value names its write, but an absence names no delete: the node may have had nothing yet, or an
// older delete. So an absence shows a delete only if the node had returned a value before, and
// every other delete that has begun was seen by the values that it had returned.
#pragma once

#include <span>
#include <vector>

#include "checkers/events/key_events.h"
#include "checkers/invariants/witnesses.h"

namespace assay {

struct Recreation {
  const KeyEvent* write;
  std::vector<const KeyEvent*> sightings;  // the last reads that showed its node a delete
};

// The acknowledged writes of values that had seen all of `deletes`, by invocation. There is none if
// the outcome of a delete is unknown, because it may take effect at any time.
std::vector<Recreation> writes_after_all(std::span<const KeyEvent* const> deletes,
                                         const KeyTrack& track, const History& history,
                                         const Witnesses& witnesses);

}  // namespace assay
