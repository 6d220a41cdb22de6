// Transfers of which any subset may have happened, and whether one explains a change of balances.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/checker.h"

namespace assay {

using Money = __int128;
using Balances = std::map<std::string_view, Money>;  // a missing account has 0

enum class SubsetAnswer : uint8_t { kExists, kNone, kUndecided };

class OptionalTransfers {
 public:
  using Flows = std::vector<Money>;  // ascending
  using AccountPair = std::pair<std::string_view, std::string_view>;

  // The names must outlive this.
  void add(std::string_view from, std::string_view to, Money amount);

  // The least and the most that the account may have gained.
  std::pair<Money, Money> bounds_of(std::string_view account) const;
  // The problem is NP-complete, so the search gives up at a fixed effort, or when the budget ends.
  SubsetAnswer find_subset(const Balances& gains, const Budget& budget) const;

 private:
  // What may have gone from the first account to the second, which has the greater name.
  std::map<AccountPair, Flows> flows_;
  bool has_too_many_flows_ = false;  // then only the least and the most of each pair are kept
};

}  // namespace assay
