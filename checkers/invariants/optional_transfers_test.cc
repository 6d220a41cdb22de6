#include "checkers/invariants/optional_transfers.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>

#include "checkers/base/rng.h"

namespace assay::optional_transfers_test {
namespace {

constexpr std::array<std::string_view, 5> kAccounts = {"a", "b", "c", "d", "e"};

struct Move {
  std::string_view from, to;
  int64_t amount;

  void apply(Balances& balances) const {
    balances[from] -= amount;
    balances[to] += amount;
  }
};

Move draw_move(Rng& rng, int64_t unit = 1) {
  return {kAccounts[rng.below(5)], kAccounts[rng.below(5)], unit * rng.between(1, 9)};
}

bool some_subset_gives(const std::vector<Move>& moves, const Balances& gains) {
  for (unsigned subset = 0; subset < 1U << moves.size(); ++subset) {
    Balances rest = gains;
    for (size_t i = 0; i < moves.size(); ++i)
      if ((subset >> i & 1U) != 0) Move{moves[i].to, moves[i].from, moves[i].amount}.apply(rest);
    if (std::ranges::all_of(rest, [](const auto& account) { return account.second == 0; }))
      return true;
  }
  return false;
}

TEST(OptionalTransfers, AgreeWithBruteForce) {
  constexpr int kProblems = 2000;
  int solved = 0;
  for (uint64_t seed = 1; seed <= kProblems; ++seed) {
    Rng rng(seed);
    std::vector<Move> moves(rng.below(9));
    OptionalTransfers transfers;
    Balances gains;
    for (Move& move : moves) {
      move = draw_move(rng, rng.chance(1, 10) ? -1 : 1);
      transfers.add(move.from, move.to, move.amount);
      if (rng.chance(1, 2)) move.apply(gains);
    }
    if (rng.chance(1, 2)) draw_move(rng).apply(gains);
    const bool exists = some_subset_gives(moves, gains);
    solved += exists;
    ASSERT_EQ(transfers.find_subset(gains, {}),
              exists ? SubsetAnswer::kExists : SubsetAnswer::kNone)
        << "seed " << seed;
  }
  EXPECT_LT(solved, kProblems * 3 / 4);
}

// Or a correct store would be UNKNOWN.
TEST(OptionalTransfers, FindTheSubsetAmongAnyNumberOfStockTransfers) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    Rng rng(seed);
    OptionalTransfers transfers;
    Balances gains;
    const uint64_t applied_percent = rng.below(101);
    for (int count = 1; count <= (seed % 100 == 0 ? 2000 : 150); ++count) {
      const Move move = draw_move(rng);
      transfers.add(move.from, move.to, move.amount);
      if (rng.chance(applied_percent, 100)) move.apply(gains);
      if (count % 10 != 0) continue;
      ASSERT_EQ(transfers.find_subset(gains, {}), SubsetAnswer::kExists) << seed << " " << count;
    }
  }
}

TEST(OptionalTransfers, AreUndecidedWhenTheBudgetEnds) {
  Rng rng(1);
  OptionalTransfers even;
  for (int count = 0; count < 200; ++count) {
    const Move move = draw_move(rng, 2);
    even.add(move.from, move.to, move.amount);
  }
  EXPECT_EQ(even.find_subset({{"d", 1}, {"e", -1}}, {.exhausted = [] { return true; }}),
            SubsetAnswer::kUndecided);
}

}  // namespace
}  // namespace assay::optional_transfers_test
