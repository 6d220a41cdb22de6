// Programs written against a release may have stored these numbers.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/history/consistency_model.h"
#include "checkers/invariants/invariant_model.h"

namespace assay {
namespace {

TEST(ReleasedEnums, KeepTheirNumbers) {
  EXPECT_EQ(static_cast<int>(IsolationLevel::kReadUncommitted), 0);
  EXPECT_EQ(static_cast<int>(IsolationLevel::kReadCommitted), 1);
  EXPECT_EQ(static_cast<int>(IsolationLevel::kSnapshot), 2);
  EXPECT_EQ(static_cast<int>(IsolationLevel::kSerializable), 3);
  EXPECT_EQ(static_cast<int>(InvariantModel::kCounter), 0);
  EXPECT_EQ(static_cast<int>(InvariantModel::kSetFinal), 1);
  EXPECT_EQ(static_cast<int>(InvariantModel::kSetFull), 2);
  EXPECT_EQ(static_cast<int>(InvariantModel::kBank), 3);
}

TEST(ReleasedEnums, IsolationLevelsCompareByStrength) {
  using enum IsolationLevel;
  EXPECT_TRUE(kReadCommitted < kReadAtomic && kReadAtomic < kSnapshot);
  EXPECT_TRUE(kSerializable > kConsistentView && kSerializable >= kConsistentView);
  EXPECT_FALSE(kSnapshot <= kMonotonicAtomicView);
  EXPECT_EQ(std::min(kSerializable, kReadAtomic), kReadAtomic);
}

}  // namespace
}  // namespace assay
