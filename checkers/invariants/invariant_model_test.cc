#include "checkers/invariants/invariant_model.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/history/formatting.h"
#include "checkers/history/test_history.h"

namespace assay {
namespace {

std::string added(const std::string& value, const char* outcome = "ok") {
  return fmt::format("0 invoke add {0}\n0 {1} add {0}\n", value, outcome);
}

std::string read_of(const std::string& result) {
  return "1 invoke read\n1 ok read " + result + "\n";
}

// "invalid: reason", or the input error.
std::string outcome_in(const std::string& header_members, const std::string& script) {
  const auto verdict = check_history(history_of(script, "{" + header_members + "}"), {}, Budget{});
  return verdict ? fmt::format("{}: {}", to_string(verdict->word()), verdict->reason)
                 : verdict.error().message;
}

using testing::StartsWith;

TEST(CounterModel, AReadLiesBetweenTheAcknowledgedAndTheAttemptedSum) {
  const std::string adds = added("1") + added("10", "info") + added("100", "fail");
  for (const char* value : {"1", "5", "11"})
    EXPECT_THAT(outcome_in("", adds + read_of(value)), StartsWith("valid")) << value;
  EXPECT_EQ(outcome_in("", adds + read_of("0")), "invalid: counter below its lower bound");
  EXPECT_EQ(outcome_in("", adds + read_of("12")), "invalid: counter above its upper bound");
  EXPECT_THAT(outcome_in("", read_of("1") + added("1")), StartsWith("invalid"));
  EXPECT_THAT(outcome_in(R"("initial":7)", adds + read_of("8")), StartsWith("valid"));
  EXPECT_THAT(outcome_in(R"("model":"counter")", adds), StartsWith("vacuous"));
}

TEST(CounterModel, ConcurrentAndNegativeAddsWidenTheBounds) {
  const std::string during = "1 invoke read\n" + added("2") + added("-5") + "1 ok read ";
  for (const char* value : {"-5", "0", "2"})
    EXPECT_THAT(outcome_in("", during + value), StartsWith("valid")) << value;
  for (const char* value : {"-6", "3"})
    EXPECT_THAT(outcome_in("", during + value), StartsWith("invalid")) << value;
}

TEST(SetModels, AllowAStaleReadThatTheLinearizableSetRejects) {
  const std::string stale = added("1") + added("2") + read_of("[1]") + read_of("[1,2]");
  for (const char* header : {R"("model":"set-final")", R"("model":"set-full")",
                             R"("origin":"jepsen")", R"("origin":"jepsen","model":"set")"})
    EXPECT_THAT(outcome_in(header, stale), StartsWith("valid")) << header;
  for (const char* header :
       {"", R"("model":"set")", R"("origin":"jepsen","model":"linearizable-set")"})
    EXPECT_THAT(outcome_in(header, stale), StartsWith("invalid")) << header;
}

TEST(SetModels, RejectLostAndUnexpectedElements) {
  for (const char* header : {R"("model":"set-final")", R"("model":"set-full")"}) {
    const std::string adds = added("1") + added("2", "info") + added("3", "fail");
    EXPECT_THAT(outcome_in(header, adds + read_of("[1]")), StartsWith("valid"));
    EXPECT_THAT(outcome_in(header, adds + read_of("[3,2,1]")), StartsWith("valid"));
    EXPECT_EQ(outcome_in(header, adds + read_of("[1]") + read_of("[2]")), "invalid: lost element");
    EXPECT_EQ(outcome_in(header, adds + read_of("[1,9]")), "invalid: unexpected element");
    EXPECT_THAT(outcome_in(header, adds), StartsWith("vacuous"));
  }
}

TEST(SetModels, OnlySetFullLearnsFromEarlierReads) {
  const std::string seen_once = added("1") + added("2", "info") + read_of("[1,2]") + read_of("[1]");
  EXPECT_EQ(outcome_in(R"("model":"set-full")", seen_once), "invalid: lost element");
  EXPECT_THAT(outcome_in(R"("model":"set-final")", seen_once), StartsWith("valid"));
  EXPECT_EQ(outcome_in(R"("model":"set-full")", added("1") + read_of("[1,1]")),
            "invalid: duplicate element");
}

TEST(SetModels, AnAddAfterTheLastReadIsNotLost) {
  const std::string late = added("1") + read_of("[1]") + added("2");
  EXPECT_THAT(outcome_in(R"("model":"set-full")", late), StartsWith("valid"));
  EXPECT_THAT(outcome_in(R"("model":"set-final")", late),
              StartsWith("unknown: there is no final read"));
}

TEST(BankModel, EachReadHasTheTotalAndNoNegativeBalance) {
  const std::string start = read_of(R"({"0":7,"1":3})") +
                            "0 invoke transfer {\"from\":0,\"to\":2,\"amount\":1}\n0 ok transfer\n";
  EXPECT_THAT(outcome_in("", start + read_of(R"({"0":6,"1":3,"2":1})")), StartsWith("valid"));
  EXPECT_EQ(outcome_in("", start + read_of(R"({"0":6,"1":3})")), "invalid: wrong total");
  EXPECT_EQ(outcome_in(R"("total":11)", start), "invalid: wrong total");
  EXPECT_EQ(outcome_in("", start + read_of(R"({"0":7,"5":3})")), "invalid: unexpected account");
  EXPECT_EQ(outcome_in("", start + read_of(R"({"0":10,"1":null})")), "invalid: missing balance");
  const std::string overdrawn = start + read_of(R"({"0":11,"1":-1})");
  EXPECT_EQ(outcome_in("", overdrawn), "invalid: negative balance");
  EXPECT_THAT(outcome_in(R"("negative_balances":true)", overdrawn), StartsWith("valid"));
}

TEST(InvariantModels, RefuseValuesOfAnotherShape) {
  EXPECT_EQ(
      outcome_in(R"("model":"counter")", added("1") + read_of("[1]")),
      "operation 2: expected an integer as the result of read in the model counter, found [1]");
  EXPECT_THAT(outcome_in(R"("model":"bank")", added("1")), testing::HasSubstr("transfer or read"));
}

}  // namespace
}  // namespace assay
