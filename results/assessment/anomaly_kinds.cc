#include "results/assessment/anomaly_kinds.h"

#include <algorithm>
#include <vector>

#include "checkers/api/api_variants.h"
#include "checkers/history/fill_records.h"
#include "checkers/messaging/message_findings.h"
#include "checkers/versions/write_tokens.h"
#include "checkers/witness/anomalies.h"

namespace assay {
namespace {

std::vector<AnomalyKind> make_anomaly_kinds() {
  using enum Guarantee;
  using namespace anomaly_variant;
  const GuaranteeSet lost = {kNoSplitBrain, kQuorumWrites, kCommitBeforeAck};
  const GuaranteeSet forked = {kSingleHistory, kNoSplitBrain, kQuorumWrites, kCommitBeforeAck};
  const GuaranteeSet dirty = {kNoSplitBrain, kLinearizableReads, kWeakerReads};
  const GuaranteeSet reads = {kLinearizableReads, kWeakerReads};
  const GuaranteeSet guards = {kConflictDetection, kNoLostUpdates};
  const auto with = [](Guarantee guarantee, GuaranteeSet others) {
    others.insert(guarantee);
    return others;
  };
  const unsigned divergence = kForkedLog | kWrongState, updates = kWrongState | kWrongUpdate;
  const unsigned ordering = kWrongState | kWrongOrder;
  // clang-format off
  return {
      {Harm::kCrash, "node-exits", "", "crash", {kNoCrashes}, {}, kNoDamage, kNodeDown, VariantSuffix::kCrashName},
      {Harm::kNodesDiffer, "member-agreement/invariants", "", "raft-invariant", {kSingleHistory}, lost, kNoDamage, divergence, VariantSuffix::kSlash},
      {Harm::kTwoLeaders, "member-agreement/election-safety", "", "split-brain", {kSingleHistory, kNoSplitBrain}, {}, kNoDamage, divergence},
      {Harm::kNoQuorum, "minority-silence/changes", "", "write-without-quorum", {kQuorumWrites, kCommitBeforeAck}, {}, kNoDamage, kWrongState},
      {Harm::kNodesDiffer, "member-agreement/chains", "", "divergent-history", {kSingleHistory, kConvergence, kNoSplitBrain, kQuorumWrites, kCommitBeforeAck}, {}, kForkedLog, divergence},
      {Harm::kDirtyRead, "dirty-reads", "", "dirty-read", dirty, {}, kForkedLog, kWrongState},
      {Harm::kNoOrder, "one-history", "", "divergent-history", forked, {}, kWrongState, divergence},
      {Harm::kNodesDiffer, "convergence", "", "divergent-history/replicas", {kConvergence}, {}, kWrongState, divergence},
      {Harm::kNoOrder, "revisions/tokens", revisions::kTwoTokens, "write-with-two-tokens", {kUniqueVersions}, {}, kWrongState, kWrongState},
      {Harm::kNoOrder, "revisions/tokens", "", "divergent-history/tokens", {kUniqueVersions}, {}, kWrongState, kWrongState},
      {Harm::kWrongUpdate, "update-chain", "", "lost-update", {kConflictDetection, kNoLostUpdates, kRetryAfterConflict}, {}, kWrongState, kWrongUpdate | kWrongOrder},
      {Harm::kWrongUpdate, "durable", kUpdate, "lost-write/update", {kNoLostUpdates, kRetryAfterConflict}, lost, updates, kWrongUpdate | kWrongOrder},
      {Harm::kDirtyRead, "durable", kUnwrittenValue, "dirty-read", dirty, {}, updates, kWrongOrder},
      {Harm::kStaleRead, "durable", kStaleCopy, "lost-write/stale-copy", reads, {}, updates, kWrongUpdate | kWrongOrder},
      {Harm::kLostWrite, "durable", kOutlived, "lost-write", {kSurvivingWrites}, {}, updates, kWrongUpdate | kWrongOrder},
      {Harm::kLostWrite, "durable", kUndoneDeletion, "undone-deletion", {kSurvivingWrites}, {}, updates, kWrongUpdate | kWrongOrder},
      {Harm::kLostWrite, "durable", "", "lost-write", lost, {}, updates, kWrongUpdate | kWrongOrder},
      {Harm::kDirtyRead, "fill/keys", to_string(CopyFlaw::kUnwritten), "dirty-read", dirty, {}, updates},
      {Harm::kLostWrite, "fill/keys", to_string(CopyFlaw::kLost), "lost-write", lost, {}, updates},
      {Harm::kStaleRead, "fill/keys", kStaleCopy, "lost-write/stale-copy", reads, {}, updates},
      {Harm::kWrongUpdate, "conflicts", "", "wrong-conflict", {kConflictDetection}, {}, updates, kWrongOrder},
      {Harm::kWorkload, "bank", "", "", guards, lost, updates},
      {Harm::kWrongUpdate, "field-ownership", "", "", {kNoLostUpdates}, {}, updates},
      // The holder acted on a stale view of the lock, and did not ask the store to check it.
      {Harm::kWorkload, "lock", kUnguarded, "", {kLinearizableReads, kNoLostUpdates}, {}, updates},
      {Harm::kOutage, "lock", kBlockedVariant, "lock/blocked", {kRetryAfterConflict}, {}, updates},
      {Harm::kWorkload, "lock", "", "", {kNoLostUpdates}, {}, updates},
      {Harm::kWorkload, "object-count", "", "", {kNoLostUpdates}, {}, updates},
      {Harm::kWorkload, "unique-names", "", "", {kNoLostUpdates}, {}, updates},
      {Harm::kWorkload, "reconcile", "", "", {kRetryAfterConflict}},
      {Harm::kStaleRead, "minority-silence/reads", "", "stale-read", {kLinearizableReads}, {}, kNoDamage, kNoDamage, VariantSuffix::kNone, false},
      {Harm::kNoOrder, "revisions/header-revision", kWrite, "revision-decreased", {kUniqueVersions}, {}, kWrongState, kWrongOrder},
      {Harm::kStaleRead, "revisions/header-revision", "", "stale-read", reads, {}, kWrongState, kNoDamage, VariantSuffix::kNone, false},
      {Harm::kLostWrite, "version-order", kLostWrite, "lost-write", lost, {}, ordering, kWrongOrder},
      {Harm::kDirtyRead, "version-order", kUnwrittenValue, "dirty-read", dirty, {}, ordering},
      {Harm::kWrongUpdate, "version-order", kCas, "non-linearizable/cas", guards, forked, ordering},
      {Harm::kStaleRead, "version-order", kRead, "stale-read", reads, {}, ordering},
      {Harm::kNoOrder, "version-order", "", "non-linearizable", {kSingleHistory, kLinearizableReads}, {}, ordering},
      {Harm::kDirtyRead, "linearizable", kUnwrittenValue, "dirty-read", dirty, {}, ordering},
      {Harm::kWrongUpdate, "linearizable", kCas, "non-linearizable/cas", guards, forked, ordering},
      {Harm::kStaleRead, "linearizable", kRead, "stale-read", reads, lost, ordering},
      {Harm::kNoOrder, "linearizable", "", "non-linearizable", reads, forked, ordering},
      {Harm::kStaleRead, "fresh-reads", "", "stale-read", reads, lost, ordering},
      {Harm::kStaleRead, "fill/keys", to_string(CopyFlaw::kStale), "stale-read", reads, lost, ordering},
      {Harm::kNoOrder, "sequential", "", "", reads, forked, ordering},
      {Harm::kNoOrder, "snapshot-reads", "", "", reads},
      {Harm::kNoOrder, "api", api_variant::kRevision, "api/revision", {kSingleHistory, kUniqueVersions}, lost, kWrongState, kWrongOrder},
      {Harm::kStaleRead, "api", api_variant::kStaleRead, "stale-read", reads, {}, ordering},
      {Harm::kWrongUpdate, "api", api_variant::kComparison, "api/comparison", guards, forked, ordering},
      {Harm::kNoOrder, "api", api_variant::kWrite, "api/write", {kSingleHistory}, lost, ordering},
      {Harm::kNoOrder, "api", api_variant::kRead, "api/read", reads, forked, ordering},
      {Harm::kNoOrder, "api", api_variant::kCompaction, "api/compaction", reads, {}, ordering},
      {Harm::kWatch, "api", api_variant::kWatch, "api/watch", {kWatch}, {kSingleHistory}, ordering},
      // A lease that ends before its time takes acknowledged writes with it.
      {Harm::kWorkload, "lease", api_variant::kEarlyExpiry, "lease/early-expiry", {kCommitBeforeAck}, {}, kWrongState},
      {Harm::kWorkload, "lease", api_variant::kRevived, "lease/revived", {kSingleHistory}, {}, kWrongState},
      {Harm::kWorkload, "lease", api_variant::kKeys, "lease/keys", {kSingleHistory}, {}, kWrongState},
      {Harm::kWorkload, "lease", api_variant::kOverdue, "lease/overdue", {kAvailability}, {}, kNodeDown},
      {Harm::kMessages, "log", message_variant::kLost, "log/lost", with(kLog, lost), {}, kWrongState},
      {Harm::kMessages, "log", message_variant::kDivergence, "log/divergence", with(kLog, forked), {}, kWrongState},
      {Harm::kMessages, "log", message_variant::kOffsetReused, "log/offset-reused", with(kLog, forked), {}, kWrongState},
      {Harm::kMessages, "log", message_variant::kDuplicate, "log/duplicate", {kLog, kSingleHistory}, {}, kWrongState},
      {Harm::kMessages, "log", message_variant::kReordered, "log/reordered", {kLog, kSingleHistory}, {}, kWrongState},
      {Harm::kMessages, "log", message_variant::kSkipped, "log/skipped", {kLog}, {}, kWrongState},
      {Harm::kMessages, "log", message_variant::kAborted, "log/aborted", {kLog, kNoSplitBrain}, {}, kWrongState},
      {Harm::kMessages, "log", message_variant::kUnwritten, "log/unwritten", {kLog}, {}, kWrongState},
      {Harm::kStaleRead, "log", message_variant::kStale, "log/stale", {kLinearizableReads}, {kLog}, kWrongState},
      {Harm::kOutage, "log", kBlockedVariant, "log/unread", {kLog}, {}, kNodeDown},
      {Harm::kMessages, "queue", message_variant::kLost, "queue/lost", with(kQueue, lost), {}, kWrongState},
      {Harm::kMessages, "queue", message_variant::kDuplicate, "queue/duplicate", {kQueue}, {}, kWrongState},
      {Harm::kMessages, "queue", message_variant::kReordered, "queue/reordered", {kQueue}, {}, kWrongState},
      {Harm::kMessages, "queue", message_variant::kAborted, "queue/aborted", {kQueue}, {}, kWrongState},
      {Harm::kMessages, "queue", message_variant::kUnwritten, "queue/unwritten", {kQueue}, {}, kWrongState},
      {Harm::kWorkload, "workload/", "", "", {kWorkload}, {}, kWrongState},
      {Harm::kIsolation, "isolation/", "", "", {kIsolation}, lost},
      {Harm::kWatch, "watch/resumable", "", "", {kWatch}, {}, kNoDamage, kExtraEvents},
      {Harm::kWatch, "watch/unique", "", "", {kWatch}, {}, kWrongState, kExtraEvents},
      {Harm::kWatch, "watch/bookmarkable", "", "", {kWatch}, {}, kNoDamage, kMissedEvents},
      {Harm::kWatch, "watch/origin", "", "", {kWatch}, {}, kWrongState},
      {Harm::kWatch, "watch/reliable", anomaly_variant::kGap, "", {kWatch}, {}, kWrongState, kMissedEvents},
      {Harm::kWatch, "watch/reliable", "", "", {kWatch}, {}, kWrongState | kMissedEvents, kMissedEvents},
      {Harm::kWatch, "watch/predecessor", "", "", {kWatch}, {}, kWrongState | kMissedEvents},
      {Harm::kWatch, "watch/agreement", "", "", {kWatch}, {}, kWrongState | kMissedEvents},
      {Harm::kWatch, "watch/atomic", "", "", {kWatch}, {}, kWrongState | kExtraEvents},
      {Harm::kWatch, "watch/compacted", "", "", {kWatch}, {}, kWrongState | kExtraEvents},
      {Harm::kWatch, "watch/", "", "", {kWatch}},
      {Harm::kOutage, "availability", "", "unavailable", {kAvailability}, {}, kNodeDown},
      {Harm::kAction, "actions", "", "action", {}, {}, kNodeDown, kNoDamage, VariantSuffix::kSlash},
      {Harm::kNodesDiffer, "fill/keys", to_string(CopyFlaw::kStuck), "divergent-history/replicas", {kConvergence}, {}, kWrongState},
      {Harm::kOutage, "fill/keys", to_string(CopyFlaw::kRefused), "unavailable", {kAvailability}, {}, kNodeDown},
      {Harm::kOutage, "fill/keys", "", "unavailable", {kCommitBeforeAck}, {kAvailability}, kNodeDown},
      {Harm::kView, "fill/view", "", "view", {}, {}, kWrongState, kNoDamage, VariantSuffix::kSlash},
      {Harm::kRestore, "fill/restore", "", "restore", {}, {}, kNoDamage, kNoDamage, VariantSuffix::kSlash},
      {Harm::kUnreadable, "readable", kLostWrite, "unreadable", {kCommitBeforeAck, kAvailability}},
      {Harm::kOutage, "readable", kRead, "unreadable", {kCommitBeforeAck}, {kAvailability}, kNodeDown},
      {Harm::kOutage, "readable", "", "unavailable", {kCommitBeforeAck}, {kAvailability}, kNodeDown},
      {Harm::kOutage, "member-agreement/convergence", "", "unavailable", {kConvergence}, {kAvailability}, kNodeDown | kForkedLog},
      {},
  };
  // clang-format on
}

}  // namespace

const std::vector<AnomalyKind>& anomaly_kinds() {
  static const std::vector<AnomalyKind> kinds = make_anomaly_kinds();
  return kinds;
}

const AnomalyKind& kind_of(std::string_view check, std::string_view variant) {
  for (const AnomalyKind& kind : anomaly_kinds())
    if (kind.is_of(check) && (kind.variant.empty() || kind.variant == variant)) return kind;
  return anomaly_kinds().back();
}

bool has_rules(std::string_view checker) {
  return std::ranges::any_of(anomaly_kinds(), [&](const AnomalyKind& kind) {
    return kind.check.starts_with(checker) && kind.check.substr(checker.size()).starts_with('/');
  });
}

}  // namespace assay
