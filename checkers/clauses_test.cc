#include "checkers/clauses.h"

#include <gtest/gtest.h>

#include <set>

namespace assay::clauses_test {
namespace {

TEST(ClauseName, IsTheStandardNameOfTheGuarantee) {
  EXPECT_EQ(clause_name("H4"), "linearizable reads");
  EXPECT_EQ(clause_name("V4"), "no lost updates");
}

TEST(ClauseName, IsEmptyForAnUnknownId) {
  EXPECT_EQ(clause_name("H9"), "");
  EXPECT_EQ(clause_name(""), "");
}

TEST(ClauseName, IsPresentAndDistinctForEveryClause) {
  std::set<std::string_view> names;
  for (const Clause& clause : all_clauses()) {
    EXPECT_NE(clause_name(clause.id), "") << clause.id;
    EXPECT_TRUE(names.insert(clause_name(clause.id)).second) << clause.id;
  }
}

}  // namespace
}  // namespace assay::clauses_test
