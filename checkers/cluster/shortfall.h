// The one way in which a checker reports a lack of progress, and the excuses for it.
#pragma once

#include <string>
#include <vector>

#include "checkers/checker.h"
#include "checkers/cluster/headroom.h"
#include "checkers/timeline/owed.h"

namespace assay {

// Among the counts of a verdict that an excuse has left undecided.
inline constexpr std::string_view kExcusedGapAt = "excused gap at ms";

struct Shortfall {
  std::string what;  // a sentence
  Nanos begin, end;
  std::vector<std::string> nodes;  // empty: it is about the whole store
  Symbol kind;                     // of request; empty: all
  Headroom headroom = Headroom::kUnproven;
};

// BLOCKED, or UNKNOWN with an excuse if a recorded cause outside the store explains all of it.
void report_shortfall(const History& history, const Shortfall& shortfall, Verdict& verdict);

// For a part of the final audit that was not met. It is violated if the store was whole and made no
// progress for longer than `allowed`, and otherwise undecided.
void report_unmet(const History& history, const ClusterTimeline& timeline, Shortfall shortfall,
                  Nanos allowed, Verdict& verdict);

// A node that has crashed and stays down leaves its own audit undecided. It does not excuse a
// majority that must serve without it, or a known crash would hide their outage. If one stands at
// `time`, with `node` in it unless that is empty, the crash counts as healed from when it stood.
ClusterTimeline apart_from_crashed_peers(const History& history, ClusterTimeline timeline,
                                         Symbol node, Nanos time);

// For a node that was slow to serve after its last restart or action: names that, the time that it
// took, and the claim that allows it. Adds nothing for any other node.
void advise_on_slow_return(const History& history, Symbol node, Verdict& verdict);

Excuse backoff_excuse(const std::string& observation, const FaultInterval& backoff);

// Those that have explained no shortfall of this verdict yet.
void report_stuck_clients(const History& history, Verdict& verdict);

}  // namespace assay
