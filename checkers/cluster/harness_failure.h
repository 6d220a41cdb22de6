// Which part of a history a harness failure may have influenced.
//
// Answers to clients are the store's own whatever the harness does. Node exits and partitions are
// not: an agent that fails stops its node and removes its partitions before the driver notices.
#pragma once

#include "checkers/history/history.h"

namespace assay {

// The time from which exits, log findings and partitions prove nothing about the store; kNever if
// the harness did not fail.
Nanos harness_suspect_from(const History& history);

}  // namespace assay
