#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/testing/run_script.h"
#include "checkers/testing/testing_verdicts.h"

namespace assay::stock_claims_test {
namespace {

const char* const kStale = R"("read":"stale")";
const char* const kSequential = R"("read":"sequential")";
const char* const kOfAssay = R"(,"workload":"bank","rules":8)";
const char* const kFinal = "final?=true";

struct Stock {
  const char *checker, *model;

  Safety safety(const std::string& script, const char* claims = "", const char* more = "") const {
    const std::string header =
        fmt::format(R"({{"model":"{}","total":0,"negative_balances":true,"own_workload":{{}},)"
                    R"("claims":{{{}}}{}}})",
                    model, claims, more);
    return testing_verdicts::judged_by(*find_checker(checker), script, header).safety;
  }
  bool fails(const std::string& script, const char* claims = "") const {
    return safety(script, claims) == Safety::kInvalid;
  }
};
constexpr Stock kBank{"bank", "bank"}, kSet{"set-elements", "set-full"},
    kCounter{"counter", "pn-counter"};

std::string change(int process, const std::string& op, const char* type = "ok") {
  return fmt::format("{0} invoke {1}\n{0} {2} {1}\n", process, op, type);
}
std::string reading(const std::string& result, const char* mark = "") {
  return fmt::format("0 invoke read k {}\n0 ok read k {}\n", mark, result);
}
std::string transfer(int amount, const char* type = "ok") {
  return change(amount, fmt::format(R"(transfer k {{"from":"a","to":"b","amount":{}}})", amount),
                type);
}
std::string moved(int sum, const char* mark = "") {
  return reading(sum == 0 ? "{}" : fmt::format(R"({{"a":{},"b":{}}})", -sum, sum), mark);
}

TEST(StockBank, BalancesFollowFromTheAcknowledgedAndAnyUnknownTransfers) {
  const std::string all =
      transfer(1) + transfer(2, "info") + transfer(5, "info") + transfer(3, "fail");
  for (int sum = 0; sum < 12; ++sum)
    EXPECT_EQ(kBank.fails(all + moved(sum)), sum != 1 && sum != 3 && sum != 6 && sum != 8) << sum;
  EXPECT_TRUE(kBank.fails(moved(1) + transfer(1)));
  EXPECT_FALSE(kBank.fails("0 invoke read k\n" + transfer(1) + "0 ok read k {}\n"));
}

TEST(StockBank, ManyUnknownTransfersExcuseNoImpossibleBalance) {
  std::string even;
  for (int i = 1; i <= 60; ++i) even += transfer(2 * i, "info");
  EXPECT_EQ(kBank.safety(even + moved(1000)), Safety::kValid);
  EXPECT_EQ(kBank.safety(even + moved(1001)), Safety::kInvalid);
}

TEST(StockBank, IsUnknownIfTheSearchGivesUp) {
  std::string powers;
  for (int i = 1; i <= 20; ++i) powers += transfer(1 << i, "info");
  const std::string script = powers + moved(1'000'001, kFinal);
  EXPECT_EQ(kBank.safety(script), Safety::kUnknown);
  EXPECT_EQ(kBank.safety(script, kStale), Safety::kUnknown);
  EXPECT_EQ(kBank.safety(script + moved(1 << 22)), Safety::kInvalid);
}

TEST(StockBank, AnOldReadHasWholeTransfers) {
  for (int sum = 0; sum < 9; ++sum) {
    const std::string script = transfer(2) + transfer(5) + moved(sum) + moved(7, kFinal);
    EXPECT_EQ(kBank.safety(script, kStale, kOfAssay) == Safety::kValid,
              sum == 0 || sum == 2 || sum == 5 || sum == 7)
        << sum;
  }
}

TEST(StockBank, NeedsOnlyOneRightFinalReadWhereReadsMayBeOld) {
  const std::string late = transfer(1) + moved(0) + moved(0, kFinal);
  EXPECT_TRUE(kBank.fails(late + moved(1, kFinal), R"("isolation":"strict-serializable")"));
  for (const char* claim : {kStale, kSequential, R"("isolation":"serializable")"}) {
    EXPECT_FALSE(kBank.fails(late + moved(1, kFinal), claim)) << claim;
    EXPECT_TRUE(kBank.fails(late, claim)) << claim;
  }
}

TEST(StockBank, MayForgetUnderAFaultThatItDoesNotClaimToSurvive) {
  const std::string script =
      transfer(1) + run_script::Script().fault("kill", 100, 200, R"({"installed":true})").text() +
      moved(0, kFinal);
  EXPECT_TRUE(kBank.fails(script, R"("durable":"process")"));
  EXPECT_FALSE(kBank.fails(script, R"("durable":"none")"));
}

TEST(StockSet, ReadsHeedTheClaim) {
  const std::string add = change(1, "add k 1"), late = reading("[]") + reading("[1]", kFinal);
  EXPECT_TRUE(kSet.fails(add + late));
  EXPECT_FALSE(kSet.fails(change(1, "add k 1", "info") + late));
  EXPECT_FALSE(kSet.fails(add + late, kSequential));
  for (const std::string& known : {change(0, "add k 1"), add + reading("[1]")}) {
    EXPECT_TRUE(kSet.fails(known + late, kSequential));
    EXPECT_FALSE(kSet.fails(known + late, kStale));
  }
}

TEST(StockCounter, SequentialReadsIncludeWhatTheirProcessKnows) {
  const std::string known =
      change(1, "add k 2") + reading("0") + reading("2") + change(0, "add k 3");
  EXPECT_FALSE(kCounter.fails(known + reading("5"), kSequential));
  EXPECT_TRUE(kCounter.fails(known + reading("3"), kSequential));
  EXPECT_FALSE(kCounter.fails(known + reading("3"), kStale));
}

}  // namespace
}  // namespace assay::stock_claims_test
