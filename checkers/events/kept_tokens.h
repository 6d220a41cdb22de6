// The claim no_op_keeps_token: a write of the value that a key already has may leave its token as
// it is. Such a write observes a state, like a read. A response does not say whether a write was
// one, so this finds the writes that can have been; all others must have made a new token.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "checkers/events/key_events.h"

namespace assay {

inline constexpr std::string_view kKeptTokenHint =
    "if a write that changes nothing keeps its version token in this store, claim "
    "no_op_keeps_token";

// Sets KeyEvent::may_be_no_op, whatever the history claims. Where a transaction returned one
// revision for all of its keys, a key that it may have left alone has no known token.
void mark_possible_no_ops(const History& history, KeyTrack& track);

// By operation: whether one of its writes is so marked. All are false without the claim.
std::vector<bool> possible_no_ops(const History& history);

// Whether the history lacks the claim, and the witness rests on a write that it would allow.
bool shows_kept_token(const History& history, Symbol key, std::span<const KeyEvent> witness);

}  // namespace assay
