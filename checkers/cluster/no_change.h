// Whether a history shows a store that never changed, so that any model accepts it.
#pragma once

#include "checkers/history/history.h"

namespace assay {

// True if changes were attempted, none was acknowledged, and no read shows that an indeterminate
// one took effect. Removing from an empty state is no change. Operations that no built-in model
// knows count as changes.
bool no_change_took_effect(const History& history);

}  // namespace assay
