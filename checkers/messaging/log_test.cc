#include <gmock/gmock.h>

#include <map>
#include <set>

#include "checkers/checker.h"
#include "checkers/history/message_calls.h"
#include "checkers/testing/message_histories.h"
#include "checkers/testing/test_history.h"
#include "checkers/testing/testing_verdicts.h"

namespace assay::messaging {
namespace {

using testing::HasSubstr;

constexpr const char* kStaleLog = R"({"claims":{"read":"stale"}})";

Verdict log_verdict(const History& history) { return find_checker("log")->check(history, {}); }

std::string appended(int record, int offset) {
  return "0 invoke log-append k " + std::to_string(record) + "\n0 ok log-append k " +
         std::to_string(offset) + "\n";
}
std::string polled(int from, const std::string& records, const std::string& more = "") {
  return "1 invoke log-poll k " + std::to_string(from) + " " + more + "\n1 ok log-poll k " +
         records + "\n";
}

TEST(Log, NamesEachAnomalyWithAWitness) {
  const std::string two = appended(7, 0) + appended(8, 2);
  const std::string all_read = two + polled(0, "[[0,7],[2,8]]");
  const std::string unsure = "2 invoke log-append k 9\n2 info log-append k 9\n";
  const std::pair<std::string, const char*> rows[] = {
      {two + polled(0, "[[2,8]]"), "lost"},
      {appended(7, 0) + polled(0, "[[0,7]]") + appended(8, 0) + polled(0, "[[0,8]]"), "lost"},
      {two + polled(0, "[[0,7]]") + polled(1, "[]", "phase=final"), "lost"},
      {all_read + polled(0, "[[2,8]]") + polled(0, "[[2,8]]", "phase=final"), "lost"},
      {all_read + polled(0, "[]", "phase=final"), "lost"},
      {all_read + polled(0, "[[2,8]]", "phase=final") + polled(0, "[[0,7]]", "phase=final"),
       "skipped"},
      {all_read + polled(0, "[[2,8]]") + polled(2, "[[2,8]]", "phase=final"), "skipped"},
      {two + polled(0, "[[0,7],[2,8],[3,8]]"), "duplicate"},
      {two + polled(0, "[[0,7],[2,8],[0,7]]"), "reordered"},
      {two + polled(1, "[[0,7]]"), "reordered"},
      {appended(7, 2) + appended(8, 0), "reordered"},
      {"0 invoke log-append k 7\n0 fail log-append k 7\n" + polled(0, "[[0,7]]"), "aborted"},
      {polled(0, "[[0,7]]") + appended(7, 0), "unwritten"},
      {appended(7, 0) + appended(8, 0), "offset-reused"},
      {unsure + "3 invoke log-append k 5\n" + polled(0, "[[0,9]]", "@n1") +
           polled(0, "[[0,5]]", "@n2"),
       "divergence"},
      {two + polled(0, "[[0,7],[2,8]]") + polled(0, "[[2,8]]"), "skipped"},
      {two + polled(1, "[]") + polled(0, "[[0,7],[2,8]]"), "stale"}};
  for (const auto& [script, variant] : rows) {
    const Verdict verdict = log_verdict(history_of(script));
    ASSERT_EQ(verdict.word(), Word::kInvalid) << script;
    EXPECT_EQ(verdict.worst()->anomalies.at(0).variant, variant) << script;
    EXPECT_FALSE(verdict.worst()->witness->operations.empty()) << script;
  }
}

TEST(Log, AViolationHidesNoOtherKind) {
  const std::string all = "[[0,7],[1,7],[2,8]]";
  const auto outcomes = [&](const std::string& rest, const char* header = "{}") {
    return testing_verdicts::outcomes_of(
        log_verdict(history_of(appended(7, 0) + appended(8, 2) + polled(0, all) + rest, header)));
  };
  const std::string emptied = polled(0, "[]", "phase=final");
  EXPECT_EQ(outcomes(polled(0, all, "phase=final")), "duplicate");
  EXPECT_EQ(outcomes(emptied), "duplicate lost");
  EXPECT_EQ(outcomes(appended(9, 0) + polled(0, "[[0,9]]", "phase=final")), "duplicate lost");
  EXPECT_EQ(outcomes(polled(0, "[[2,8]]") + polled(0, "[]")), "duplicate skipped stale");
  EXPECT_EQ(outcomes(polled(2, "[[2,7]]")), "duplicate skipped");
  EXPECT_EQ(outcomes(emptied, kStaleLog), "duplicate blocked");
  EXPECT_EQ(outcomes(appended(9, 3)), "duplicate unknown");
}

TEST(Log, TheWitnessOfASkipHasThePollThatReturnedTheRecord) {
  const Verdict verdict = log_verdict(
      history_of(appended(7, 0) + appended(8, 2) + polled(0, "[[0,7]]") + polled(0, "[[2,8]]")));
  EXPECT_THAT(verdict.worst()->witness->operations, testing::SizeIs(3));
}

TEST(Log, ARecordThatNobodyReadIsNeverValid) {
  const std::string begun = appended(7, 0) + appended(8, 5) + polled(0, "[[0,7]]");
  EXPECT_EQ(log_verdict(history_of(begun + polled(1, "[[5,8]]"))).word(), Word::kValid);
  EXPECT_EQ(log_verdict(history_of(begun)).word(), Word::kUnknown);
  EXPECT_EQ(log_verdict(history_of(begun + polled(1, "[]"), kStaleLog)).word(), Word::kUnknown);
  EXPECT_EQ(log_verdict(history_of(begun + polled(1, "[]", "phase=final"), kStaleLog)).word(),
            Word::kBlocked);
  EXPECT_EQ(log_verdict(history_of(appended(7, 0))).word(), Word::kVacuous);
}

TEST(Log, ARecordThatWasReadMustStillBeThereInTheEnd) {
  const auto word_after = [](const std::string& polls) {
    const std::string all_read = appended(7, 0) + appended(8, 5) + polled(0, "[[0,7],[5,8]]");
    return log_verdict(history_of(all_read + polls, kStaleLog)).word();
  };
  const auto last = [](int from, const std::string& records) {
    return polled(from, records, "phase=final");
  };
  EXPECT_EQ(word_after(last(0, "[]")), Word::kBlocked);
  EXPECT_EQ(word_after(last(0, "[[0,7]]") + last(1, "[]")), Word::kBlocked);
  EXPECT_EQ(word_after(last(0, "[[0,7],[5,8]]") + last(6, "[]")), Word::kValid);
  EXPECT_EQ(word_after(last(0, "[[0,7],[5,8]]") + polled(0, "[]")), Word::kValid);
  for (const char* mark : {"phase=FINAL", R"(phase=":final")"})
    EXPECT_EQ(word_after(polled(0, "[]", mark)), Word::kBlocked) << mark;
  // The final polls stop early, or fail.
  EXPECT_EQ(word_after(last(0, "[[0,7]]")), Word::kUnknown);
  EXPECT_EQ(word_after("1 invoke log-poll k 0 phase=final\n1 fail log-poll k 0\n"), Word::kUnknown);
  EXPECT_EQ(
      word_after(polled(0, "[[0,7]]", "@n1 phase=final") + polled(0, "[]", "@n2 phase=final")),
      Word::kUnknown);
  // One replica lags.
  EXPECT_EQ(word_after(last(0, "[[0,7],[5,8]]") + last(0, "[]")), Word::kValid);
  // They begin above a record.
  EXPECT_EQ(word_after(last(5, "[[5,8]]") + last(6, "[]")), Word::kUnknown);
  EXPECT_EQ(word_after(last(5, "[[5,8]]") + last(0, "[]")), Word::kUnknown);
}

TEST(Log, SaysSoIfItAssumesLinearizablePolls) {
  const std::string script = appended(7, 0) + polled(0, "[]") + polled(0, "[[0,7]]");
  const auto assumption = testing::Contains(testing::Pair(testing::_, HasSubstr("linearizable")));
  EXPECT_THAT(log_verdict(history_of(script)).facts, assumption);
  EXPECT_THAT(log_verdict(history_of(script, kStaleLog)).facts, testing::Not(assumption));
}

TEST(Log, SaysSoIfNoPollIsFinal) {
  const auto assumption = testing::Contains(testing::Pair(testing::_, HasSubstr("read once")));
  const auto facts_with = [](const std::string& mark) {
    return log_verdict(history_of(appended(7, 0) + polled(0, "[[0,7]]", mark))).facts;
  };
  EXPECT_THAT(facts_with(""), assumption);
  EXPECT_THAT(facts_with("phase=final"), testing::Not(assumption));
}

// Each step is "PROCESS F ARGUMENT => RESULT" in EDN, and succeeds.
Result<Verdict> kafka_verdict(const std::vector<std::string>& steps) {
  std::string edn;
  for (const std::string& step : steps) {
    const size_t name_end = step.find(' ', 2), arrow = step.find(" => ");
    const std::string head =
        "{:process " + step.substr(0, 1) + " :f :" + step.substr(2, name_end - 2);
    const std::string argument = step.substr(name_end, arrow - name_end);
    edn.append(head).append(" :type :invoke :value").append(argument).append("}\n");
    edn += head + " :type :ok :value " +
           (arrow == std::string::npos ? argument : step.substr(arrow + 4)) + "}\n";
  }
  const auto history = parse_history(edn);
  if (!history) return history.error();
  return check_history(*history, {}, {});
}

TEST(KafkaHistories, FollowEachConsumerThroughItsAssignments) {
  const auto word_after = [](std::vector<std::string> polls) {
    polls.insert(polls.begin(), {"0 send [[:send 1 7]] => [[:send 1 [0 7]]]",
                                 "0 send [[:send 1 8]] => [[:send 1 [1 8]]]",
                                 "0 send [[:send 1 9]] => [[:send 1 [4 9]]]", "1 assign [1 2]",
                                 "1 poll [[:poll]] => [[:poll {1 [[0 7]]}]]"});
    const auto verdict = kafka_verdict(polls);
    EXPECT_TRUE(verdict) << verdict.error().message;
    return verdict ? verdict->word() : Word::kVacuous;
  };
  const std::string rest = "1 poll [[:poll]] => [[:poll {1 [[1 8] [4 9]]}]]";
  const std::string all = "1 poll [[:poll]] => [[:poll {1 [[0 7] [1 8] [4 9]]}]]";
  const std::string rewind = "1 assign [1] :seek-to-beginning? true";
  EXPECT_EQ(word_after({rest}), Word::kValid);
  EXPECT_EQ(word_after({all}), Word::kInvalid);
  EXPECT_EQ(word_after({"1 assign [1]", all}), Word::kInvalid);
  EXPECT_EQ(word_after({"1 assign [2]", "1 assign [1]", all}), Word::kValid);
  EXPECT_EQ(word_after({rewind, all}), Word::kValid);
  EXPECT_EQ(word_after({rewind, rest}), Word::kInvalid);
  EXPECT_EQ(word_after({rest, rewind, "1 poll [[:poll]] => [[:poll {}]]"}), Word::kUnknown);
  const std::string two = "1 txn [[:poll] [:poll]] => [[:poll {1 [[1 8]]}] [:poll {1 ";
  EXPECT_EQ(word_after({two + "[[4 9]]}]]"}), Word::kUnknown);
  EXPECT_EQ(word_after({two + "[[3 9]]}]]"}), Word::kInvalid);
  EXPECT_EQ(word_after({"1 subscribe [1]", all}), Word::kValid);
  EXPECT_EQ(word_after({"2 poll [[:poll]] => [[:poll {1 [[4 9]]}]]"}), Word::kInvalid);
  EXPECT_EQ(word_after({}), Word::kUnknown);
  EXPECT_EQ(word_after({rewind, "1 poll [[:poll]] => [[:poll {}]]"}), Word::kUnknown);
  EXPECT_EQ(word_after({rest, "1 poll [[:poll]] => [[:poll]]"}), Word::kValid);
  EXPECT_EQ(word_after({"1 poll [[:poll]] => [[:poll {1 nil}]]", rest}), Word::kValid);
  EXPECT_EQ(word_after({"1 crash nil", "1 assign [1]", all}), Word::kValid);
  EXPECT_EQ(word_after({"2 crash nil", all}), Word::kInvalid);
}

TEST(KafkaHistories, ASendWithoutAnOffsetMustStillBeRead) {
  const auto word_with = [](const std::string& records) {
    const auto verdict = kafka_verdict({"0 send [[:send 1 7]] => [[:send 1 [0 7]]]",
                                        "0 send [[:send 1 8]] => [[:send 1 [nil 8]]]",
                                        "1 poll [[:poll]] => [[:poll {1 " + records + "}]]"});
    EXPECT_TRUE(verdict) << verdict.error().message;
    return verdict ? verdict->word() : Word::kVacuous;
  };
  EXPECT_EQ(word_with("[[0 7] [1 8]]"), Word::kValid);
  EXPECT_EQ(word_with("[[0 7]]"), Word::kUnknown);
  EXPECT_EQ(word_with("[[0 7] [1 8] [2 8]]"), Word::kInvalid);
}

TEST(KafkaHistories, WithMalformedOrRepeatedRecordsAreRefused) {
  const std::string send = "0 send [[:send 1 7]] => [[:send 1 [0 7]]]";
  const std::pair<std::string, const char*> rows[] = {
      {"0 txn [[:send 1 8] [:poll]] => [[:poll {}]]", "the steps of the invocation"},
      {send, "found a second 7"},
      {"0 send [[:send 1 8]]", "[offset record]"},
      {"0 poll [[:poll]] => [[:poll {1 [7]}]]", "[[offset record] ...]"}};
  for (const auto& [step, message] : rows) {
    const auto verdict = kafka_verdict({send, step});
    ASSERT_FALSE(verdict) << step;
    EXPECT_THAT(verdict.error().message, HasSubstr(message));
  }
}

using ModelLog = std::map<int64_t, Value>;
constexpr int64_t kOffsets = 12;

Value records_from(const ModelLog& log, int64_t from, size_t most) {
  Value::Array records;
  for (auto at = log.lower_bound(from); at != log.end() && records.size() < most; ++at)
    records.push_back(Value::pair(at->first, at->second));
  return Value::array(std::move(records));
}

std::vector<ModelLog> log_step(const ModelLog& log, const Call& call) {
  if (call.f == f::log_poll) {
    if (call.type != OpType::kOk) return {};
    const size_t most = std::max<size_t>(call.result.as_array().size(), 1);
    return records_from(log, call.argument.as_int(), most) == call.result ? std::vector{log}
                                                                          : std::vector<ModelLog>();
  }
  std::vector<ModelLog> next;
  for (int64_t offset = log.empty() ? 0 : log.rbegin()->first + 1; offset < kOffsets; ++offset)
    if (call.type == OpType::kInfo || call.result == Value(offset))
      next.emplace_back(log)[offset] = call.argument;
  return next;
}

// Four records are read, any of them are then lost, and up to three final polls begin anywhere.
TEST(Log, IsValidExactlyIfTheFinalPollsReturnEveryRecord) {
  constexpr int kRecords = 4;
  int valid = 0;
  for (int seed = 0; seed < 2000; ++seed) {
    Rng rng(seed);
    ModelLog log;
    std::string script;
    for (int offset = 0; offset < kRecords; ++offset) {
      log[offset] = offset;
      script += appended(offset, offset);
    }
    script += polled(0, records_from(log, 0, kRecords).to_json());
    std::erase_if(log, [&](const auto&) { return rng.chance(1, 8); });
    std::set<int64_t> returned;
    for (int64_t polls = rng.between(1, 3); polls > 0; --polls) {
      const auto from = static_cast<int>(rng.between(0, kRecords));
      const Value records = records_from(log, from, rng.between(1, kRecords));
      for (const Value& pair : records.as_array()) returned.insert(pair.as_array()[0].as_int());
      script += polled(from, records.to_json(), "phase=final");
    }
    const Word word = log_verdict(history_of(script, seed % 2 == 0 ? kStaleLog : "{}")).word();
    ASSERT_EQ(word == Word::kValid, returned.size() == kRecords) << script;
    const bool is_blamed = word == Word::kInvalid || word == Word::kBlocked;
    ASSERT_FALSE(is_blamed && log.size() == kRecords) << script;
    valid += word == Word::kValid;
  }
  EXPECT_GT(valid, 50);
}

// Of a log that now and then forgets a record, reuses an offset or answers from another state.
std::vector<Call> random_log_calls(Rng& rng) {
  std::vector<Call> calls = random_calls(static_cast<int>(rng.between(2, 6)), rng);
  std::vector<ModelLog> states(1);
  int64_t next = 0;
  for (Call& call : calls) {
    ModelLog log = rng.chance(1, 6) ? states[rng.below(states.size())] : states.back();
    if (!log.empty() && rng.chance(1, 12)) log.erase(log.begin());
    if (!log.empty() && rng.chance(1, 20)) log[next++] = log.begin()->second;
    if (rng.chance(1, 2)) {
      next = rng.chance(1, 8) ? rng.between(0, next)
                              : std::min(next + rng.between(0, 1), kOffsets - 4);
      call.f = f::log_append;
      call.argument = std::ssize(states);
      call.result = next;
      if (call.type == OpType::kOk || rng.chance(1, 2)) log[next++] = call.argument;
    } else {
      call.f = f::log_poll;
      call.argument = rng.between(0, 1) * rng.between(0, next);
      call.result =
          records_from(log, rng.chance(1, 15) ? 0 : call.argument.as_int(), rng.between(1, 3));
    }
    states.push_back(log);
  }
  return calls;
}

TEST(Log, AgreesWithBruteForce) {
  int invalid = 0;
  constexpr int kRounds = 6000;
  for (int seed = 0; seed < kRounds; ++seed) {
    Rng rng(seed);
    const std::vector<Call> calls = random_log_calls(rng);
    const bool stale = seed % 2 == 0;
    const Oracle<ModelLog> oracle{log_step,
                                  [&](const Call& call) { return stale && call.f == f::log_poll; }};
    const Verdict verdict = log_verdict(history_of_calls(calls, stale ? kStaleLog : "{}"));
    ASSERT_EQ(verdict.safety != Safety::kInvalid, oracle.explains(calls, {}))
        << "seed " << seed << ": " << verdict.reason;
    invalid += verdict.safety == Safety::kInvalid;
  }
  EXPECT_GT(invalid, kRounds / 20);
  EXPECT_LT(invalid, kRounds * 3 / 4);
}

}  // namespace
}  // namespace assay::messaging
