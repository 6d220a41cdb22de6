#include "checkers/judging/fact_table.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "checkers/history/rules.h"
#include "checkers/testing/test_history.h"

namespace assay::fact_table_test {
namespace {

std::string unchecked(const std::string& observed, int64_t rules = kRules) {
  const History history = history_of(
      "0 invoke write k 1\n0 ok write k 1\n" + observed,
      fmt::format(
          R"({{"workload":"register","rules":{},"nodes":["n1","n2","n3"],"checkers":["member-agreement","node-exits"]}})",
          rules));
  return unchecked_summary(unchecked_in(*check_history(history, {}, {})));
}

std::string hash(int node, int index) {
  return fmt::format("observer info chain {{\"node\":\"n{}\",\"from\":{},\"hashes\":[\"h\"]}}\n",
                     node, index);
}

TEST(FactTable, AHashIsCheckedOnlyBesideAnotherAtItsIndex) {
  const std::string first = hash(1, 7) + hash(2, 7) + hash(3, 8);
  EXPECT_EQ(unchecked(first), "1 replica's hash");
  EXPECT_EQ(unchecked(first + hash(1, 8)), "");
}

TEST(FactTable, ARunWithoutTheRecoveryCheckIsNotFailedForIt) {
  EXPECT_EQ(unchecked("", 3), "1 source");
  EXPECT_EQ(unchecked("", 4), "");
}

TEST(FactTable, CountsWhatNoRuleExplains) {
  EXPECT_EQ(unchecked(R"(observer info exit {"node":"n1","signal":11,"expected":true})"), "1 exit");
  EXPECT_EQ(unchecked(R"(observer info exit {"node":"n1","signal":9,"expected":true})"), "");
  EXPECT_EQ(unchecked(R"(observer info log {"node":"n1","line":"x","finding":"bad"})"), "1 source");
  EXPECT_EQ(unchecked(R"(observer info log {"node":"n1","line":"x","finding":"note"})"), "");
  EXPECT_EQ(unchecked(R"(observer info unchecked {"kind":"source","text":"x","count":2})"),
            "2 sources");
}

}  // namespace
}  // namespace assay::fact_table_test
