// The switch for planted bugs (docs/internals/planted-bugs.md). Without ASSAY_PLANTED_BUGS,
// planted() is the constant false and the compiler removes the faulty branches.
//
// Call planted() only from the .cc files listed in cmake/planted.cmake, and never inside a
// RAFT_CHECK, which would print the bug's name.
#pragma once

#include <cstdint>

namespace assay {

// Described in catalog.h, in the same order.
enum class Bug : uint8_t {
  kVoteIgnoresLog,
  kVoteComparesIndexOnly,
  kVoteNeedsTermAndIndex,
  kVoteForgottenInTerm,
  kTermAndVoteInMemory,
  kVoteBeforeSync,
  kOwnVoteNotRecorded,
  kDuplicateVotesCounted,
  kOldVotesCounted,
  kHigherTermReplyIgnored,
  kCommitOlderTermByCounting,
  kPreviousTermUnchecked,
  kCutMatchingTail,
  kConflictingEntryKept,
  kHeartbeatCommitsUnchecked,
  kFollowerAcksOwnTail,
  kBatchSkipsLargeEntry,
  kAppendAckBeforeSync,
  kLeaderCountsUnsynced,
  kWriteErrorIgnored,
  kRejectionIgnored,
  kAckBeforeCommit,
  kWaiterCompletedByIndex,
  kStepDownReportsFailure,
  kForwardRetriedOnNewLeader,
  kForwardAcceptedTwice,
  kGuardCheckedBeforeProposal,
  kForwardAppendedTwice,
  kAbandonedWriteNotApplied,
  kRestoreResetsVersions,
  kAppliedIndexAhead,
  kReadWithoutQuorum,
  kLocalReads,
  kReadBeforeOwnTermCommit,
  kReadBeforeApply,
  kOldHeartbeatConfirmsRead,
  kLeaseCountedInTicks,
  kOldSnapshotInstalled,
  kInstallMerges,
  kLogDroppedTooFar,
  kPartSnapshotLoaded,
  kSnapshotNotSynced,
  kDirectoryNotSynced,
  kLogNotSynced,
  kLogFlushedByTimer,
  kTornEntryAccepted,
  kTornTailFatal,
  kTornTailKept,
  kCorruptionEndsLog,
  kSyncErrorIgnored,
  kPreCandidateKeepsLeader,
  kCompactionDropsDeleteEvent,
  kWatchRewindsOnLaggingNode,
  kWatchProgressAhead,
  kWatchRepeatsAfterBacklog,
  kRestoreLowersRevision,
  kWatchSkipsCompacted,
  kValueLengthWraps,
  kSnapshotTruncatesValues,
  kSnapshotOmitsOldKeys,
  kGuardSeesDeletedKey,
  kRangeStopsAtDeletedKey,
  kTxnChecksLastGuardOnly,
  kNone,
};

#ifdef ASSAY_PLANTED_BUGS

// Enables a bug in the whole process for its lifetime. Create it before any thread of the store.
class ScopedBug {
 public:
  explicit ScopedBug(Bug bug) : previous_(active_) { active_ = bug; }
  ~ScopedBug() { active_ = previous_; }
  ScopedBug(const ScopedBug&) = delete;
  ScopedBug& operator=(const ScopedBug&) = delete;

  static Bug active() { return active_; }

 private:
  static inline Bug active_ = Bug::kNone;
  Bug previous_;
};

// Static, because one program links files compiled with either definition.
static inline bool planted(Bug bug) { return ScopedBug::active() == bug; }

#else

static constexpr bool planted(Bug /*bug*/) { return false; }

#endif

}  // namespace assay
