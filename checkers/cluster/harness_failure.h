// Which part of a history a harness failure may have influenced.
//
// Answers to clients are the store's own whatever the harness does. Node exits and partitions are
// not: an agent that fails stops its node and removes its partitions before the driver notices.
#pragma once

#include "checkers/checker.h"
#include "checkers/history/history.h"

namespace assay {

// The time from which exits, log findings and partitions prove nothing about the store; kNever if
// the harness did not fail.
Nanos harness_suspect_from(const History& history);
// Of a run whose harness failed. A lost host, or a history that breaks off, says when the trouble
// began. Any other failure may have caused an earlier outage too.
Nanos outages_stand_until(const History& history, bool lost_host);

// Whether a checker's verdict stands although a host was lost at that time: any wrong answer, and
// an outage that had lasted too long by then.
bool is_proven_before(const Verdict& checker, Nanos time);

}  // namespace assay
