// Jepsen's bank workload: `transfer` operations, and reads that return each account's balance. A
// history does not hold the test's parameters. The total is the header's `total`, or else the most
// frequent one; the accounts are those of the first read and of the transfers.
#include <algorithm>
#include <map>
#include <unordered_set>

#include "checkers/base/formatting.h"
#include "checkers/formats/independent_keys.h"
#include "checkers/invariants/bank_balances.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

const Value::Object& balances_in(const Value& result) {
  static const Value::Object kNone;
  return result.is_object() ? result.as_object() : kNone;
}

class Ledger {
 public:
  Ledger(const History& history, const linearizable::KeyGroup& key)
      : allows_negative_(history.header().raw.bool_or("negative_balances", false)) {
    for (const uint32_t id : key.ids) {
      const Operation op = history[id];
      if (is_observation(history, op)) reads.push_back(op);
      if (op.f() == f::read) continue;
      const Value transfer = op.argument();
      for (const char* side : {"from", "to"}) accounts_.insert(key_named(transfer[side]));
    }
    if (reads.empty()) return;
    std::ranges::sort(reads, {}, &Operation::return_position);
    const Value first = reads[0].result();
    for (const auto& [account, balance] : balances_in(first)) accounts_.insert(account);
    const Value& total = history.header().raw["total"];
    total_is_given_ = total.is_int();
    total_ = total_is_given_ ? total.as_int() : most_frequent_total();
  }

  bool has_accounts() const { return !accounts_.empty(); }
  bool compares_totals() const { return total_is_given_ || reads.size() != 1; }

  std::optional<Finding> check(const Operation& read) const {
    const Value result = read.result();
    const auto finding = [&](const char* anomaly, const std::string& what) {
      return Finding{.anomaly = anomaly,
                     .headline = fmt::format("{} read {}", who(read), what),
                     .operations = {static_cast<uint32_t>(read.id())}};
    };
    for (const auto& [account, balance] : balances_in(result)) {
      if (!accounts_.contains(account))
        return finding("unexpected account",
                       fmt::format("account {}, which is in neither the first read nor a transfer",
                                   account.text()));
      if (balance.is_null())
        return finding("missing balance", fmt::format("null for account {}", account.text()));
    }
    if (const __int128 sum = sum_of(result); sum != total_) {
      Finding wrong =
          finding("wrong total", fmt::format("a total of {} instead of {}", sum, total_));
      if (!total_is_given_) wrong.operations.push_back(reference_);
      return wrong;
    }
    for (const auto& [account, balance] : balances_in(result))
      if (balance.as_int() < 0 && !allows_negative_)
        return finding("negative balance",
                       fmt::format("{} for account {}", balance.as_int(), account.text()));
    return std::nullopt;
  }

  std::vector<Operation> reads;  // in order of completion

 private:
  __int128 most_frequent_total() {
    std::map<__int128, size_t> counts;
    size_t most = 0;
    for (const Operation& read : reads) {
      const size_t count = ++counts[sum_of(read.result())];
      if (count <= most) continue;
      most = count;
      total_ = sum_of(read.result());
      reference_ = static_cast<uint32_t>(read.id());
    }
    return total_;
  }

  static __int128 sum_of(const Value& result) {
    __int128 sum = 0;
    for (const auto& [account, balance] : balances_in(result))
      if (balance.is_int()) sum += balance.as_int();
    return sum;
  }

  bool allows_negative_;
  bool total_is_given_ = false;
  __int128 total_ = 0;
  uint32_t reference_ = 0;  // a read with that total
  std::unordered_set<Symbol> accounts_;
};

}  // namespace

Result<void> transfers_fit(const History& history) {
  return fits_invariant_model(
      history, InvariantModel::kBank, [](const Value& transfer) { return transfer.is_object(); },
      [](const Value& result) {
        return result.is_object() && std::ranges::all_of(result.as_object(), [](const auto& entry) {
                 return entry.second.is_int() || entry.second.is_null();
               });
      });
}

Verdict check_transfers(const History& history, const Budget& budget) {
  bool compares_totals = true;
  size_t undecided_reads = 0;
  const CurrentBalances current = current_balances(history);
  const char* holds = current < CurrentBalances::kSomeFinalRead
                          ? "the balances always had the same total"
                          : "the balances kept their total and follow from the transfers";
  Verdict verdict =
      check_invariant("bank", history, InvariantModel::kBank, budget, holds,
                      [&](const linearizable::KeyGroup& key, std::optional<Finding>& violation) {
                        const Ledger ledger(history, key);
                        for (const Operation& read : ledger.reads)
                          if (!violation) violation = ledger.check(read);
                        if (!violation) {
                          BalanceCheck balances = check_balances(history, key, current, budget);
                          violation = std::move(balances.wrong);
                          undecided_reads += balances.undecided_reads;
                        }
                        compares_totals = compares_totals && ledger.compares_totals();
                        return violation || ledger.has_accounts() ? ledger.reads.size() : 0;
                      });
  if (undecided_reads > 0)
    verdict.add({.name = "balances",
                 .safety = Safety::kUnknown,
                 .reason = fmt::format("the search for the transfers that explain {} gave up",
                                       counted(undecided_reads, "read", "reads")),
                 .facts = {{std::string(fact::kRemedy),
                            "fewer transfers on each key: a lower `--ops-per-key`"}}});
  if (!history.header().raw["total"].is_int())
    verdict.facts.emplace_back(
        fact::kConvention, "the total is the one that most reads have; `--total-amount` sets it");
  if (current == CurrentBalances::kMayBeLost)
    verdict.facts.emplace_back(fact::kNotClaimed,
                               "durability under this run's faults: a read may lack any transfer");
  if (!compares_totals)
    verdict.facts.emplace_back(fact::kNotTested,
                               "the total: a single read is compared with nothing");
  return verdict;
}

}  // namespace assay
