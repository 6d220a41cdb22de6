// The transfers between two accounts count only by their net flow, so the search chooses one flow
// for each pair of accounts. It tries only flows that leave every group of one or two accounts
// within reach of its balances. With the stock bank's five accounts those are all cuts, so by
// Hoffman's circulation theorem it backtracks only where a pair's flows have holes. Many transfers
// leave few holes, and few transfers leave few choices.
#include "checkers/invariants/optional_transfers.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <span>

namespace assay {
namespace optional_transfers {
namespace {

constexpr size_t kFlowsMax = 1 << 16;  // of one pair
constexpr size_t kPairsMax = 256;      // bounds the depth of the recursion
constexpr int64_t kStepsMax = 1 << 20, kStepsPerPoll = 1 << 10;

struct Link {
  size_t from, to;
  std::span<const Money> flows;
};

// A group of accounts: what it has yet to gain, and what the links without a flow can bring it.
struct Cut {
  size_t first, second;  // the same for a single account
  Money owed = 0, least = 0, most = 0;

  int has(size_t account) const { return account == first || account == second ? 1 : 0; }
  int sign_of(const Link& link) const { return has(link.to) - has(link.from); }
  bool is_in_reach() const { return least <= owed && owed <= most; }
};

class FlowSearch {
 public:
  FlowSearch(std::vector<Link> links, const std::vector<Money>& gains, const Budget& budget)
      : links_(std::move(links)), budget_(budget) {
    for (size_t a = 0; a < gains.size(); ++a)
      for (size_t b = a; b < gains.size(); ++b)
        cuts_.push_back({a, b, a == b ? gains[a] : gains[a] + gains[b]});
    for (const Link& link : links_) add_reach(link, 1);
  }

  SubsetAnswer run() {
    return std::ranges::all_of(cuts_, &Cut::is_in_reach) ? choose_from(0) : SubsetAnswer::kNone;
  }

 private:
  void add_reach(const Link& link, int times) {
    for (Cut& cut : cuts_) {
      const int sign = cut.sign_of(link);
      const Money one_end = sign * link.flows.front(), other_end = sign * link.flows.back();
      cut.least += times * std::min(one_end, other_end);
      cut.most += times * std::max(one_end, other_end);
    }
  }

  void pay(const Link& link, Money flow) {
    for (Cut& cut : cuts_) cut.owed -= cut.sign_of(link) * flow;
  }

  // After the link's own reach has been taken away.
  std::span<const Money> flows_in_reach(const Link& link) const {
    Money low = link.flows.front(), high = link.flows.back();
    for (const Cut& cut : cuts_) {
      const int sign = cut.sign_of(link);
      if (sign == 0) continue;
      low = std::max(low, sign > 0 ? cut.owed - cut.most : cut.least - cut.owed);
      high = std::min(high, sign > 0 ? cut.owed - cut.least : cut.most - cut.owed);
    }
    if (low > high) return {};
    return {std::ranges::lower_bound(link.flows, low), std::ranges::upper_bound(link.flows, high)};
  }

  std::vector<Money> state_at(size_t next) const {
    std::vector<Money> state{static_cast<Money>(next)};
    for (const Cut& cut : cuts_)
      if (cut.first == cut.second) state.push_back(cut.owed);
    return state;
  }

  // NOLINTNEXTLINE(misc-no-recursion): kPairsMax bounds the depth
  SubsetAnswer choose_from(size_t next) {
    if (next == links_.size()) return SubsetAnswer::kExists;
    if (++steps_ > kStepsMax || (steps_ % kStepsPerPoll == 0 && budget_.exhausted()))
      return SubsetAnswer::kUndecided;
    if (!dead_ends_.empty() && dead_ends_.contains(state_at(next))) return SubsetAnswer::kNone;
    const Link& link = links_[next];
    add_reach(link, -1);
    const std::span<const Money> flows = flows_in_reach(link);
    // From the middle outwards, because the holes lie near the ends.
    for (size_t i = 0, middle = flows.size() / 2; i < flows.size(); ++i) {
      const Money flow = flows[i % 2 == 0 ? middle + i / 2 : middle - i / 2 - 1];
      pay(link, flow);
      if (const SubsetAnswer rest = choose_from(next + 1); rest != SubsetAnswer::kNone) return rest;
      pay(link, -flow);
    }
    add_reach(link, 1);
    if (flows.size() > 1) dead_ends_.insert(state_at(next));
    return SubsetAnswer::kNone;
  }

  const std::vector<Link> links_;
  const Budget& budget_;
  std::vector<Cut> cuts_;
  std::set<std::vector<Money>> dead_ends_;
  int64_t steps_ = 0;
};

}  // namespace
}  // namespace optional_transfers

void OptionalTransfers::add(std::string_view from, std::string_view to, Money amount) {
  if (from == to) return;
  const Money flow = from < to ? amount : -amount;
  Flows& flows = flows_.try_emplace(std::minmax(from, to), Flows{0}).first->second;
  Flows with = flows, both;
  for (Money& sum : with) sum += flow;
  std::ranges::set_union(flows, with, std::back_inserter(both));
  has_too_many_flows_ |= both.size() > optional_transfers::kFlowsMax;
  flows = has_too_many_flows_ ? Flows{both.front(), both.back()} : std::move(both);
}

std::pair<Money, Money> OptionalTransfers::bounds_of(std::string_view account) const {
  Money least = 0, most = 0;
  for (const auto& [accounts, flows] : flows_) {
    if (accounts.first == account) {
      least -= flows.back();
      most -= flows.front();
    } else if (accounts.second == account) {
      least += flows.front();
      most += flows.back();
    }
  }
  return {least, most};
}

SubsetAnswer OptionalTransfers::find_subset(const Balances& gains, const Budget& budget) const {
  using optional_transfers::Link;
  if (has_too_many_flows_ || flows_.size() > optional_transfers::kPairsMax)
    return SubsetAnswer::kUndecided;
  std::map<std::string_view, size_t> numbers;
  const auto number_of = [&](std::string_view account) {
    return numbers.try_emplace(account, numbers.size()).first->second;
  };
  std::vector<Link> links;
  links.reserve(flows_.size());
  for (const auto& [accounts, flows] : flows_)
    links.push_back({number_of(accounts.first), number_of(accounts.second), flows});
  std::vector<Money> owed(numbers.size());
  for (const auto& [account, gain] : gains) {
    const auto number = numbers.find(account);
    if (number == numbers.end() && gain != 0) return SubsetAnswer::kNone;
    if (number != numbers.end()) owed[number->second] = gain;
  }
  return optional_transfers::FlowSearch(std::move(links), owed, budget).run();
}

}  // namespace assay
