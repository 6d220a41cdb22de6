// Vocabulary: the words that the nemesis, the observer and the header use in a history, and their
// typed readers. Writers (nemesis, observer, plan) and readers (checkers, reports) meet only here.
// `assay schema history-line` and `history-header` describe the lines and their fields.
//
// The certain interval of a fault: from the completion of its start to the invocation of its stop.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/fault_effect.h"
#include "checkers/history/history.h"

namespace assay {

namespace f {
inline const Symbol chain{"chain"}, start{"start"}, phase{"phase"}, proof{"proof"};
inline const Symbol list{"list"}, compact{"compact"}, usage{"usage"};
inline const Symbol message{"message"}, role{"role"}, invariant{"invariant"};
}  // namespace f

inline constexpr std::string_view kMembershipFault = "membership", kUpgradeFault = "upgrade";
inline constexpr std::string_view kJoinAction = "join";  // the second half of a membership change
inline constexpr std::string_view kCorruptionFault = "corruption";
inline constexpr const char* kDiskDelayFault = "disk-delay";
inline constexpr const char* kCorruptionFiles = "corruption.files";  // a setting

// "partition" for start-partition; empty when f is not of that form.
std::string_view started_fault(Symbol f);
std::string_view stopped_fault(Symbol f);
Symbol start_of(std::string_view kind);
Symbol stop_of(std::string_view kind);

// Who votes in a group, as bit masks over the header's nodes: any set between the two.
struct VoterRange {
  int group = 0;
  uint64_t certain = 0;
  uint64_t possible = 0;
  friend bool operator==(const VoterRange&, const VoterRange&) = default;
};

// One fault as it was in force, read from the pairs of starts and stops.
struct FaultInterval {
  std::string kind;
  std::string shape;
  std::vector<Symbol> victims;
  std::vector<std::pair<Symbol, Symbol>> cut;  // directed: packets from first to second are lost
  std::vector<std::pair<Symbol, Symbol>> delayed;  // directed: packets come late
  std::vector<std::pair<Symbol, Symbol>> faulty;   // directed: some are lost, connections break
  bool of_links() const { return !cut.empty() || !delayed.empty() || !faulty.empty(); }
  bool installed = false;
  bool bit = false;
  bool healed = false;
  bool completed = false;  // the start has a completion; without it nobody knows what is cut
  std::string evidence;
  Nanos asked;               // invocation of the start
  Nanos begin = kNever;      // certain: completion of the start
  Nanos end = kNever;        // certain: invocation of the stop; kNever when never healed
  Nanos healed_at = kNever;  // completion of the stop: of the last, where victims had their own
  // Victims that were healed before the others: the completion of their stop.
  std::vector<std::pair<Symbol, Nanos>> back;
  // From when on it no longer holds this victim; healed_at unless it was back earlier.
  Nanos healed_at_of(Symbol victim) const;
  // Of a membership change: the members during its certain interval; empty: not known. In the rest
  // of [asked, healed_at] a victim may or may not be one. At all other times every node is.
  std::vector<Symbol> members;
  FaultEffect effect = FaultEffect::kOther;  // of its kind (fault_traits.h)
  bool acks_pass = false;  // of a cut: it loses only messages, so the links back keep working
  // Each set of voters that may have been current meanwhile. In a group without any, all members vote.
  std::vector<VoterRange> voters;
  bool planned = false;  // of an exit: as in NodeExit
  bool knows_members(Nanos from, Nanos to) const {
    return !members.empty() && begin <= from && to <= end;
  }
};
std::vector<FaultInterval> fault_intervals(const History& history);

// The same, and the nodes that ended without being asked to, as kind "exit": from the exit until
// the node answers the observer again. Planned exits count once between two steps of the nemesis,
// and where they last past the next.
std::vector<FaultInterval> outages(const History& history);

// A status line; -1 and empty where the node did not say.
struct StatusSample {
  Symbol node;
  std::string_view role;  // "leader", "follower", "candidate", "down", …
  int64_t term = -1;
  Symbol leader;
  int64_t commit = -1;
  int64_t applied = -1;
  Symbol chain;
  int64_t at = -1;
  Nanos time;
  std::vector<Symbol> voters;
  bool reachable() const { return role != "down"; }
};
std::optional<StatusSample> status_sample(const Observation& observation);
std::vector<StatusSample> status_samples(const History& history);

struct ChainLine {
  Symbol node;
  int64_t from = 0;  // index of the first hash
  std::vector<Symbol> hashes;
  Nanos time;
};
std::vector<ChainLine> chain_lines(const History& history);

struct NodeExit {
  Symbol node;
  int64_t code = -1;   // -1: none, a signal ended it
  int64_t signal = 0;  // 0: none
  bool expected = false;
  Nanos time;
  bool planned = false;
};
std::vector<NodeExit> node_exits(const History& history);

struct LogLine {
  Symbol node;
  std::string_view line;
  std::string_view finding;
  Nanos time;
};
std::vector<LogLine> log_lines(const History& history);

struct PhaseChange {
  std::string_view phase;
  Nanos begin;
};
std::vector<PhaseChange> phase_changes(const History& history);
// Of a run that did not go to its end: why, as a sentence. Empty for one that did, and for a
// history that knows no phases.
std::string ended_early(const History& history);
// Whether its load ended at a proven anomaly.
bool failed_fast(const History& history);

// What the header says of time; zero where it does not.
struct Timing {
  Nanos election_timeout_min;
  Nanos op_timeout;
  Nanos lead_in;
  Nanos load;
  Nanos recovery;
};
Timing timing_of(const HistoryHeader& header);

// The counters that a header's `thresholds` may set: K17's, and the bounds of availability
// (gap_ms_max), reconcile (attempts_max) and lock (lock_ms_max).
inline constexpr std::string_view kThresholds[] = {
    "ok_per_f",      "conflicts_percent", "faults_bitten", "ok_under_fault",
    "ok_after_heal", "final_ok",          "gap_ms_max",    "attempts_max",
    "lock_ms_max",   "pairs_reached",     "faults_reached"};
// One of them: the header's, else the fallback.
int64_t threshold_of(const HistoryHeader& header, std::string_view name, int64_t fallback);

// Whether a kind of fault is the store's own.
bool is_own_fault(const HistoryHeader& header, std::string_view kind);

// The phase of a client operation: "", "recovery" or "final".
std::string_view phase_of(const Operation& operation);

// Time during which the driver itself was stalled (host lines), longest first.
struct HostStall {
  Nanos begin;
  Nanos end;
};
std::vector<HostStall> host_stalls(const History& history, Nanos longer_than);

// Nodes that stand in a clique of mutual, live, unpaused links of more than half of the voters
// during all of [from, to], in the header's order; empty when there is none. Conservative: a link
// with a delay or another fault may be too slow for a leader, and is taken for none; a fault counts
// from its asking to the completion of its heal (of a killed or paused node: its own heal),
// and one without completion may be anything. Without claims.failover, the first node must be in it.
std::vector<Symbol> connected_majority(const HistoryHeader& header,
                                       const std::vector<FaultInterval>& faults, Nanos from,
                                       Nanos to);

// The spans of [0, end] in which such a majority stands, with its members; adjacent ones differ in
// members.
struct MajoritySpan {
  Nanos begin;
  Nanos end;
  std::vector<Symbol> members;
};
std::vector<MajoritySpan> majority_spans(const HistoryHeader& header,
                                         const std::vector<FaultInterval>& faults, Nanos end);

}  // namespace assay
