// Maelstrom's g-counter and pn-counter are eventually consistent, so only the reads marked final
// are checked. Each must be the sum of the acknowledged adds and of a subset of the unknown ones.
#include <algorithm>
#include <numeric>

#include "checkers/base/formatting.h"
#include "checkers/events/final_reads.h"
#include "checkers/history/rules.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/invariants/stock_claims.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

// The sums of all subsets of some positive amounts, as intervals of multiples of their divisor.
class SubsetSums {
 public:
  // The problem is NP-complete, so it may give up.
  SubsetSums(std::vector<uint64_t> amounts, const Budget& budget) {
    constexpr size_t kIntervalsMax = size_t{1} << 18;
    std::ranges::sort(amounts);
    for (const uint64_t amount : amounts) divisor_ = std::gcd(divisor_, amount);
    divisor_ = std::max<uint64_t>(divisor_, 1);
    for (const uint64_t amount : amounts) {
      is_complete_ = intervals_.size() <= kIntervalsMax && !budget.exhausted();
      if (!is_complete_) return;
      add(amount / divisor_);
    }
  }

  // Nothing if it gave up before it found this sum.
  std::optional<bool> contains(__int128 sum) const {
    if (sum % divisor_ != 0) return false;
    const auto next = std::ranges::upper_bound(intervals_, sum / divisor_, {}, &Interval::first);
    if (next != intervals_.begin() && sum / divisor_ <= std::prev(next)->second) return true;
    return is_complete_ ? std::optional(false) : std::nullopt;
  }

 private:
  using Interval = std::pair<__int128, __int128>;

  void add(uint64_t amount) {
    std::vector<Interval> all = intervals_;
    for (const auto& [low, high] : intervals_) all.emplace_back(low + amount, high + amount);
    std::inplace_merge(all.begin(), all.begin() + std::ssize(intervals_), all.end());
    intervals_.clear();
    for (const Interval& interval : all) {
      if (intervals_.empty() || interval.first > intervals_.back().second + 1)
        intervals_.push_back(interval);
      intervals_.back().second = std::max(intervals_.back().second, interval.second);
    }
  }

  uint64_t divisor_ = 0;
  std::vector<Interval> intervals_{{0, 0}};
  bool is_complete_ = true;
};

// A read may return `low` plus any subset of `amounts`.
struct PossibleAdds {
  __int128 low = 0, high = 0;
  std::vector<uint64_t> amounts;
  bool any_effect = false, any_failed = false;
};

PossibleAdds adds_before(const History& history, const linearizable::KeyGroup& key,
                         const Operation& read) {
  PossibleAdds adds;
  if (const Value initial = history.header().initial_of(key.key); initial.is_int())
    adds.low = adds.high = initial.as_int();
  for (const uint32_t id : key.ids) {
    const Operation op = history[id];
    if (op.f() != f::add || op.invoke_position() > read.return_position()) continue;
    adds.any_failed = adds.any_failed || op.type() == OpType::kFail;
    const __int128 amount = op.argument().is_int() ? op.argument().as_int() : 0;
    if (op.type() == OpType::kFail || amount == 0) continue;
    adds.any_effect = true;
    const bool is_certain =
        op.type() == OpType::kOk && op.return_position() < read.invoke_position();
    if (is_certain || amount < 0) adds.low += amount;
    if (is_certain || amount > 0) adds.high += amount;
    if (!is_certain) adds.amounts.push_back(static_cast<uint64_t>(amount < 0 ? -amount : amount));
  }
  return adds;
}

Finding wrong_final_sum(const Operation& read, int64_t value, const PossibleAdds& adds) {
  const std::string range = adds.low == adds.high ? fmt::format("{}", adds.low)
                                                  : fmt::format("{} to {}", adds.low, adds.high);
  const std::string why = value < adds.low || value > adds.high
                              ? "the adds allow only " + range
                              : "no choice of the unknown adds gives that sum";
  return {.anomaly = "wrong final sum",
          .headline = fmt::format("{} read {} in a final read, but {}", who(read), value, why),
          .operations = {static_cast<uint32_t>(read.id())},
          .assumes_failures = adds.any_failed};
}

struct FinalReadTally {
  size_t final = 0, earlier = 0, undecided = 0;
};

size_t check_final_sums(const History& history, const linearizable::KeyGroup& key,
                        const Budget& budget, FinalReadTally& tally,
                        std::optional<Finding>& violation) {
  size_t checked = 0;
  std::vector<uint64_t> amounts;  // final reads usually share them
  SubsetSums sums(amounts, budget);
  for (const uint32_t id : key.ids) {
    const Operation read = history[id];
    if (!is_observation(history, read)) continue;
    ++(is_marked_final(read) ? tally.final : tally.earlier);
    if (!is_marked_final(read) || violation) continue;
    if (budget.exhausted()) {
      ++tally.undecided;
      continue;
    }
    const PossibleAdds adds = adds_before(history, key, read);
    const int64_t value = read.result().is_int() ? read.result().as_int() : 0;
    std::optional<bool> fits = value == adds.low || value == adds.high;
    if (adds.low < value && value < adds.high) {
      if (adds.amounts != amounts) sums = SubsetSums(amounts = adds.amounts, budget);
      fits = sums.contains(value - adds.low);
    }
    tally.undecided += fits ? 0 : 1;
    if (fits == false) violation = wrong_final_sum(read, value, adds);
    checked += adds.any_effect || violation ? 1 : 0;
  }
  return checked;
}

}  // namespace

Verdict check_eventual_counter(const History& history, const Budget& budget) {
  const bool lacks_copy = may_lack_a_final_copy(history);
  FinalReadTally tally;
  Verdict verdict = check_invariant(
      "counter", history, InvariantModel::kEventualCounter, budget,
      "each final read has a possible sum", [&](const auto& key, auto& violation) {
        const size_t checked =
            lacks_copy ? 0 : check_final_sums(history, key, budget, tally, violation);
        if (!violation) violation = read_against_claims(history, key);
        return checked;
      });
  if (tally.earlier > 0 &&
      !(stock_read_level(history.header()) && names_workload(history.header())))
    verdict.facts.emplace_back(
        fact::kNotTested, counted(tally.earlier, "read is", "reads are") +
                              " not marked final and may be stale; `--model counter` checks them");
  if (verdict.safety == Safety::kVacuous && tally.final == 0)
    verdict.reason = "no successful read is marked :final?, a mark that only history.edn keeps";
  if (tally.undecided > 0 && verdict.safety != Safety::kInvalid) {
    verdict.safety = Safety::kUnknown;
    verdict.reason = budget.exhausted() ? "not decided within the time budget"
                                        : "the unknown adds have too many sums to try them all";
  }
  if (lacks_copy && verdict.safety != Safety::kInvalid) {
    verdict.safety = Safety::kUnknown;
    verdict.reason = kLacksFinalCopy;
  }
  return verdict;
}

}  // namespace assay
