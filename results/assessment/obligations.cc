#include "results/assessment/obligations.h"

#include <algorithm>

#include "checkers/history/consistency_model.h"
#include "checkers/history/formatting.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/time.h"

namespace assay {
namespace {

struct StoreClaims {
  std::string read, isolation;
  bool weak_contract, survives_crash, survives_power_loss, tokens, watch, replicated, quorum_writes,
      replica_reads, single_keys, cas, own_transactions, real_time_transactions, api_calls;
  Nanos recovery_time;  // 0: not stated
  bool log;
  std::optional<QueueClaims> queue;
  bool guaranteed_failover;

  bool keeps_queued_messages() const { return queue && queue->delivery == Delivery::kAtLeastOnce; }
};

StoreClaims store_claims(const Value& header) {
  const Value& claims = header["claims"];
  const bool stated = claims.is_object();
  const auto serves = [&](const char* op, bool fallback) {
    const Value& ops = claims["ops"];
    return ops.is_array() ? std::ranges::count(ops.as_array(), Value(op)) > 0 : fallback;
  };
  const std::string isolation(claims.text_or("isolation", stated ? "" : "strict-serializable"));
  const auto model = parse_consistency_model(isolation);
  return {.read = std::string(claims.text_or("read", "linearizable")),
          .isolation = isolation,
          .weak_contract = claims.bool_or("converges", false),
          .survives_crash = claims.text_or("durable", "sync") != "none",
          .survives_power_loss = claims.text_or("durable", "sync") == "sync",
          .tokens = claims.bool_or("guarded-write", true),
          .watch = !stated || !claims["compacts"].is_null(),
          .replicated = claims.bool_or("replicated", true),
          .quorum_writes = claims.bool_or("quorum-writes", true),
          .replica_reads = claims.bool_or("replica-reads", true),
          .single_keys = serves("read", true),
          .cas = serves("cas", true),
          .own_transactions = serves("list-txn", false) || serves("register-txn", false),
          .real_time_transactions = model && model->order == TxnOrder::kRealTime,
          .api_calls = serves("api-write", false),
          .recovery_time = {header["timing"].int_or("recovery_time", 0)},
          .log = serves("log-append", false),
          .queue = queue_claims_in(header),
          .guaranteed_failover = claims.bool_or("guaranteed-failover", true)};
}

std::string claimed_recovery(const StoreClaims& claims) {
  std::string time =
      claims.recovery_time > Nanos{} ? "recovery in " + format_duration(claims.recovery_time) : "";
  if (claims.guaranteed_failover) return time;
  return (time.empty() ? "recovery" : time) + " after the heal";
}

// The checks that notice a lost or reordered write.
std::set<std::string> write_order_checks(const StoreClaims& claims) {
  std::set<std::string> checks = {"one-history", "member-agreement/chains"};
  // Without either, `linearizable` accepts any order of writes.
  if (claims.read == "linearizable" || claims.cas) checks.emplace("linearizable");
  if (claims.read == "sequential") checks.emplace("sequential");
  if (claims.own_transactions && claims.real_time_transactions) checks.emplace("isolation");
  if (claims.api_calls) checks.emplace("api");
  if (claims.log) checks.emplace("log");
  return checks;
}

// A guarantee's checks and faults, before the claims rule any fault out.
Obligation demands_of(Guarantee guarantee, const StoreClaims& claims) {
  using enum FaultEffect;
  const auto needs = [&](std::set<std::string> checks, std::vector<FaultEffect> faults,
                         std::string level = {}) {
    return Obligation{guarantee, "", std::move(level), std::move(checks), std::move(faults)};
  };
  std::set<std::string> durability = write_order_checks(claims);
  durability.emplace("durable");
  if (claims.keeps_queued_messages()) durability.emplace("queue");
  switch (guarantee) {
    case Guarantee::kSingleHistory:
      return needs(write_order_checks(claims), {kPartition, kPause});
    case Guarantee::kConvergence:
      return needs({"convergence", "member-agreement/convergence"}, {kPartition, kCrash});
    case Guarantee::kNoSplitBrain:
      return needs(durability, {kPartition, kCrash, kPowerLoss});
    case Guarantee::kLinearizableReads:
      if (!claims.single_keys)
        return needs({claims.log ? "log" : "isolation"}, {kPartition, kPause, kCrash});
      if (claims.api_calls)
        return needs({"linearizable", "version-order", "api"}, {kPartition, kPause, kCrash});
      return needs({"linearizable", "version-order"}, {kPartition, kPause, kCrash});
    case Guarantee::kQuorumWrites:
      durability.emplace("minority-silence/changes");
      return needs(durability, {kPartition, kCrash, kPowerLoss});
    case Guarantee::kCommitBeforeAck:
      return needs(durability, {kPartition, kPause, kCrash, kPowerLoss});
    case Guarantee::kUniqueVersions:
      return needs({"revisions/tokens"}, {kCrash});
    case Guarantee::kConflictDetection:
      return needs({"conflicts", "update-chain", "bank"}, {kPartition, kPause});
    case Guarantee::kNoLostUpdates:
      return needs(
          {"update-chain", "field-ownership", "bank", "unique-names", "object-count", "lock"},
          {kPartition, kPause});
    case Guarantee::kRetryAfterConflict:
      return needs({"reconcile"}, {kPartition, kCrash});
    case Guarantee::kTokenIndependence:
      return needs({}, {kPartition, kPause, kCrash});
    case Guarantee::kWatch:
      return needs({"watch"}, {kPartition, kCrash});
    case Guarantee::kIsolation:
      // Transactions that Assay builds from guarded writes are as durable as those writes.
      if (!claims.own_transactions)
        return needs({"isolation"}, {kPartition, kPause, kCrash}, claims.isolation);
      return needs({"isolation"}, {kPartition, kPause, kCrash, kPowerLoss}, claims.isolation);
    case Guarantee::kWeakerReads:
      if (claims.read == "sequential")
        return needs({"sequential"}, {kPartition, kPause, kCrash}, claims.read);
      return needs({"snapshot-reads", "dirty-reads"}, {kPartition, kPause, kCrash}, claims.read);
    case Guarantee::kAvailability:
      return needs({"availability"}, {kPartition, kPause, kCrash}, claimed_recovery(claims));
    case Guarantee::kNoCrashes:
      return needs({"node-exits"}, {kPartition, kPause, kCrash});
    case Guarantee::kLog:
      return needs({"log"}, {kPartition, kPause, kCrash, kPowerLoss});
    case Guarantee::kQueue: {
      const QueueClaims queue = claims.queue.value_or(QueueClaims{});
      return needs({"queue"}, {kPartition, kPause, kCrash, kPowerLoss},
                   fmt::format("{}{}", to_string(queue.delivery), queue.fifo ? ", FIFO" : ""));
    }
  }
  return {};
}

// For the guarantees on one history of writes, in a store without single keys.
std::string why_no_write_history(Guarantee guarantee, const StoreClaims& claims) {
  if (claims.log || claims.real_time_transactions) return "";
  if (!claims.queue)
    return "the store has only transactions, and their order need not respect real time";
  if (guarantee == Guarantee::kSingleHistory || guarantee == Guarantee::kLinearizableReads)
    return "the store has only queues";
  return claims.keeps_queued_messages() ? ""
                                        : "a queue that delivers at most once may lose messages";
}

bool has_row(Guarantee guarantee, const StoreClaims& claims) {
  if (guarantee == Guarantee::kLog) return claims.log;
  if (guarantee == Guarantee::kQueue) return claims.queue.has_value();
  return guarantee != Guarantee::kWeakerReads ||
         (claims.read != "linearizable" && claims.single_keys);
}

std::string why_not_claimed(Guarantee guarantee, const StoreClaims& claims, size_t token_kinds) {
  using enum Guarantee;
  const auto among = [&](const GuaranteeSet& set) { return set.contains(guarantee); };
  if (claims.weak_contract && !among({kConvergence, kWeakerReads, kAvailability, kNoCrashes}))
    return "the weak contract does not require it";
  if (!claims.replicated && among({kConvergence, kNoSplitBrain, kQuorumWrites}))
    return "the store has one node";
  if (!claims.tokens && among({kUniqueVersions, kConflictDetection, kNoLostUpdates,
                               kRetryAfterConflict, kTokenIndependence}))
    return "the store has no version tokens";
  if (!claims.single_keys &&
      among({kSingleHistory, kNoSplitBrain, kLinearizableReads, kQuorumWrites, kCommitBeforeAck}))
    if (std::string why = why_no_write_history(guarantee, claims); !why.empty()) return why;
  if (guarantee == kConvergence && !claims.single_keys)
    return claims.own_transactions ? "the store has only transactions"
                                   : "the store has no keys that replicas could be compared by";
  if (guarantee == kConvergence && !claims.replica_reads)
    return "only the leader serves reads, so clients cannot compare replicas";
  if (guarantee == kLinearizableReads && claims.read != "linearizable")
    return fmt::format("the store claims only {} reads", claims.read);
  if (guarantee == kQuorumWrites && !claims.quorum_writes)
    return "the store acknowledges writes without a majority";
  if (guarantee == kTokenIndependence && token_kinds < 2) return "the store has one token type";
  if (guarantee == kWatch && !claims.watch) return "the store has no resumable watches";
  if (guarantee == kIsolation && claims.isolation.empty()) return "the store has no transactions";
  return "";
}

bool must_survive(FaultEffect fault, const StoreClaims& claims) {
  if (fault == FaultEffect::kPartition) return claims.replicated;
  if (fault == FaultEffect::kCrash) return claims.survives_crash;
  return fault != FaultEffect::kPowerLoss || claims.survives_power_loss;
}

}  // namespace

const Obligation* Obligations::find(Guarantee guarantee) const {
  const auto found = std::ranges::find(guarantees, guarantee, &Obligation::guarantee);
  return found == guarantees.end() ? nullptr : &*found;
}

bool Obligations::claims(Guarantee guarantee) const {
  const Obligation* obligation = find(guarantee);
  return obligation != nullptr && obligation->is_claimed();
}

Obligations obligations_of(const Value& header, std::vector<std::string> token_kinds) {
  const StoreClaims claims = store_claims(header);
  Obligations obligations{.token_kinds = std::move(token_kinds),
                          .ordered_revisions = header.text_or("token", "orderable") == "orderable"};
  for (const GuaranteeInfo& info : all_guarantees()) {
    if (!has_row(info.guarantee, claims)) continue;
    std::string why = why_not_claimed(info.guarantee, claims, obligations.token_kinds.size());
    Obligation obligation =
        why.empty() ? demands_of(info.guarantee, claims) : Obligation{info.guarantee, why};
    std::erase_if(obligation.faults,
                  [&](FaultEffect fault) { return !must_survive(fault, claims); });
    obligations.guarantees.push_back(std::move(obligation));
  }
  return obligations;
}

std::set<std::string> usual_checks(Guarantee guarantee) {
  return demands_of(guarantee, store_claims({})).checks;
}

bool is_precondition(std::string_view check, Guarantee guarantee) {
  return guarantee == Guarantee::kCommitBeforeAck && check == "readable";
}

std::string_view required_fault_name(FaultEffect fault) {
  return fault == FaultEffect::kCrash ? "kill" : to_string(fault);
}

std::optional<FaultEffect> parse_required_fault(std::string_view name) {
  for (const FaultEffect fault : kRequiredFaults)
    if (required_fault_name(fault) == name) return fault;
  return std::nullopt;
}

std::string_view property_under(FaultEffect fault) {
  switch (fault) {
    case FaultEffect::kPartition:
      return "safety under partitions";
    case FaultEffect::kPause:
      return "safety under process pauses";
    case FaultEffect::kCrash:
      return "crash recovery";
    default:
      return "durability under power loss";
  }
}

}  // namespace assay
