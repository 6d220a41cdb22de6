#include "checkers/invariants/invariant_model.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"
#include "checkers/history/history_io.h"
#include "checkers/testing/test_history.h"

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

std::string final_read_of(int64_t result) {
  return fmt::format(R"({{:process 1 :type :invoke :f :read :final? true}}
                        {{:process 1 :type :ok :f :read :value {}}})",
                     result);
}

std::string edn_op(const char* f, const std::string& argument, const char* outcome,
                   const std::string& result) {
  return fmt::format(
      "{{:process 0 :type :invoke :f :{0} :value {1}}}\n"
      "{{:process 0 :type :{2} :f :{0} :value {3}}}\n",
      f, argument, outcome, result);
}

std::string edn_add(int64_t amount, const char* outcome) {
  return edn_op("add", std::to_string(amount), outcome, std::to_string(amount));
}

std::string outcome_of_edn(const std::string& text, const std::string& model = "") {
  Result<History> history = parse_history(text, "h");
  if (!history) return history.error().message;
  history->mutable_header().model = model;
  const auto verdict = check_history(*history, {}, Budget{});
  return verdict ? fmt::format("{}: {}", to_string(verdict->word()), verdict->reason)
                 : verdict.error().message;
}

TEST(EventualCounter, AcceptsExactlyTheSumsOfSubsetsOfTheUnknownAdds) {
  for (uint64_t seed = 0; seed < 25; ++seed) {
    Rng rng(seed);
    std::string adds = edn_add(2, "ok") + edn_add(1, "fail") + edn_op("read", "nil", "ok", "-99");
    std::set<int64_t> sums = {2};
    const int64_t unit = rng.between(1, 2);
    for (int64_t count = rng.between(0, 4); count > 0; --count) {
      const int64_t amount = unit * (rng.between(0, 10) - 5);
      adds += edn_add(amount, "info");
      for (const int64_t sum : std::set(sums)) sums.insert(sum + amount);
    }
    for (int64_t sum = *sums.begin() - 1; sum <= *sums.rbegin() + 1; ++sum)
      EXPECT_THAT(outcome_of_edn(adds + final_read_of(sum)),
                  StartsWith(sums.contains(sum) ? "valid" : "invalid: wrong final sum"))
          << adds << sum;
  }
}

TEST(EventualCounter, IsNotValidWithoutAFinalReadAnAddOrADecision) {
  EXPECT_THAT(outcome_of_edn(edn_add(1, "ok") + edn_op("read", "nil", "ok", "1"), "g-counter"),
              StartsWith("vacuous: no successful read is marked :final?"));
  EXPECT_THAT(outcome_of_edn(final_read_of(0), "g-counter"), StartsWith("vacuous"));
  std::string adds;
  for (int64_t amount = 1; amount < 10'000'000'000; amount *= 3) adds += edn_add(amount, "info");
  EXPECT_THAT(outcome_of_edn(adds + final_read_of(2'000'000'000)), StartsWith("unknown"));
}

TEST(SetModels, ABroadcastMayRepeatAMessageButNotLoseOrInventOne) {
  const auto after_two = [](const std::string& read) {
    return outcome_of_edn(edn_op("broadcast", "1", "ok", "1") +
                          edn_op("broadcast", "2", "ok", "2") + edn_op("read", "nil", "ok", read));
  };
  EXPECT_THAT(after_two("[2 1 1]"), StartsWith("valid"));
  EXPECT_EQ(after_two("[2]"), "invalid: lost element");
  EXPECT_EQ(after_two("[1 2 3]"), "invalid: unexpected element");
  EXPECT_THAT(outcome_in(R"("model":"g-set")", added("1") + read_of("[1,1]")), StartsWith("valid"));
}

TEST(SetModels, ReadsOfNothingButAnEmptyCollectionAreVacuous) {
  for (const char* empty : {"[]", "{}"})
    EXPECT_THAT(outcome_in("", read_of(empty) + read_of(empty)), StartsWith("vacuous")) << empty;
  EXPECT_THAT(outcome_in("", read_of("[]") + read_of("[1]")), StartsWith("invalid"));
}

TEST(UniqueIdsModel, OnlySuccessfulResultsMustDiffer) {
  const auto id = [](const char* value, const char* outcome = "ok") {
    return edn_op("generate", "nil", outcome, value);
  };
  EXPECT_THAT(outcome_of_edn(id("1") + id("\"1\"") + id("[1]") + id("1", "info")),
              StartsWith("valid"));
  EXPECT_EQ(outcome_of_edn(id("[1 2]") + id("3") + id("[1 2]")), "invalid: duplicate ID");
  EXPECT_THAT(outcome_of_edn(id("1")), StartsWith("vacuous"));
  EXPECT_THAT(outcome_of_edn(id("nil :id 1") + id("nil :id 2")),
              testing::HasSubstr(R"(expected the ID as "value")"));
}

TEST(EchoModel, AReplyRepeatsItsRequest) {
  EXPECT_THAT(outcome_of_edn(edn_op("echo", "1", "ok", "{:echo 1 :msg_id 7}")),
              StartsWith("valid"));
  EXPECT_EQ(outcome_of_edn(edn_op("echo", "1", "ok", "{:echo 2}")), "invalid: wrong echo");
  EXPECT_THAT(outcome_of_edn(edn_op("echo", "1", "info", "1")), StartsWith("vacuous"));
}

TEST(LongForkModel, ReadsOfOneGroupMustBeComparable) {
  const auto txn = [](const std::string& steps) { return edn_op("txn", steps, "ok", steps); };
  const std::string start = txn("[[:w 0 1]]") + txn("[[:w 1 1]]") + txn("[[:r 0 1] [:r 1 nil]]");
  const auto then = [&](const char* steps) {
    return outcome_of_edn(start + txn(steps), "long-fork");
  };
  EXPECT_THAT(then("[[:r 1 nil] [:r 0 nil]]"), StartsWith("valid"));
  EXPECT_THAT(then("[[:r 1 1] [:r 0 1]]"), StartsWith("valid"));
  EXPECT_EQ(then("[[:r 1 1] [:r 0 nil]]"), "invalid: long fork");
  EXPECT_THAT(then("[[:r 2 nil] [:r 3 nil]]"), StartsWith("vacuous"));
  EXPECT_THAT(then("[[:w 0 2]]"), testing::HasSubstr("one write to a new key"));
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
