#include "checkers/invariants/fill_ledger.h"

#include <gtest/gtest.h>

namespace assay {
namespace {

FillLedger::Window from_to(int begin, int end) { return {seconds(begin), seconds(end)}; }

// Two keys, which get their second version at 10 and at 20 s.
FillLedger ledger_of_two_keys() {
  FillLedger ledger;
  ledger.add_keys(2);
  for (const FillKey key : {0, 1}) ledger.add(key, ledger.issue(key), from_to(0, 1));
  ledger.begin_log();
  for (const FillKey key : {0, 1})
    ledger.add(key, ledger.issue(key), from_to(10 + 10 * key, 11 + 10 * key));
  return ledger;
}

TEST(FillLedger, AChangeOfUnknownOutcomeMayLandAfterLaterOnes) {
  FillLedger ledger = ledger_of_two_keys();
  EXPECT_FALSE(ledger.is_current(0, kAbsentVersion));
  ledger.add(0, kAbsentVersion, {seconds(30), kNever});
  ledger.add(0, ledger.issue(0), from_to(40, 41));
  EXPECT_TRUE(ledger.is_current(0, kAbsentVersion));
  EXPECT_TRUE(ledger.is_current(0, 3));
  EXPECT_FALSE(ledger.is_current(0, 2));
  EXPECT_FALSE(ledger.was_current(0, kAbsentVersion, from_to(2, 29)));
}

TEST(FillLedger, AVersionLastsFromItsInvocationUntilTheNextIsAcknowledged) {
  const FillLedger ledger = ledger_of_two_keys();
  EXPECT_TRUE(ledger.was_current(0, 1, from_to(11, 15)));
  EXPECT_FALSE(ledger.was_current(0, 1, from_to(12, 15)));
  EXPECT_TRUE(ledger.was_current(0, 2, from_to(5, 10)));
  EXPECT_FALSE(ledger.was_current(0, 2, from_to(5, 9)));
}

TEST(FillLedger, OfOverlappingChangesEitherMayBeTheLast) {
  FillLedger ledger;
  ledger.add_keys(1);
  ledger.begin_anew(0);
  ledger.add(0, 1, from_to(1, 2));
  ledger.add(0, 2, from_to(4, 5));
  ledger.add(0, 3, from_to(3, 6));
  EXPECT_EQ(ledger.versions(0), (std::vector{2, 3}));
  EXPECT_EQ(ledger.versions(0, from_to(0, 1)), (std::vector{kAbsentVersion, 1}));
  ledger.add(0, kAbsentVersion, from_to(7, 8));
  EXPECT_EQ(ledger.versions(0), std::vector{kAbsentVersion});
}

TEST(FillLedger, OnlyACopyOfNoInstantIsTorn) {
  const FillLedger ledger = ledger_of_two_keys();
  for (const std::vector<FillVersion>& copy : {std::vector{1, 1}, {2, 1}, {2, 2}})
    EXPECT_FALSE(ledger.find_tear(copy, from_to(5, 25)));
  const auto tear =
      ledger.find_tear(std::vector{1, 2}, from_to(5, 25)).value_or(FillLedger::Tear{-1, -1});
  EXPECT_EQ(tear.older, 0);
  EXPECT_EQ(tear.newer, 1);
}

}  // namespace
}  // namespace assay
