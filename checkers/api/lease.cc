// lease: a lease lasts as long as it was promised, ends for good, and takes exactly its keys along.
//
// Each prefix has one lease. All times are the driver's: a promise counts from the invocation of
// its request, and an end from the completion that shows it, so no delay or pause can make a lease
// look shorter than it was.
#include <algorithm>
#include <map>
#include <utility>

#include "checkers/api/api_variants.h"
#include "checkers/api/calls.h"
#include "checkers/base/formatting.h"
#include "checkers/events/disturbances.h"
#include "checkers/history/rules.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/anomalies.h"
#include "checkers/witness/findings.h"

namespace assay::api {
namespace {

// On top of twice the time to live. Stores look for expired leases only now and then.
constexpr Nanos kExpiryGrace = seconds(5);
constexpr size_t kListedLeases = 3;

struct LeaseFlaw {
  std::string_view variant;
  std::vector<Operation> operations;  // the last shows it
  std::string sentence;
};

// What happened under one prefix.
class LeaseHistory {
 public:
  void add(const Operation& op) {
    if (op.type() == OpType::kOk && op.f() != f::lease_revoke) promises_.push_back(op);
    if (op.type() == OpType::kOk && op.f() == f::lease_renew) alive_.push_back(op);
    if (op.type() != OpType::kFail)
      (op.f() == f::lease_revoke ? revocations_ : extensions_).push_back(op);
    if (is_refused(op) || (op.type() == OpType::kOk && op.f() == f::lease_revoke))
      ended_.push_back(op);
  }

  void add(const Call& call) {
    const auto* get = call.request.as<ApiGet>();
    if (get != nullptr && call.is_ok() && !call.stale) reads_.push_back(&call);
    const auto* put = call.request.as<ApiPut>();
    if (put == nullptr) return;
    if (call.op.type() != OpType::kFail) puts_[put->key.text()].push_back(&call);
    if (put->lease.empty()) return;
    if (call.is_ok()) alive_.push_back(call.op);
    if (is_refused(call.op)) ended_.push_back(call.op);
  }

  bool was_granted() const { return !promises_.empty(); }
  bool has_expired() const { return !ended_.empty() && revocations_.empty(); }

  std::optional<LeaseFlaw> check_entries() {
    for (const Call* read : reads_) {
      const ApiGet& get = *read->request.as<ApiGet>();
      for (const ApiEntry& entry : read->answer.entries) {
        const std::vector<const Call*>& puts = puts_[entry.key.text()];
        const Call* settled = settled_put(puts, read->op);
        const auto explains = [&](const Call* put) {
          return (settled == nullptr || put == settled) &&
                 put->op.invoke_position() < read->op.return_position() &&
                 (get.keys_only || put->request.as<ApiPut>()->value == entry.value);
        };
        const bool is_single =
            std::ranges::count(read->answer.entries, entry.key, &ApiEntry::key) == 1;
        if (!is_single || std::ranges::none_of(puts, explains))
          return LeaseFlaw{
              api_variant::kKeys,
              {read->op},
              fmt::format("Wrong entry: {} has the key {:?} {}", describe(read->op),
                          entry.key.text(),
                          is_single ? "with a value that no current put explains" : "twice")};
      }
    }
    return std::nullopt;
  }

  std::optional<LeaseFlaw> check(const Disturbances& disturbances) {
    for (const Call* read : reads_)
      if (auto flaw = take_read(*read)) return flaw;
    if (!ended_.empty()) {
      const Operation end = *std::ranges::min_element(ended_, {}, &Operation::return_position);
      if (auto flaw = check_end_is_final(end)) return flaw;
      if (auto flaw = check_end_is_due(end, disturbances)) return flaw;
    }
    return check_expiry(disturbances);
  }

 private:
  static bool is_refused(const Operation& op) {
    return op.type() == OpType::kFail && op.error_class().text() == api_error::kNoLease;
  }

  // The put that a read must see, unless the lease has ended; null if that is uncertain.
  static const Call* settled_put(const std::vector<const Call*>& puts, const Operation& read) {
    const Call* last = nullptr;
    for (const Call* put : puts) {
      if (put->op.invoke_position() > read.return_position()) break;
      if (!put->is_ok() || put->op.return_position() > read.invoke_position() ||
          (last != nullptr && last->op.return_position() > put->op.invoke_position()))
        return nullptr;
      last = put;
    }
    return last;
  }

  std::optional<LeaseFlaw> take_read(const Call& read) {
    const Call *present = nullptr, *missing = nullptr;
    for (const auto& [key, puts] : puts_) {
      const Call* settled = settled_put(puts, read.op);
      if (settled == nullptr || !read.request.as<ApiGet>()->range.contains(key)) continue;
      const ApiPut& put = *settled->request.as<ApiPut>();
      const bool found = std::ranges::count(read.answer.entries, put.key, &ApiEntry::key) > 0;
      if (!put.lease.empty()) (found ? present : missing) = settled;
      if (put.lease.empty() && !found)
        return LeaseFlaw{api_variant::kKeys,
                         {settled->op, read.op},
                         fmt::format("Lost key: {} lacks the key {:?}, which {} had written "
                                     "without a lease",
                                     describe(read.op), key, describe(settled->op))};
    }
    if (present != nullptr && missing != nullptr)
      return LeaseFlaw{
          api_variant::kKeys,
          {present->op, missing->op, read.op},
          fmt::format("Partly expired lease: {} has the key of {}, but lacks that of {}",
                      describe(read.op), describe(present->op), describe(missing->op))};
    if (present != nullptr) alive_.push_back(read.op);
    if (missing != nullptr) ended_.push_back(read.op);
    return std::nullopt;
  }

  std::optional<LeaseFlaw> check_end_is_final(const Operation& end) const {
    for (const Operation& op : alive_) {
      if (op.invoke_position() < end.return_position()) continue;
      const bool reads = op.f() == f::api_read;
      return LeaseFlaw{
          reads ? api_variant::kKeys : api_variant::kRevived,
          {end, op},
          fmt::format("{}: {} {}, although {} had shown {} earlier that the lease had ended",
                      reads ? "Key outlived its lease" : "Revived lease", describe(op),
                      reads ? "found an attached key" : "succeeded", describe(end),
                      format_duration(op.invoke_time() - end.return_time()))};
    }
    return std::nullopt;
  }

  std::optional<LeaseFlaw> check_end_is_due(const Operation& end,
                                            const Disturbances& disturbances) const {
    if (!revocations_.empty() && revocations_.front().invoke_position() < end.return_position())
      return std::nullopt;
    for (const Operation& promise : promises_) {
      const Nanos ttl = ttl_of(promise), lasted = end.return_time() - promise.invoke_time();
      const Nanos error =
          disturbances.clock_error(promises_.front().invoke_time(), end.return_time());
      if (promise.invoke_time().count < 0 ||
          lasted + error >= ttl / 100 * (100 - kClockTolerancePercent))
        continue;
      return LeaseFlaw{api_variant::kEarlyExpiry,
                       {promise, end},
                       fmt::format("Early expiry: {} was promised {}, but {} found the lease ended "
                                   "at most {} later",
                                   describe(promise), format_duration(ttl), describe(end),
                                   format_duration(lasted))};
    }
    return std::nullopt;
  }

  std::optional<LeaseFlaw> check_expiry(const Disturbances& disturbances) const {
    const Nanos longest = ttl_of(
        *std::ranges::max_element(promises_, {}, [&](const Operation& op) { return ttl_of(op); }));
    for (const Operation& op : alive_) {
      const Nanos since = op.invoke_time() - longest * 2 - kExpiryGrace;
      const Nanos error =
          disturbances.clock_error(promises_.front().invoke_time(), op.return_time());
      const auto may_extend = [&](const Operation& other) {
        return other.invoke_position() < op.return_position() &&
               other.return_time() >= since - error;
      };
      if (op.f() != f::api_read || std::ranges::any_of(extensions_, may_extend) ||
          disturbances.any(since, op.return_time()))
        continue;
      return LeaseFlaw{api_variant::kOverdue,
                       {promises_.back(), op},
                       fmt::format("Overdue lease: {} found the keys of a lease for {}, after {} "
                                   "without a renewal, a fault or an election",
                                   describe(op), format_duration(longest),
                                   format_duration(op.invoke_time() - since))};
    }
    return std::nullopt;
  }

  // A renewal that does not say promises as much as the grant.
  Nanos ttl_of(const Operation& promise) const {
    const int64_t granted = promises_.front().result().int_or("ttl_ms", 0);
    return milliseconds(
        std::clamp<int64_t>(promise.result().int_or("ttl_ms", granted), 0, kTtlMsMax));
  }

  std::vector<Operation> promises_;                  // the grant and the renewals that succeeded
  std::vector<Operation> extensions_, revocations_;  // that may have taken effect
  std::vector<Operation> alive_, ended_;             // answers that show the one or the other
  std::map<std::string_view, std::vector<const Call*>> puts_;
  std::vector<const Call*> reads_;
};

Verdict verdict_of(const History& history, const LeaseFlaw& flaw, std::string_view prefix) {
  Verdict verdict{.name = std::string(prefix), .reason = flaw.sentence};
  if (flaw.variant == api_variant::kOverdue) {
    verdict.progress = Progress::kBlocked;
  } else {
    verdict.safety = Safety::kInvalid;
  }
  Witness witness{.lines = {flaw.sentence + "."}};
  for (const Operation& op : flaw.operations) witness.operations.push_back(op.id());
  verdict.anomalies = {anomaly_of(history, witness.operations, flaw.variant)};
  std::ranges::sort(witness.operations);
  verdict.witness = std::move(witness);
  return verdict;
}

class LeaseChecker final : public Checker {
 public:
  std::string_view name() const override { return "lease"; }
  std::string_view summary() const override {
    return "no lease expires early or comes back, and exactly its keys go with it";
  }
  bool applies(const History& history) const override {
    return std::ranges::any_of(history.operation_names(), is_lease_call);
  }
  Result<void> accepts(const History& history) const override {
    const auto calls = calls_of(history);
    return calls ? Result<void>() : calls.error();
  }
  Verdict check(const History& history, const Budget& budget) const override {
    const auto calls = calls_of(history);
    std::map<std::string_view, LeaseHistory> leases;
    for (size_t id = 0; id < history.size(); ++id)
      if (is_lease_call(history[id].f())) leases[history[id].key().text()].add(history[id]);
    for (const Call& call : calls->calls) leases[call.op.key().text()].add(call);
    std::erase_if(leases, [](const auto& lease) { return !lease.second.was_granted(); });

    Verdict verdict{.name = "lease"};
    const Disturbances disturbances(history);
    std::map<std::string_view, size_t> found;
    int64_t expired = 0;
    for (auto& [prefix, lease] : leases) {
      if (budget.exhausted()) {
        verdict.add({.name = "budget",
                     .safety = Safety::kUnknown,
                     .reason = "not decided within the time budget"});
        break;
      }
      auto flaw = lease.check(disturbances);
      if (!flaw && names_workload(history.header())) flaw = lease.check_entries();
      expired += lease.has_expired();
      if (flaw && ++found[flaw->variant] <= kListedLeases)
        verdict.add(verdict_of(history, *flaw, prefix));
    }
    verdict.counts = {{"leases", std::ssize(leases)}, {"seen to expire", expired}};
    for (const auto& [variant, count] : found) verdict.counts.emplace_back(variant, count);
    if (verdict.word() != Word::kValid) return verdict;
    if (expired == 0) {
      nothing_judged("no lease was seen to expire", "leases that expire",
                     "a longer run: `--time-limit 30s`", verdict);
    } else {
      verdict.reason = fmt::format("none of {} leases ended early, and their keys went with them",
                                   leases.size());
    }
    return verdict;
  }
};

}  // namespace
}  // namespace assay::api

namespace assay {

const Checker& lease_checker() {
  static const api::LeaseChecker checker;
  return checker;
}

}  // namespace assay
