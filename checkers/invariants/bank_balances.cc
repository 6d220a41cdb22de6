#include "checkers/invariants/bank_balances.h"

#include <algorithm>
#include <span>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/claims/consistency_model.h"
#include "checkers/events/final_reads.h"
#include "checkers/formats/independent_keys.h"
#include "checkers/history/rules.h"
#include "checkers/history/vocabulary.h"
#include "checkers/invariants/optional_transfers.h"
#include "checkers/invariants/stock_claims.h"

namespace assay {
namespace bank_balances {
namespace {

struct Transfer {
  Operation op;
  std::string_view from, to;
  Money amount;
};

enum class ReadAge : uint8_t { kCurrent, kAny };

// Takes the reads of one key in the order of their invocations.
class Books {
 public:
  Books(const History& history, const linearizable::KeyGroup& key, ReadAge age,
        const Budget& budget)
      : age_(age), budget_(budget) {
    for (const uint32_t id : key.ids) {
      const Operation op = history[id];
      if (op.f() == f::read) continue;
      any_failed_ |= op.type() == OpType::kFail;
      if (op.type() == OpType::kFail) continue;
      const Value value = op.argument();
      transfers_.push_back({op, key_named(value["from"]).text(), key_named(value["to"]).text(),
                            value.int_or("amount", 0)});
    }
  }

  BalanceCheck check(const Operation& read) {
    advance_to(read);
    const OptionalTransfers open = open_during(read);
    const Balances gains = gains_in(read);
    for (const auto& [name, gain] : gains)
      if (const auto [least, most] = open.bounds_of(name); gain < least || gain > most)
        return wrong(
            read,
            fmt::format("the transfers leave account {} with {}{}", name, settled_[name] + least,
                        least < most ? fmt::format(" to {}", settled_[name] + most) : ""));
    const SubsetAnswer subset = open.find_subset(gains, budget_);
    if (subset != SubsetAnswer::kNone)
      return {.undecided_reads = subset == SubsetAnswer::kUndecided ? 1U : 0U};
    return wrong(read, fmt::format("no choice of the {}transfers gives these balances",
                                   age_ == ReadAge::kCurrent ? "unknown and concurrent " : ""));
  }

 private:
  void advance_to(const Operation& read) {
    for (; begun_ < transfers_.size() &&
           transfers_[begun_].op.invoke_position() < read.invoke_position();
         ++begun_) {
      const Transfer& one = transfers_[begun_];
      if (one.op.type() == OpType::kOk && age_ == ReadAge::kCurrent) {
        unsettled_.push_back(one);
      } else {
        always_open_.add(one.from, one.to, one.amount);
      }
    }
    std::erase_if(unsettled_, [&](const Transfer& one) {
      if (one.op.return_position() > read.invoke_position()) return false;
      settled_[one.from] -= one.amount;
      settled_[one.to] += one.amount;
      last_settled_ = static_cast<uint32_t>(one.op.id());
      return true;
    });
  }

  OptionalTransfers open_during(const Operation& read) const {
    OptionalTransfers open = always_open_;
    for (const Transfer& one : unsettled_) open.add(one.from, one.to, one.amount);
    for (const Transfer& one : std::span(transfers_).subspan(begun_)) {
      if (one.op.invoke_position() > read.return_position()) break;
      open.add(one.from, one.to, one.amount);
    }
    return open;
  }

  // What the open transfers must have brought each account.
  Balances gains_in(const Operation& read) const {
    Balances gains;
    for (const auto& [name, balance] : settled_) gains[name] = -balance;
    if (const Value result = read.result(); result.is_object())
      for (const auto& [name, balance] : result.as_object())
        if (balance.is_int()) gains[name.text()] += balance.as_int();
    return gains;
  }

  BalanceCheck wrong(const Operation& read, const std::string& why) const {
    Finding finding{
        .anomaly = "wrong balance",
        .headline = fmt::format("{} read {:.80}, but {}", who(read), read.result().to_json(), why),
        .assumes_failures = any_failed_};
    if (last_settled_) finding.operations.push_back(*last_settled_);
    finding.operations.push_back(static_cast<uint32_t>(read.id()));
    return {std::move(finding)};
  }

  const ReadAge age_;
  const Budget& budget_;
  std::vector<Transfer> transfers_, unsettled_;  // by invocation
  size_t begun_ = 0;
  OptionalTransfers always_open_;
  Balances settled_;
  std::optional<uint32_t> last_settled_;
  bool any_failed_ = false;
};

// After one undecided read the key cannot pass, but a later read may still refute it.
BalanceCheck check_every_read(const History& history, const linearizable::KeyGroup& key,
                              ReadAge age, const Budget& budget) {
  Books books(history, key, age, budget);
  BalanceCheck all;
  for (const uint32_t id : key.ids) {
    if (!is_observation(history, history[id])) continue;
    BalanceCheck one =
        budget.exhausted() ? BalanceCheck{.undecided_reads = 1} : books.check(history[id]);
    if (one.wrong) return one;
    all.undecided_reads += one.undecided_reads;
  }
  return all;
}

BalanceCheck check_some_final_read(const History& history, const linearizable::KeyGroup& key,
                                   const Budget& budget) {
  Books books(history, key, ReadAge::kCurrent, budget);
  BalanceCheck all;
  for (const uint32_t id : key.ids) {
    if (!is_observation(history, history[id]) || !is_marked_final(history[id])) continue;
    BalanceCheck one = books.check(history[id]);
    if (!one.wrong && one.undecided_reads == 0) return {};
    all = {std::move(one.wrong), all.undecided_reads + one.undecided_reads};
  }
  if (all.undecided_reads > 0) return {.undecided_reads = all.undecided_reads};
  // A node that the run no longer asked, or asked in vain, may have the transfers.
  return all.wrong && ended_early(history).empty() && !may_lack_a_final_copy(history)
             ? all
             : BalanceCheck();
}

}  // namespace
}  // namespace bank_balances

CurrentBalances current_balances(const History& history) {
  const HistoryHeader& header = history.header();
  const std::optional<ReadLevel> level = stock_read_level(header);
  if (!level) return CurrentBalances::kUnknownStart;
  for (const FaultInterval& fault : fault_intervals(history))
    if (fault.effect != FaultEffect::kDiskDelay &&
        traits_of(header, fault.kind).durability > claimed::durable(header.raw))
      return CurrentBalances::kMayBeLost;
  // A read of several accounts is a transaction, whose snapshot may be old.
  const auto isolation = parse_consistency_model(claimed::isolation(header.raw));
  const bool is_current = !isolation || isolation->implies({IsolationLevel::kSnapshot});
  return sees_acknowledged_writes(level) && is_current ? CurrentBalances::kEveryRead
                                                       : CurrentBalances::kSomeFinalRead;
}

BalanceCheck check_balances(const History& history, const linearizable::KeyGroup& key,
                            CurrentBalances current, const Budget& budget) {
  using bank_balances::ReadAge;
  if (current == CurrentBalances::kUnknownStart) return {};
  if (current == CurrentBalances::kEveryRead)
    return bank_balances::check_every_read(history, key, ReadAge::kCurrent, budget);
  BalanceCheck old;
  if (names_workload(history.header()))
    old = bank_balances::check_every_read(history, key, ReadAge::kAny, budget);
  if (old.wrong || current == CurrentBalances::kMayBeLost) return old;
  BalanceCheck last = bank_balances::check_some_final_read(history, key, budget);
  last.undecided_reads = std::max(last.undecided_reads, old.undecided_reads);
  return last;
}

}  // namespace assay
