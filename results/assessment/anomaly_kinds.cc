#include "results/assessment/anomaly_kinds.h"

#include <algorithm>
#include <vector>

#include "checkers/anomalies.h"
#include "checkers/api/api_variants.h"
#include "checkers/history/fill_records.h"
#include "checkers/messaging/message_findings.h"
#include "checkers/versions/write_tokens.h"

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
      {"node-exits", "", "crash", "", {kNoCrashes}, {}, kNoDamage, kNodeDown, VariantSuffix::kCrashName},
      {"member-agreement/invariants", "", "raft-invariant", "raft-invariant", {kSingleHistory}, lost, kNoDamage, divergence, VariantSuffix::kSlash},
      {"member-agreement/election-safety", "", "split-brain", "", {kSingleHistory, kNoSplitBrain}, {}, kNoDamage, divergence},
      {"minority-silence/changes", "", "write-without-quorum", "", {kQuorumWrites, kCommitBeforeAck}, {}, kNoDamage, kWrongState},
      {"member-agreement/chains", "", "divergent-history", "", {kSingleHistory, kConvergence, kNoSplitBrain, kQuorumWrites, kCommitBeforeAck}, {}, kForkedLog, divergence},
      {"dirty-reads", "", "dirty-read", "", dirty, {}, kForkedLog, kWrongState},
      {"one-history", "", "divergent-history", "", forked, {}, kWrongState, divergence},
      {"convergence", "", "divergent-history/replicas", "divergent-history", {kConvergence}, {}, kWrongState, divergence},
      {"revisions/tokens", revisions::kTwoTokens, "write-with-two-tokens", "", {kUniqueVersions}, {}, kWrongState, kWrongState},
      {"revisions/tokens", "", "divergent-history/tokens", "divergent-history", {kUniqueVersions}, {}, kWrongState, kWrongState},
      {"update-chain", "", "lost-update", "", {kConflictDetection, kNoLostUpdates, kRetryAfterConflict}, {}, kWrongState, kWrongUpdate | kWrongOrder},
      {"durable", kUpdate, "lost-write/update", "lost-write", {kNoLostUpdates, kRetryAfterConflict}, lost, updates, kWrongUpdate | kWrongOrder},
      {"durable", kUnwrittenValue, "dirty-read", "lost-write", dirty, {}, updates, kWrongOrder},
      {"durable", "", "lost-write", "", lost, {}, updates, kWrongUpdate | kWrongOrder},
      {"fill/keys", to_string(CopyFlaw::kUnwritten), "dirty-read", "", dirty, {}, updates},
      {"fill/keys", to_string(CopyFlaw::kLost), "lost-write", "", lost, {}, updates},
      {"conflicts", "", "wrong-conflict", "", {kConflictDetection}, {}, updates, kWrongOrder},
      {"bank", "", "", "", guards, lost, updates},
      {"field-ownership", "", "", "", {kNoLostUpdates}, {}, updates},
      // The holder acted on a stale view of the lock, and did not ask the store to check it.
      {"lock", kUnguarded, "", "", {kLinearizableReads, kNoLostUpdates}, {}, updates},
      {"lock", kBlockedVariant, "lock/blocked", "lock", {kRetryAfterConflict}, {}, updates},
      {"lock", "", "", "", {kNoLostUpdates}, {}, updates},
      {"object-count", "", "", "", {kNoLostUpdates}, {}, updates},
      {"unique-names", "", "", "", {kNoLostUpdates}, {}, updates},
      {"reconcile", "", "", "", {kRetryAfterConflict}},
      {"minority-silence/reads", "", "stale-read", "", {kLinearizableReads}},
      {"revisions/header-revision", kWrite, "revision-decreased", "stale-read", {kUniqueVersions}, {}, kWrongState, kWrongOrder},
      {"revisions/header-revision", "", "stale-read", "", reads, {}, kWrongState},
      {"version-order", kLostWrite, "lost-write", "non-linearizable", lost, {}, ordering, kWrongOrder},
      {"version-order", kUnwrittenValue, "dirty-read", "non-linearizable", dirty, {}, ordering},
      {"version-order", kCas, "non-linearizable/cas", "non-linearizable", guards, forked, ordering},
      {"version-order", kRead, "stale-read", "non-linearizable", reads, {}, ordering},
      {"version-order", "", "non-linearizable", "", {kSingleHistory, kLinearizableReads}, {}, ordering},
      {"linearizable", kUnwrittenValue, "dirty-read", "non-linearizable", dirty, {}, ordering},
      {"linearizable", kCas, "non-linearizable/cas", "non-linearizable", guards, forked, ordering},
      {"linearizable", kRead, "stale-read", "non-linearizable", reads, lost, ordering},
      {"linearizable", "", "non-linearizable", "", reads, forked, ordering},
      {"fresh-reads", "", "stale-read", "non-linearizable", reads, lost, ordering},
      {"fill/keys", to_string(CopyFlaw::kStale), "stale-read", "", reads, lost, ordering},
      {"sequential", "", "", "", reads, forked, ordering},
      {"snapshot-reads", "", "", "", reads},
      {"api", api_variant::kRevision, "api/revision", "", {kSingleHistory, kUniqueVersions}, lost, kWrongState, kWrongOrder},
      {"api", api_variant::kStaleRead, "stale-read", "", reads, {}, ordering},
      {"api", api_variant::kComparison, "api/comparison", "", guards, forked, ordering},
      {"api", api_variant::kWrite, "api/write", "", {kSingleHistory}, lost, ordering},
      {"api", api_variant::kRead, "api/read", "", reads, forked, ordering},
      {"api", api_variant::kCompaction, "api/compaction", "", reads, {}, ordering},
      {"api", api_variant::kWatch, "api/watch", "", {kWatch}, {kSingleHistory}, ordering},
      // A lease that ends before its time takes acknowledged writes with it.
      {"lease", api_variant::kEarlyExpiry, "lease/early-expiry", "", {kCommitBeforeAck}, {}, kWrongState},
      {"lease", api_variant::kRevived, "lease/revived", "", {kSingleHistory}, {}, kWrongState},
      {"lease", api_variant::kKeys, "lease/keys", "", {kSingleHistory}, {}, kWrongState},
      {"lease", api_variant::kOverdue, "lease/overdue", "", {kAvailability}, {}, kNodeDown},
      {"log", message_variant::kLost, "log/lost", "", with(kLog, lost), {}, kWrongState},
      {"log", message_variant::kDivergence, "log/divergence", "", with(kLog, forked), {}, kWrongState},
      {"log", message_variant::kOffsetReused, "log/offset-reused", "", with(kLog, forked), {}, kWrongState},
      {"log", message_variant::kDuplicate, "log/duplicate", "", {kLog, kSingleHistory}, {}, kWrongState},
      {"log", message_variant::kReordered, "log/reordered", "", {kLog, kSingleHistory}, {}, kWrongState},
      {"log", message_variant::kSkipped, "log/skipped", "", {kLog}, {}, kWrongState},
      {"log", message_variant::kAborted, "log/aborted", "", {kLog, kNoSplitBrain}, {}, kWrongState},
      {"log", message_variant::kUnwritten, "log/unwritten", "", {kLog}, {}, kWrongState},
      {"log", message_variant::kStale, "log/stale", "", {kLinearizableReads}, {kLog}, kWrongState},
      {"log", kBlockedVariant, "log/unread", "", {kLog}, {}, kNodeDown},
      {"queue", message_variant::kLost, "queue/lost", "", with(kQueue, lost), {}, kWrongState},
      {"queue", message_variant::kDuplicate, "queue/duplicate", "", {kQueue}, {}, kWrongState},
      {"queue", message_variant::kReordered, "queue/reordered", "", {kQueue}, {}, kWrongState},
      {"queue", message_variant::kAborted, "queue/aborted", "", {kQueue}, {}, kWrongState},
      {"queue", message_variant::kUnwritten, "queue/unwritten", "", {kQueue}, {}, kWrongState},
      {"workload/", "", "", "", {kWorkload}, {}, kWrongState},
      {"isolation/", "", "", "isolation", {kIsolation}, lost},
      {"watch/resumable", "", "", "", {kWatch}, {}, kNoDamage, kExtraEvents},
      {"watch/unique", "", "", "", {kWatch}, {}, kWrongState, kExtraEvents},
      {"watch/bookmarkable", "", "", "", {kWatch}, {}, kNoDamage, kMissedEvents},
      {"watch/origin", "", "", "", {kWatch}, {}, kWrongState},
      {"watch/reliable", "", "", "", {kWatch}, {}, kWrongState | kMissedEvents, kMissedEvents},
      {"watch/predecessor", "", "", "", {kWatch}, {}, kWrongState | kMissedEvents},
      {"watch/agreement", "", "", "", {kWatch}, {}, kWrongState | kMissedEvents},
      {"watch/atomic", "", "", "", {kWatch}, {}, kWrongState | kExtraEvents},
      {"watch/compacted", "", "", "", {kWatch}, {}, kWrongState | kExtraEvents},
      {"watch/", "", "", "", {kWatch}},
      {"availability", "", "unavailable", "", {kAvailability}, {}, kNodeDown},
      {"actions", "", "action", "", {}, {}, kNodeDown, kNoDamage, VariantSuffix::kSlash},
      {"fill/keys", to_string(CopyFlaw::kStuck), "divergent-history/replicas", "", {kConvergence}, {}, kWrongState},
      {"fill/keys", to_string(CopyFlaw::kRefused), "unavailable", "", {kAvailability}, {}, kNodeDown},
      {"fill/keys", "", "unavailable", "", {kCommitBeforeAck}, {kAvailability}, kNodeDown},
      {"fill/view", "", "view", "", {}, {}, kWrongState, kNoDamage, VariantSuffix::kSlash},
      {"fill/restore", "", "restore", "", {}, {}, kNoDamage, kNoDamage, VariantSuffix::kSlash},
      {"readable", kRead, "unreadable", "unavailable", {kCommitBeforeAck}, {kAvailability}, kNodeDown},
      {"readable", "", "unavailable", "", {kCommitBeforeAck}, {kAvailability}, kNodeDown},
      {"member-agreement/convergence", "", "unavailable", "", {kConvergence}, {kAvailability}, kNodeDown | kForkedLog},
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
  for (const AnomalyKind& kind : anomaly_kinds()) {
    const bool any_rule = kind.check.ends_with('/') && check.starts_with(kind.check);
    if ((kind.check == check || any_rule) && (kind.variant.empty() || kind.variant == variant))
      return kind;
  }
  return anomaly_kinds().back();
}

bool has_rules(std::string_view checker) {
  return std::ranges::any_of(anomaly_kinds(), [&](const AnomalyKind& kind) {
    return kind.check.starts_with(checker) && kind.check.substr(checker.size()).starts_with('/');
  });
}

}  // namespace assay
