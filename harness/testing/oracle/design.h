// What a seed decides about a model store: its shape, its claims, its harmless quirks and its flaw.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkers/base/time.h"
#include "checkers/claims/claim_types.h"

namespace assay::oracle {

enum class Shape : uint8_t {
  kOneNode,
  kPrimary,     // the first node leads for ever, and the others forward to it
  kQuorum,      // an elected leader, to which the others forward
  kLeaderOnly,  // the same, but the others refuse
  kEveryNode,   // each accepts writes, and they converge (conflicts.cc)
};
enum class Data : uint8_t { kKeys, kTransactions, kLog, kQueue };

enum class FlawEffect : uint8_t {
  kLose,
  kCorrupt,
  kRepeat,
  kRefuse,
  kHang,
  kStall,  // it refuses for longer than allowed, and then recovers
  kSpin,   // the same, while its threads overload the host
  kStopReplicating,
  kExit,
  kWriteAlone,  // a node without a quorum acknowledges writes
  kStale,       // a read gets the first answer that its key ever had
};
enum class FlawScope : uint8_t { kAll, kOneNode, kSomeKeys, kOneKind };
enum class FlawTrigger : uint8_t {
  kAlways,
  kRestart,
  kFailover,
  kPartition,  // a node is silent, for whatever reason
  kRestore,
  kCut,  // two nodes run, and do not hear each other
  kPause,
};

struct Flaw {
  FlawEffect effect;
  FlawScope scope;
  FlawTrigger trigger;
  int node = 0;
  bool first_run_only = false;     // as a rare bug
  bool spares_mismatches = false;  // a compare-and-set that would not match is still answered
  bool trickles = false;           // one request in ten is still served
  bool is_brief = false;           // it ends after two seconds, and the design's sequel begins
};

// A flaw that shows only if one required item of the inventory is tested, and then for certain.
enum class ItemFlaw : uint8_t {
  kNone,
  kIgnoresDeletes,
  kCutsLargeValues,
  kLastShardForgets,  // once its leader has crashed
  kSigtermForgets,    // once a leader has been shut down in order
};

struct Quirks {
  Nanos start_up;
  int catch_up_rate = 0;  // entries per second; 0: at once
  Nanos service_time;
  Nanos election = milliseconds(300);  // the claimed minimum; an election takes several
  int refusal_percent = 0;
  bool cached_reads = false;  // stale reads are up to 3 s older still, on every node
  bool revision_gaps = false;
  bool host_hiccups = false;     // too short to explain an outage
  bool cpu_quota = false;        // spinning exhausts it; a correct store is starved once, by others
  bool plain_elections = false;  // a node that reaches only a follower keeps deposing the leader
  // A node that returns serves at first, and deposes the leader when its timer fires. The store has
  // an action that only a leader can do.
  bool late_elections = false;
};

enum class VoterSource : uint8_t { kStatusList, kRoles, kMemberList };

inline constexpr int kVoters = 3;
inline constexpr int kPlannedExitCode = 75;

// Further replicas in each group, which do not vote.
struct NonVoters {
  int count = 0;
  bool are_spares = false;    // they have no log
  bool refuse = false;        // instead of forwarding
  bool are_promoted = false;  // in place of a silent voter, and now and then without a reason
  VoterSource source = VoterSource::kStatusList;
};

// How the profile injects faults.
enum class Schedule : uint8_t {
  kPaced,
  kFlappingNode,     // a first test case also pauses the last node on a short, fixed timer
  kLongPartitions,   // a first test case also holds partitions for longer than an outage may last
  kFollowerCrashes,  // no crash is aimed at the leader
};

// Each shows for certain, but only in a run with a fill.
enum class CopyBug : uint8_t {
  kNone,
  kLosesColdKeys,
  kTornBackup,      // although it claims one instant
  kOutdatedBackup,  // although it claims to be fresh
  kBackupIsCutShort,
  kViewLags,  // although it claims to be synchronous
  kViewStops,
  kBackupSkipsCas,  // the keys whose last change was one
  kBackupSkipsWorkload,
  kBackupIsEmpty,
  kViewSkipsWorkload,
  kRestoredViewStops,
  kImportSticks,       // after a crash
  kDeletedKeysReturn,  // those of an earlier segment's workload
  kLastActionForgets,  // the call that follows the final reads
  kViewTrickles,       // after a crash, nine in ten requests fail
  kImportTrickles,
};

struct Copies {
  bool lists = false;
  bool loads = false;  // one key after the other, so that a failure leaves a part
  bool has_view = false;
  Nanos view_lag;
  Nanos backup_time;  // 0: it takes no backups
  Nanos backup_lag;
  bool copies_key_by_key = false;
  CopyBug flaw = CopyBug::kNone;
  Nanos list_time_per_key = {};      // of the whole store; lists are served one at a time
  bool view_repeats_rows = false;    // it adds a key's new row long before it drops the old one
  bool only_first_has_data = false;  // so its backups are for the leader, which never changes
};

enum class Retries : uint8_t {
  kNever,
  kSafe,    // the store answers a repeated request with its first result
  kUnsafe,  // it claims so, and applies the request again
};
enum class Stuck : uint8_t { kNever, kHangs, kFailsChanges, kHangsForOneNode };

// Of a store whose clients are programs.
struct Clients {
  bool route = false;  // to another node, if theirs refuses or is silent
  bool can_hold = false;
  Retries retries = Retries::kNever;
  Stuck stuck = Stuck::kNever;  // what becomes of a run's first program after some seconds
};

// Each shows for certain under partitions and crashes, in a workload with cold keys.
enum class ConflictBug : uint8_t {
  kNone,
  kArrivalOrder,      // a change that arrives replaces any other
  kForgetsDeletions,  // a node that was away brings its old values back
  kOldestWins,
  kForgetsOnRestart,  // every node, all that it had
  kNeedsPeer,         // although it claims to be always available
  kStaysDown,         // the first node that restarts never serves again, but has lost nothing
  kDropsAdds,         // those that a peer has missed
  // The test sets these two itself.
  kForeignTombstones,   // a node drops a write if it has the tombstone of another node
  kSecondDeleteSticks,  // every node drops a write once the key has been deleted twice
};

struct Conflicts {
  bool always_available = false;  // else a node that hears no peer refuses
  bool merges = false;            // it has sets and counters
  bool relays = false;            // a node passes on the changes of others too
  bool deletes_win = false;       // over concurrent writes, as far as stamps allow
  int64_t skew = 0;               // of each node's stamps over those of the one before
  Nanos gossip;                   // between two exchanges
  ConflictBug flaw = ConflictBug::kNone;
};

// Some operations fail from a while after a node has gone until it is back. Where every node
// writes, they fail on a node that is alone. Elsewhere they fail on all, unless the leader has
// changed.
struct AbsenceFlaw {
  std::vector<std::string> refused;
  Nanos after;
};

struct Design {
  Shape shape;
  Data data;
  Durability durability;
  bool stale_reads = false;
  bool tokens = false;
  bool status = false;
  Quirks quirks;
  std::optional<Flaw> flaw;
  Schedule schedule = Schedule::kPaced;
  int shards = 1;
  int routers = 0;  // the last nodes; if there are any, only they serve clients
  bool deletes = false;
  int64_t value_bytes_max = 0;
  ItemFlaw item_flaw = ItemFlaw::kNone;
  bool broken_client = false;  // it exits at a cas, and at times misses a request as it restarts
  bool refuses_largest_value = false;  // and leaves the first such write unanswered
  bool joins_hang = false;             // from the second one on, after a change of leader
  bool never_joins = false;            // as if its commands were wrong
  bool joiners_panic = false;          // a node that has lost its data aborts at each start
  NonVoters non_voters = {};
  bool changes_members = false;  // and loses some requests for that
  bool rejoins = false;          // a removed node that still runs comes back by itself
  bool no_op_keeps_token = false;
  bool exits_on_purpose = false;  // when a node has lost its leader
  std::string sides;              // of a long partition in a first test case: "n1+n4/n2+n3"

  Copies copies = {};
  Conflicts conflicts = {};
  std::optional<Clients> clients;
  // Conditional writes fail while any node is away. Only the workloads that have them can tell.
  bool guards_need_all = false;
  std::optional<AbsenceFlaw> absence;
  // Beside `flaw`. In each run, the first one to be triggered hides the others.
  std::vector<Flaw> rivals = {};  // NOLINT(readability-redundant-member-init): optional
  std::optional<Flaw> sequel = std::nullopt;

  Retries retries() const { return clients ? clients->retries : Retries::kNever; }
  bool is_correct() const {
    return !flaw && !guards_need_all && !absence && retries() != Retries::kUnsafe;
  }
  int replicas() const { return shape == Shape::kOneNode ? 1 : kVoters + non_voters.count; }
  int nodes() const { return shards * replicas() + routers; }
  bool elects() const { return shape == Shape::kQuorum || shape == Shape::kLeaderOnly; }
  bool shows_leader() const { return status || !elects(); }
};

Design draw_design(uint64_t seed);
// A store with more declarations. Its `flaw`, if it has one, is a crash that is known.
Design draw_design_with_items(uint64_t seed);
// A store that elects, and whose members, votes or links change.
Design draw_changing_design(uint64_t seed);
Design draw_design_with_copies(uint64_t seed);
// A store with backups. Its flaw, if any, is of the later CopyBugs or begins with a restore.
Design draw_design_with_restores(uint64_t seed);
// A store whose client programs may route, retry or get stuck.
Design draw_design_with_clients(uint64_t seed);
// A store that converges. Its flaw, if any, is a ConflictBug.
Design draw_converging_design(uint64_t seed);
std::string to_string(const Design& design);

}  // namespace assay::oracle
