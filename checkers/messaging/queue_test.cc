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

std::string queue_header(Delivery delivery, bool fifo) {
  return R"({"checkers":["queue"],"claims":{"queue":)" +
         to_value(QueueClaims{delivery, fifo, seconds(1)}).to_json() + "}}";
}

// With a model, a dequeue consumes its message.
std::string header_without_acks(Delivery delivery, bool fifo) {
  const std::string model = delivery == Delivery::kAtLeastOnce ? "total-queue" : "queue";
  return R"({"model":")" + model + "\"," + queue_header(delivery, fifo).substr(1);
}

// The variant of the anomaly, or else the verdict.
std::string queue_outcome(const std::string& script, const std::string& header) {
  const auto verdict = check_history(history_of(script, header), {"queue"}, {});
  if (!verdict) return verdict.error().message;
  return verdict->word() == Word::kInvalid ? verdict->worst()->anomalies.at(0).variant
                                           : std::string(to_string(verdict->word()));
}

std::string sent(const std::string& what, int message, const std::string& type = "ok") {
  const std::string rest = " " + what + " q " + std::to_string(message) + "\n";
  return "0 invoke" + rest + "0 " + type + rest;
}
std::string taken(const std::string& message, const std::string& more = "") {
  return "1 invoke dequeue q " + more + "\n1 ok dequeue q " + message + "\n";
}
const char* const kUnknownDequeue = "2 invoke dequeue q\n2 info dequeue q\n";

TEST(Queue, MalformedClaimsAreRefusedAndNotIgnored) {
  const std::string twice = sent("enqueue", 1) + taken("1") + taken("1");
  const auto outcome = [&](const std::string& claims) {
    return queue_outcome(twice, R"({"checkers":["queue"],"claims":)" + claims + "}");
  };
  EXPECT_EQ(outcome(R"({"queue":{"delivery":"at-most-once"}})"), "duplicate");
  for (const auto& [claims, message] : std::map<std::string, std::string>{
           {R"({"delivery":"at-most-once"})", "claims.delivery: expected it in claims.queue"},
           {R"({"queue":"at-most-once"})", "claims.queue: expected an object"},
           {R"({"queue":{"fifo":true}})", "claims.queue.delivery: expected at-least-once or"},
           {R"({"queue":{"delivery":"at_most_once"}})", R"(found "at_most_once")"},
           {R"({"queue":{"delivery":"at-most-once","FIFO":true}})", R"(found "FIFO")"},
           {R"({"queue":{"delivery":"at-most-once","fifo":"true"}})", "expected true or false"},
           {R"({"queue":{"delivery":"at-most-once","redelivery_time":"1s"}})", "nanoseconds"}})
    EXPECT_THAT(outcome(claims), testing::HasSubstr(message));
}

TEST(Queue, AHeaderThatNamesTheCheckerNeedsNoClaims) {
  const auto history =
      history_of(sent("enqueue", 1) + sent("enqueue", 2) + taken("1") + taken("null"),
                 R"({"checkers":["queue"]})");
  EXPECT_EQ(check_history(history, {}, {})->word(), Word::kInvalid);
}

TEST(Queue, TheRemedyForAnUndecidedDrainNamesItsCause) {
  const auto remedy_after = [](const std::string& more) {
    const auto history = history_of(sent("enqueue", 1) + sent("enqueue", 2) + taken("1") +
                                        sent("ack", 1) + taken("null", "phase=final") + more,
                                    queue_header(Delivery::kAtLeastOnce, false));
    const auto verdict = check_history(history, {"queue"}, {});
    return verdict->worst()->facts.back().second;
  };
  EXPECT_THAT(remedy_after(""), testing::HasSubstr("redelivery time"));
  EXPECT_THAT(remedy_after("2 invoke dequeue q time=1500ms\n2 info dequeue q\n"),
              testing::HasSubstr("--op-timeout"));
}

TEST(Queue, AMessageIsLostOnlyOnceItHadTimeToReturn) {
  const std::string header = queue_header(Delivery::kAtLeastOnce, false);
  const std::string one_acked =
      sent("enqueue", 1) + sent("enqueue", 2) + taken("1") + sent("ack", 1);
  const std::string drain = taken("null", "phase=final");
  const std::string late = taken("null", "phase=final time=2s");
  EXPECT_EQ(queue_outcome(one_acked + drain, header), "unknown");
  EXPECT_EQ(queue_outcome(one_acked + drain + late, header), "lost");
  EXPECT_EQ(queue_outcome(one_acked + taken("2") + drain + late, header), "lost");
  EXPECT_EQ(queue_outcome(sent("enqueue", 1) + taken("1") + drain + late, header), "lost");
  EXPECT_EQ(queue_outcome(sent("enqueue", 1, "info") + taken("1") + drain + late, header), "lost");
  EXPECT_EQ(queue_outcome(one_acked + taken("2") + sent("ack", 2, "fail") + drain + late, header),
            "lost");
  EXPECT_EQ(queue_outcome(one_acked + taken("2") + sent("ack", 2, "info") + drain, header),
            "valid");
  EXPECT_EQ(
      queue_outcome(one_acked + drain + "2 invoke dequeue q time=1500ms\n2 info dequeue q\n" + late,
                    header),
      "unknown");
  EXPECT_EQ(queue_outcome(sent("enqueue", 1), header), "vacuous");
}

TEST(Queue, ChecksOnlyWhatIsClaimed) {
  const std::string once = queue_header(Delivery::kAtMostOnce, false);
  const std::string fifo = header_without_acks(Delivery::kAtLeastOnce, true);
  const std::string two = sent("enqueue", 1) + sent("enqueue", 2);
  EXPECT_EQ(queue_outcome(two + taken("2") + taken("null"), once), "valid");
  EXPECT_EQ(queue_outcome(two + taken("2") + taken("1"), once), "valid");
  EXPECT_EQ(queue_outcome(two + taken("1") + taken("1"), once), "duplicate");
  EXPECT_EQ(queue_outcome(two + taken("1") + taken("2") + taken("1"), fifo), "valid");
  EXPECT_EQ(queue_outcome(two + taken("2") + taken("1"), fifo), "reordered");
  EXPECT_EQ(queue_outcome(two + kUnknownDequeue + taken("2") + taken("1"), fifo), "valid");
  EXPECT_EQ(queue_outcome(two + taken("3"), once), "unwritten");
  EXPECT_EQ(queue_outcome(sent("enqueue", 1, "fail") + taken("1"), once), "aborted");
  EXPECT_THAT(queue_outcome(two + sent("enqueue", 1), fifo), testing::HasSubstr("a second 1"));
}

TEST(Queue, AViolationHidesNoOtherKind) {
  const auto outcomes = [](const std::string& rest) {
    const std::string start =
        sent("enqueue", 1) + sent("enqueue", 2) + sent("enqueue", 3) + taken("9");
    return testing_verdicts::outcomes_of(find_checker("queue")->check(
        history_of(start + rest, header_without_acks(Delivery::kAtLeastOnce, true)), {}));
  };
  EXPECT_EQ(outcomes(taken("1") + taken("2") + taken("3")), "unwritten");
  EXPECT_EQ(outcomes(taken("2") + taken("1") + taken("null")), "unwritten lost reordered");
  EXPECT_EQ(outcomes(taken("1")), "unwritten unknown");
}

TEST(Queue, TakesJepsensHistories) {
  const std::string total = R"({"model":"total-queue"})";
  const std::string three = sent("enqueue", 1) + sent("enqueue", 1) + sent("enqueue", 2);
  const auto drained = [](const std::string& outcome) {
    return "3 invoke drain q\n3 " + outcome + "\n";
  };
  EXPECT_EQ(queue_outcome(three + taken("1") + drained("ok drain q [2,1,2]"), ""), "valid");
  EXPECT_EQ(queue_outcome(three + drained("ok drain q [2,1]"), ""), "lost");
  EXPECT_EQ(queue_outcome(three + kUnknownDequeue + drained("ok drain q [2,1]"), total), "unknown");
  EXPECT_EQ(queue_outcome(three + kUnknownDequeue + drained("ok drain q [2]"), total), "lost");
  EXPECT_EQ(queue_outcome(three + taken("1") + drained("info drain q"), total), "unknown");
  EXPECT_EQ(queue_outcome(three + taken("1") + "1 invoke dequeue q\n1 fail dequeue q error=empty\n",
                          total),
            "lost");
  EXPECT_EQ(queue_outcome(three + taken("null") + taken("1"), total), "unknown");
  EXPECT_EQ(queue_outcome(sent("enqueue", 1, "fail") + taken("1"), total), "valid");
  EXPECT_EQ(queue_outcome(three + taken("1") + taken("1"), R"({"model":"queue"})"), "valid");
  EXPECT_EQ(queue_outcome(three + taken("2") + taken("2"), R"({"model":"queue"})"), "duplicate");
}

struct ModelQueue {
  std::vector<int64_t> fresh;
  std::set<int64_t> delivered;
};

std::vector<ModelQueue> queue_step(const QueueClaims& claims, ModelQueue queue, const Call& call) {
  const bool keeps = claims.delivery == Delivery::kAtLeastOnce;
  if (call.f == f::enqueue) {
    queue.fresh.push_back(call.argument.as_int());
    return {queue};
  }
  const bool ok = call.type == OpType::kOk;
  std::vector<ModelQueue> next;
  if (ok && (call.result.is_null() ? queue.fresh.empty() || !keeps
                                   : keeps && queue.delivered.contains(call.result.as_int())))
    next.push_back(queue);
  for (std::ptrdiff_t i = 0; i < std::ssize(queue.fresh) && (i == 0 || !claims.fifo || !keeps);
       ++i) {
    if (ok && call.result != Value(queue.fresh[i])) continue;
    ModelQueue& after = next.emplace_back(queue);
    after.delivered.insert(queue.fresh[i]);
    after.fresh.erase(after.fresh.begin() + (claims.fifo ? 0 : i), after.fresh.begin() + i + 1);
  }
  return next;
}

// Of a queue that now and then loses, repeats or reorders a message. It is empty in the end.
std::vector<Call> random_queue_calls(Rng& rng) {
  std::vector<Call> calls = random_calls(static_cast<int>(rng.between(3, 8)), rng);
  std::vector<int64_t> queue;
  int64_t last = 0;
  for (size_t i = 0; i < calls.size(); ++i) {
    Call& call = calls[i];
    const bool takes_effect = call.type == OpType::kOk || rng.chance(1, 2);
    if (queue.empty() || (queue.size() + i + 1 < calls.size() && rng.chance(1, 2))) {
      call.f = f::enqueue;
      call.result = call.argument = ++last;
      if (takes_effect) queue.push_back(last);
      continue;
    }
    call.f = f::dequeue;
    const auto head =
        queue.begin() + (rng.chance(1, 3) ? rng.between(0, std::ssize(queue) - 1) : 0);
    call.result = rng.chance(1, 15) ? rng.between(1, last + 1) : *head;
    if (takes_effect) queue.erase(head);
  }
  calls.push_back({.f = f::dequeue, .invoked = 10'000, .returned = 10'001});
  return calls;
}

TEST(Queue, AgreesWithBruteForce) {
  std::map<std::string, int> outcomes;
  for (int seed = 0; seed < 8000; ++seed) {
    Rng rng(seed);
    const std::vector<Call> calls = random_queue_calls(rng);
    const QueueClaims claims{static_cast<Delivery>(seed % 2), seed % 4 < 2};
    const Oracle<ModelQueue> oracle{std::bind_front(queue_step, claims)};
    const Verdict verdict = find_checker("queue")->check(
        history_of_calls(calls, header_without_acks(claims.delivery, claims.fifo)), {});
    const bool is_invalid = verdict.safety == Safety::kInvalid;
    ++outcomes[is_invalid ? verdict.worst()->anomalies.at(0).variant : "none"];
    const auto is_unknown_dequeue = [](const Call& call) {
      return call.f == f::dequeue && call.type == OpType::kInfo;
    };
    // Such a dequeue may have consumed a message that nobody saw.
    const bool may_be_open = verdict.safety != Safety::kValid && !is_invalid &&
                             std::ranges::any_of(calls, is_unknown_dequeue);
    if (may_be_open) continue;
    ASSERT_EQ(!is_invalid, oracle.explains(calls, {})) << "seed " << seed << ": " << verdict.reason;
    ASSERT_NE(verdict.safety, Safety::kUnknown) << "seed " << seed;
  }
  for (const char* outcome : {"none", "lost", "duplicate", "reordered", "aborted", "unwritten"})
    EXPECT_GT(outcomes[outcome], 20) << outcome;
}

struct AckedQueue {
  ModelQueue queue;
  std::set<int64_t> acknowledged;
};

// Before the drain, any message may be held by a session.
std::vector<AckedQueue> acked_step(bool fifo, AckedQueue state, const Call& call) {
  if (call.f == f::ack) {
    state.acknowledged.insert(call.argument.as_int());
    return {state};
  }
  if (call.f == f::dequeue && call.type == OpType::kOk && call.result.is_null()) {
    const bool is_empty = state.queue.fresh.empty() &&
                          std::ranges::includes(state.acknowledged, state.queue.delivered);
    return is_empty || !call.is_final ? std::vector{state} : std::vector<AckedQueue>();
  }
  std::vector<AckedQueue> next;
  for (const ModelQueue& queue : queue_step({Delivery::kAtLeastOnce, fifo}, state.queue, call))
    next.push_back({queue, state.acknowledged});
  return next;
}

// Most deliveries are acknowledged, after the other calls and before a drain.
std::vector<Call> random_acked_calls(Rng& rng) {
  std::vector<Call> calls = random_queue_calls(rng);
  calls.pop_back();
  std::set<int64_t> delivered;
  for (const Call& call : calls)
    if (call.f == f::dequeue && call.type == OpType::kOk) delivered.insert(call.result.as_int());
  int64_t time = 10'000;
  for (const int64_t message : delivered) {
    const OpType type = rng.chance(1, 12) ? OpType::kFail : OpType::kOk;
    calls.push_back({f::ack, message, message, type, time, time + 1, time + 2});
    time += 3;
  }
  for (const int64_t at : {time, time + seconds(2).count})
    calls.push_back({.f = f::dequeue, .invoked = at, .returned = at + 1, .is_final = true});
  return calls;
}

TEST(Queue, WithAcknowledgementsAgreesWithBruteForce) {
  std::map<std::string, int> outcomes;
  for (int seed = 0; seed < 6000; ++seed) {
    Rng rng(seed);
    const std::vector<Call> calls = random_acked_calls(rng);
    const bool fifo = seed % 4 != 0;
    const Oracle<AckedQueue> oracle{std::bind_front(acked_step, fifo)};
    const Verdict verdict = find_checker("queue")->check(
        history_of_calls(calls, queue_header(Delivery::kAtLeastOnce, fifo)), {});
    const bool is_invalid = verdict.safety == Safety::kInvalid;
    ++outcomes[is_invalid ? verdict.worst()->anomalies.at(0).variant : "none"];
    ASSERT_EQ(!is_invalid, oracle.explains(calls, {})) << "seed " << seed << ": " << verdict.reason;
    ASSERT_NE(verdict.safety, Safety::kUnknown) << "seed " << seed;
  }
  for (const char* outcome : {"none", "lost", "reordered", "aborted", "unwritten"})
    EXPECT_GT(outcomes[outcome], 10) << outcome;
}

}  // namespace
}  // namespace assay::messaging
