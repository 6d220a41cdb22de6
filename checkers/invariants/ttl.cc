// ttl: a key holds its last value until that value's time to live is over, and not much longer.
//
// All times are the driver's. A life counts from the invocation of its put, so no delay can make
// it look shorter than it was. A store may begin it anew after any fault or election.
#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/events/disturbances.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/anomalies.h"
#include "checkers/witness/words.h"

namespace assay::ttl {
namespace {

constexpr ClaimReader<"expiry_delay", claim_type::Duration> kExpiryDelay;

bool is_put_argument(const Value& value) {
  return value.is_array() && value.as_array().size() == 2 && value.as_array()[1].is_int() &&
         value.as_array()[1].as_int() >= 0 && value.as_array()[1].as_int() <= kTtlMsMax;
}

// Zero means for ever.
Nanos life_of(const Operation& put) { return milliseconds(put.argument().as_array()[1].as_int()); }

std::string put_text(const Operation& put) {
  return fmt::format(
      "{} had put {:.60} {}", who(put), put.argument().as_array()[0].to_json(),
      life_of(put) == Nanos{} ? "without a time to live" : "for " + format_duration(life_of(put)));
}

bool is_before(const Operation& first, const Operation& second) {
  return first.type() == OpType::kOk && first.return_position() < second.invoke_position();
}

class KeyLife {
 public:
  KeyLife(const History& history, const Disturbances& disturbances)
      : history_(history), disturbances_(disturbances) {}

  size_t check(const linearizable::KeyGroup& key, std::optional<Finding>& violation) {
    std::vector<Operation> reads;
    for (const uint32_t id : key.ids) {
      const Operation op = history_[id];
      if (is_observation(history_, op)) reads.push_back(op);
      if (op.f() == f::read || op.type() == OpType::kFail) continue;
      puts_.push_back(op);
      by_value_.emplace(op.argument().as_array()[0],
                        Put{op, op.type() == OpType::kOk ? op.return_time() : kNever});
    }
    for (size_t i = 0; i < reads.size() && !violation; ++i)
      violation = reads[i].result().is_null() ? check_absence(reads[i]) : check_value(reads[i]);
    return reads.size();
  }

 private:
  struct Put {
    Operation op;
    Nanos applied_by;
  };

  bool must_be_fresh(const Operation& read) const {
    return sees_acknowledged_writes(level_) || phase_of(read) == "final";
  }

  Nanos clock_error(const Operation& put, const Operation& read) const {
    return disturbances_.clock_error(put.invoke_time(), read.return_time());
  }

  // Keeps the puts that may have been the last one for this read. Reads come in order.
  void advance_to(const Operation& read) {
    for (; next_ < puts_.size() && puts_[next_].invoke_position() < read.return_position(); ++next_)
      current_.push_back(puts_[next_]);
    for (const Operation& put : current_)
      if (is_before(put, read) && (!newest_ || put.id() > newest_->id())) newest_ = put;
    std::erase_if(current_,
                  [&](const Operation& put) { return newest_ && is_before(put, *newest_); });
  }

  static Finding finding(const char* anomaly, std::string_view variant, const Operation& read,
                         const std::string& what, const std::vector<Operation>& others) {
    Finding found{.anomaly = anomaly,
                  .headline = fmt::format("the read by {} {}", who(read), what),
                  .assumes_failures = true,
                  .variant = variant};
    for (const Operation& op : others) found.operations.push_back(static_cast<uint32_t>(op.id()));
    found.operations.push_back(static_cast<uint32_t>(read.id()));
    return found;
  }

  std::optional<Finding> check_absence(const Operation& read) {
    if (!must_be_fresh(read)) return std::nullopt;
    advance_to(read);
    if (level_ == ReadLevel::kLinearizable) absence_ = read;
    const auto may_have_expired = [&](const Operation& put) {
      const Nanos least = life_of(put) / 100 * (100 - kClockTolerancePercent);
      return life_of(put) > Nanos{} && put.invoke_position() < read.return_position() &&
             read.return_time() - put.invoke_time() + clock_error(put, read) >= least;
    };
    if (!newest_ || std::ranges::any_of(current_, may_have_expired)) return std::nullopt;
    return finding("early expiry", anomaly_variant::kLostWrite, read,
                   fmt::format("found no value, although {} only {} earlier", put_text(*newest_),
                               format_duration(read.return_time() - newest_->invoke_time())),
                   {*newest_});
  }

  std::optional<Finding> check_value(const Operation& read) {
    const auto source = by_value_.find(read.result());
    if (source == by_value_.end() || source->second.op.invoke_position() > read.return_position())
      return finding(
          "unwritten value", anomaly_variant::kUnwrittenValue, read,
          fmt::format("returned {:.60}, which no put had written", read.result().to_json()), {});
    auto& [put, applied_by] = source->second;
    applied_by = std::min(applied_by, read.return_time());
    if (!must_be_fresh(read)) return std::nullopt;
    advance_to(read);
    const auto found = [&, &put = put](const std::string& although) {
      return fmt::format("found what {}, although {}", put_text(put), although);
    };
    if (newest_ && is_before(put, *newest_))
      return finding("stale read", anomaly_variant::kRead, read,
                     found(put_text(*newest_) + " since"), {put, *newest_});
    if (absence_ && is_before(put, *absence_) && is_before(*absence_, read) &&
        clock_error(put, read) == Nanos{})
      return finding("revived key", anomaly_variant::kRead, read,
                     found(who(*absence_) + " had found it expired"), {put, *absence_});
    const Nanos most =
        life_of(put) / 100 * (100 + kClockTolerancePercent) + kExpiryDelay(history_.header().raw);
    const Nanos since = read.invoke_time() - most;
    if (life_of(put) == Nanos{} || applied_by + clock_error(put, read) > since ||
        disturbances_.any(since, read.return_time()))
      return std::nullopt;
    return finding(
        "overdue key", {}, read,
        found(fmt::format("that was {} earlier, and the last {} had no fault or election",
                          format_duration(read.invoke_time() - applied_by), format_duration(most))),
        {put});
  }

  const History& history_;
  const Disturbances& disturbances_;
  const ReadLevel level_ = claimed::read(history_.header().raw);
  std::vector<Operation> puts_, current_;  // that did not fail
  size_t next_ = 0;
  std::unordered_map<Value, Put, ValueHasher> by_value_;
  std::optional<Operation> newest_;   // of the puts that were acknowledged before the read
  std::optional<Operation> absence_;  // the latest read that found none
};

class Ttl : public Checker {
 public:
  std::string_view name() const override { return "ttl"; }
  std::string_view summary() const override {
    return "a key lasts for its time to live, and not much longer";
  }
  bool applies(const History& history) const override {
    return invariant_model_of(history) == InvariantModel::kTtl;
  }
  Result<void> accepts(const History& history) const override {
    for (size_t id = 0; id < history.size(); ++id)
      if (history[id].invoke_time() < Nanos{})
        return history.error_at(history[id], "expected a time in the model ttl, found none");
    return fits_invariant_model(history, InvariantModel::kTtl, is_put_argument,
                                [](const Value&) { return true; });
  }
  Verdict check(const History& history, const Budget& budget) const override {
    const Disturbances disturbances(history);
    return check_invariant("ttl", history, InvariantModel::kTtl, budget,
                           "no key expired early or stayed too long",
                           [&](const auto& key, auto& violation) {
                             return KeyLife(history, disturbances).check(key, violation);
                           });
  }
};

}  // namespace
}  // namespace assay::ttl

namespace assay {

const Checker& ttl_checker() {
  static const ttl::Ttl checker;
  return checker;
}

}  // namespace assay
