#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/checker.h"
#include "checkers/history/history_io.h"
#include "checkers/testing/txn_histories.h"
#include "checkers/witness/facts.h"

namespace assay::txn {
namespace {

using testing::HasSubstr;

struct Line {
  std::string steps;  // in EDN, as completed
  std::string type = "ok";
  int process = -1;  // -1: one of its own
};

// Each transaction completes before the next is invoked.
std::string edn_of(const std::vector<Line>& lines) {
  std::string text;
  for (size_t i = 0; i < lines.size(); ++i) {
    const int process = lines[i].process < 0 ? static_cast<int>(i) + 10 : lines[i].process;
    for (const std::string& type : {std::string("invoke"), lines[i].type})
      text += fmt::format("{{:process {} :type :{} :value [{}]}}\n", process, type, lines[i].steps);
  }
  return text;
}

Result<Verdict> check_isolation(History& history, const std::string& claimed) {
  history.mutable_header().raw = Value::object({{Symbol("consistency_models"), claimed}});
  const Result<Verdict> run = check_history(history, {"isolation"}, Budget());
  return run ? Result<Verdict>(*run->find("isolation")) : run;
}

Result<Verdict> check_isolation(const std::vector<Line>& lines, const std::string& claimed) {
  Result<History> history = parse_history(edn_of(lines), "h");
  return history ? check_isolation(*history, claimed) : history.error();
}

std::string fact_of(const Verdict& verdict, std::string_view name) {
  const auto found =
      std::ranges::find(verdict.facts, name, &std::pair<std::string, std::string>::first);
  return found == verdict.facts.end() ? "" : found->second;
}

TEST(Isolation, EachAnomalyHasAHistoryThatShowsIt) {
  struct Case {
    std::string anomaly, weakest;
    std::vector<Line> lines;
  };
  const std::string ru = "read-uncommitted", rc = "read-committed", si = "snapshot-isolation";
  const std::string mav = "monotonic-atomic-view", ra = "read-atomic", cv = "consistent-view";
  const Case cases[] = {
      {"duplicate-elements", ru, {{"[:append :x 1]"}, {"[:r :x [1 1]]"}}},
      {"garbage-read", ru, {{"[:append :x 1]"}, {"[:r :x [1 2]]"}}},
      {"garbage-read", ru, {{"[:w :x 1]"}, {"[:r :x 2]"}}},
      {"G0",
       ru,
       {{"[:append :x 1] [:append :y 1]"},
        {"[:append :x 2] [:append :y 2]"},
        {"[:r :x [1 2]] [:r :y [2 1]]"}}},
      // A further, incompatible read must not hide it.
      {"G0",
       ru,
       {{"[:append :x 1] [:append :y 1]"},
        {"[:append :x 2] [:append :y 2]"},
        {"[:r :x [1 2]] [:r :y [2 1]]"},
        {"[:r :x [2]]"}}},
      {"G0-realtime", "strong-" + ru, {{"[:append :x 1]"}, {"[:append :x 2]"}, {"[:r :x [2 1]]"}}},
      {"G1a", rc, {{"[:append :x 1]", "fail"}, {"[:r :x [1]]"}}},
      {"G1a", rc, {{"[:w :x 1]", "fail"}, {"[:r :x 1]"}}},
      {"dirty-update", rc, {{"[:append :x 1]", "fail"}, {"[:append :x 2]"}, {"[:r :x [1 2]]"}}},
      {"G1b", rc, {{"[:append :x 1] [:append :x 2]"}, {"[:r :x [1]]"}}},
      {"G1b", rc, {{"[:w :x 1] [:w :x 2]"}, {"[:r :x 1]"}}},
      {"G1c", rc, {{"[:w :x 1] [:r :y 1]"}, {"[:w :y 1] [:r :x 1]"}}},
      {"incompatible-order",
       rc,
       {{"[:append :x 1]"}, {"[:append :x 2]"}, {"[:r :x [1]]"}, {"[:r :x [2]]"}}},
      {"torn-append", rc, {{"[:append :x 1] [:append :x 2] [:append :x 3]"}, {"[:r :x [2 1 3]]"}}},
      {"future-read", rc, {{"[:r :x [1]] [:append :x 1]"}}},
      {"internal", rc, {{"[:append :x 1] [:r :x []]"}}},
      {"internal", rc, {{"[:w :x 1] [:r :x nil]"}}},
      {"fractured-read", mav, {{"[:append :x 1] [:append :y 1]"}, {"[:r :x [1]] [:r :y []]"}}},
      {"fractured-read", ra, {{"[:append :x 1] [:append :y 1]"}, {"[:r :x []] [:r :y [1]]"}}},
      {"fractured-read",
       ra,
       {{"[:w :x 1] [:w :y 1]"}, {"[:w :x 2] [:w :y 2]"}, {"[:r :x 1] [:r :y 2]"}}},
      {"fractured-read-process",
       "strong-session-" + mav,
       {{"[:w :x 1]", "ok", 0}, {"[:w :x 2] [:w :y 2]", "ok", 0}, {"[:r :y 2] [:r :x 1]"}}},
      {"missed-own-write",
       "strong-session-" + ra,
       {{"[:w :x 1]", "ok", 0}, {"[:r :x nil]", "ok", 0}}},
      {"causality-violation",
       "causal",
       {{"[:w :x 1]"}, {"[:r :x 1] [:w :y 1]"}, {"[:r :y 1] [:r :x nil]"}}},
      {"non-repeatable-read", ra, {{"[:append :x 1]"}, {"[:r :x []] [:r :x [1]]"}}},
      {"lost-update", cv, {{"[:r :x []] [:append :x 1]"}, {"[:r :x []] [:append :x 2]"}}},
      {"G-single-item",
       cv,
       {{"[:append :x 1]"}, {"[:r :x [1]] [:append :y 1]"}, {"[:r :x []] [:r :y [1]]"}}},
      {"G-nonadjacent-item",
       si,
       {{"[:append :x 1]"},
        {"[:append :y 1]"},
        {"[:r :x [1]] [:r :y []]"},
        {"[:r :x []] [:r :y [1]]"}}},
      {"G2-item", "serializable", {{"[:r :x []] [:append :y 1]"}, {"[:r :y []] [:append :x 1]"}}},
      {"G-single-item-process",
       "strong-session-" + si,
       {{"[:append :x 1]", "ok", 0}, {"[:r :x []]", "ok", 0}}},
      {"G-single-item-realtime", "strong-" + si, {{"[:w :x 1]"}, {"[:w :x 2]"}, {"[:r :x 1]"}}},
      // Nobody reads z, but its two writers must not overlap.
      {"G-single-item",
       cv,
       {{"[:r :x []] [:append :y 1] [:append :z 1]"},
        {"[:r :y []] [:append :x 1] [:append :z 2]"}}}};
  for (const Case& c : cases) {
    const Result<Verdict> verdict = check_isolation(c.lines, c.weakest);
    ASSERT_TRUE(verdict.ok()) << verdict.error().message;
    const Verdict* anomaly = verdict->find(c.anomaly);
    ASSERT_NE(anomaly, nullptr) << c.anomaly << ": " << verdict->reason;
    EXPECT_EQ(anomaly->safety, Safety::kInvalid) << c.anomaly;
    // A process that misses its own write violates a weaker model too.
    const std::string weakest =
        c.anomaly == "G-single-item-process" ? "strong-session-" + ra : c.weakest;
    EXPECT_THAT(", " + fact_of(*verdict, fact::kWeakestViolated), HasSubstr(", " + weakest))
        << c.anomaly;
  }
}

TEST(Isolation, AWitnessHasASentencePerEdgeAndTheModelsAreListed) {
  const std::vector<Line> skew = {{"[:r :x []] [:append :y 1]"}, {"[:r :y []] [:append :x 5]"}};
  const Verdict verdict = *check_isolation(skew, "serializable");
  ASSERT_TRUE(verdict.worst()->witness);
  const Witness witness = verdict.worst()->witness.value_or(Witness());
  EXPECT_THAT(witness.lines, testing::ElementsAre(
                                 HasSubstr("T0 → T2 → T0"),
                                 R"(T0 read key "x" as [], so it precedes T2, which appended 5)",
                                 R"(T2 read key "y" as [], so it precedes T0, which appended 1)"));
  EXPECT_EQ(witness.cycle.size(), 2U);
  EXPECT_EQ(fact_of(verdict, fact::kStrongestModels),
            "strong-read-committed, strong-session-snapshot-isolation");
  EXPECT_EQ(fact_of(verdict, fact::kWeakestViolated), "strong-snapshot-isolation, serializable");
  const Verdict allowed = *check_isolation(skew, "snapshot-isolation");
  EXPECT_EQ(allowed.safety, Safety::kValid);
  EXPECT_THAT(fact_of(allowed, fact::kNotClaimed), HasSubstr("G2-item"));
}

TEST(Isolation, ANamedAnomalyIsProhibitedAndAHiddenOneIsUnknown) {
  const auto outcome = [](const std::vector<Line>& lines, const char* anomaly) -> std::string {
    History history = std::move(*parse_history(edn_of(lines), "h"));
    history.mutable_header().raw = Value::object(
        {{Symbol("consistency_models"), "read-uncommitted"}, {Symbol("anomalies"), anomaly}});
    const Result<Verdict> run = check_history(history, {"isolation"}, Budget());
    return run ? std::string(to_string(run->word())) : run.error().message;
  };
  const std::vector<Line> skew = {{"[:r :x []] [:append :y 1]"}, {"[:r :y []] [:append :x 1]"}};
  for (const char* anomaly : {"G2", "G2-item", "G2-realtime", "G-single-realtime"})
    EXPECT_EQ(outcome(skew, anomaly), "invalid") << anomaly;
  for (const char* anomaly : {"G1", "G-single", "G-single-process", "lost-update"})
    EXPECT_EQ(outcome(skew, anomaly), "valid") << anomaly;
  const std::vector<Line> aborted = {{"[:append :x 1]", "fail"}, {"[:r :x [1]]"}};
  EXPECT_EQ(outcome(aborted, "G1"), "invalid");
  EXPECT_EQ(outcome(aborted, "G1b"), "valid");
  EXPECT_EQ(outcome(aborted, "G-single"), "unknown");
  EXPECT_THAT(outcome(skew, "G1a-realtime"), HasSubstr("expected a name such as G0"));
}

TEST(Isolation, AnOrderThatTheFileDoesNotRecordIsNeverAssumed) {
  const auto safety = [](const std::string& text, const std::string& claimed) {
    History history = std::move(*parse_history(text, "h"));
    Value::Object members = history.header().raw.as_object();
    members.emplace_back(Symbol("consistency_models"), claimed);
    history.mutable_header().raw = Value::object(std::move(members));
    return check_history(history, {"isolation"}, Budget())->safety;
  };
  const std::string completions =
      "{:process 0 :type :ok :value [[:append :x 1]]}\n{:process 0 :type :ok :value [[:r :x []]]}";
  EXPECT_EQ(safety(completions, "serializable"), Safety::kValid);
  EXPECT_EQ(safety(completions, "strong-session-serializable"), Safety::kInvalid);
  EXPECT_EQ(safety(completions, "strict-serializable"), Safety::kInvalid);
  EXPECT_EQ(safety(completions, "strong-read-committed"), Safety::kUnknown);
  const std::string anonymous =
      "{:type :invoke :value [[:append :x 1]]}\n{:type :ok :value [[:append :x 1]]}\n"
      "{:type :invoke :value [[:r :x]]}\n{:type :ok :value [[:r :x []]]}";
  EXPECT_EQ(safety(anonymous, "strict-serializable"), Safety::kInvalid);
  EXPECT_EQ(safety(anonymous, "strong-session-serializable"), Safety::kUnknown);
  EXPECT_EQ(safety(anonymous, "strong-session-read-committed"), Safety::kValid);
}

TEST(Isolation, ALongRunWithOneLongForkIsAConsistentView) {
  std::vector<TestTxn> transactions = serial_run(5'000, TxnModel::kListAppend, Rng(1));
  const std::vector<TestStep> fork[] = {
      {{-1, 1, {}}}, {{-2, 1, {}}}, {{-1, 0, {1}}, {-2, 0, {}}}, {{-1, 0, {}}, {-2, 0, {1}}}};
  int64_t time = 1'000'000;
  for (const std::vector<TestStep>& steps : fork) {
    transactions.push_back({0, time, time + 1, OpType::kOk, steps});
    time += 2;
  }
  History history = history_of(transactions, TxnModel::kListAppend);
  EXPECT_EQ(check_isolation(history, "consistent-view")->safety, Safety::kValid);
  EXPECT_EQ(check_isolation(history, "snapshot-isolation")->safety, Safety::kInvalid);
}

TEST(Isolation, NothingReadIsVacuousAndNoTimeIsUnknown) {
  EXPECT_EQ(check_isolation({{"[:append :x 1]"}, {"[:r :x nil]", "info"}}, "serializable")->safety,
            Safety::kVacuous);
  const History history =
      history_of(serial_run(100, TxnModel::kListAppend, Rng(1)), TxnModel::kListAppend);
  Budget none;
  none.exhausted = [] { return true; };
  EXPECT_EQ(find_checker("isolation")->check(history, none).safety, Safety::kUnknown);
}

TEST(Isolation, BadStepsAreRefusedWithTheirPosition) {
  const std::pair<std::string, std::string> cases[] = {
      {"[:append :x 1]",
       R"(h:3:1: expected each value once per key, found 1 for key "x" also in operation 0)"},
      {"[:r :x []] [:w :x 2]",
       R"(h:3:1: expected ["append",key,element] or ["r",key,[elements]] as step 2)"},
      {"[:r :x 1]", R"(found ["r","x",1])"},
      {"[:append :x nil]", R"(found ["append","x",null])"},
      {"[:append :x]", R"(found ["append","x"])"},
      {"[:append [1 2] 2]", R"(found ["append",[1,2],2])"},
      {"[:inc :x 2]", R"(found ["inc","x",2])"},
      {"7", "as step 1"}};
  for (const auto& [steps, message] : cases) {
    const Result<Verdict> verdict = check_isolation({{"[:append :x 1]"}, {steps}}, "serializable");
    ASSERT_FALSE(verdict.ok()) << steps;
    EXPECT_THAT(verdict.error().message, HasSubstr(message));
  }
  Result<History> changed = parse_history(
      "{:process 0 :type :invoke :value [[:append :x 1]]}\n{:process 0 :type :ok :value [[:append "
      ":x 2]]}\n",
      "h");
  EXPECT_THAT(check_isolation(*changed, "serializable").error().message,
              HasSubstr("h:2:1: expected the invoked steps"));
}

TEST(Isolation, DecidesLongRunsWithBlindWrites) {
  for (const TxnModel model : {TxnModel::kListAppend, TxnModel::kRwRegister}) {
    History history = history_of(serial_run(20'000, model, Rng(1)), model);
    const Verdict verdict = *check_isolation(history, "strict-serializable");
    EXPECT_EQ(verdict.safety, Safety::kValid) << verdict.reason;
  }
}

// One key with a long chain of writers, and many readers of its end before many unread appends.
TEST(Isolation, LongChainsNeedNoRecursionAndNoQuadraticEdges) {
  constexpr int kCount = 60'000;
  std::vector<TestTxn> transactions;
  transactions.reserve(kCount);
  for (int i = 0; i < kCount; ++i)
    transactions.push_back(
        {0, int64_t{2} * i, int64_t{2} * i + 1, OpType::kOk, {{0, i < kCount / 2 ? 0 : i, {}}}});
  transactions.back().steps.push_back({1, 1, {}});
  transactions.front().steps.push_back({1, 0, {1}});
  History history = history_of(transactions, TxnModel::kListAppend);
  const Verdict verdict = *check_isolation(history, "serializable");
  EXPECT_EQ(verdict.safety, Safety::kInvalid);
  EXPECT_EQ(verdict.worst()->witness.value_or(Witness()).cycle.size(), 2U);
}

TEST(Isolation, AHalfSeenTransactionIsToldBeforeALongCycle) {
  const auto verdict = check_isolation({{"[:append :x 1] [:append :y 1]"},
                                        {"[:append :x 2]"},
                                        {"[:append :x 3]"},
                                        {"[:r :x [1 2 3]] [:r :y []]"}},
                                       "serializable");
  ASSERT_TRUE(verdict.ok());
  EXPECT_EQ(verdict->worst()->name, "G-single-item");
  const Witness witness = verdict->worst()->witness.value_or(Witness{});
  EXPECT_THAT(witness.lines.at(0), HasSubstr("wrote both"));
  EXPECT_EQ(witness.cycle.size(), 4U);
}

TEST(Isolation, ACausalWitnessShowsHowTheWriteReachedTheReader) {
  const Verdict verdict = *check_isolation({{"[:w :x 1]", "ok", 0},
                                            {"[:w :z 1]", "ok", 0},
                                            {"[:w :y 1]", "ok", 0},
                                            {"[:r :y 1] [:r :x nil]", "ok", 1}},
                                           "causal");
  EXPECT_THAT(
      verdict.worst()->witness.value_or(Witness{}).lines,
      testing::ElementsAre(R"(T6 missed 1 in key "x", although its writer T0 is in its past)",
                           "T0 ran before T4 in process 0",
                           R"(T4 wrote 1 to key "y", so it precedes T6, which read that)"));
}

TEST(Isolation, AWideWriterMustBeSeenWhole) {
  std::string writes;
  for (int key = 0; key < 100; ++key) writes += fmt::format("[:w {} 1] ", key);
  const auto safety = [&](const std::string& reads) {
    return check_isolation({{writes}, {"[:w 100 1]"}, {reads}}, "read-atomic")->safety;
  };
  EXPECT_EQ(safety("[:r 7 1] [:r 50 1] [:r 100 nil]"), Safety::kValid);
  EXPECT_EQ(safety("[:r 7 1] [:r 50 nil]"), Safety::kInvalid);
}

// Each read-only transaction sees the state that up to `lag` transactions before it had left.
std::vector<TestTxn> run_with_old_snapshots(int count, int lag, Rng rng) {
  constexpr int kKeys = 100;
  std::vector<TestTxn> transactions = serial_run(count, TxnModel::kRwRegister, rng.stream("times"));
  std::vector<TestState> states(1);
  int written = 0;
  for (TestTxn& txn : transactions) {
    const bool only_reads = rng.chance(1, 10);
    const size_t age = only_reads ? rng.below(std::min<size_t>(lag, states.size())) : 0;
    TestState state = states[states.size() - 1 - age];
    txn.steps.assign(4, {});
    for (TestStep& step : txn.steps) {
      step.key = static_cast<int>(rng.below(kKeys));
      if (only_reads || rng.chance(1, 2)) {
        step.read = state[step.key];
      } else {
        step.written = ++written;
        apply_write(step, TxnModel::kRwRegister, state);
      }
    }
    if (!only_reads) states.push_back(std::move(state));
  }
  return transactions;
}

TEST(Isolation, OldSnapshotsAreSerializable) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    History history =
        history_of(run_with_old_snapshots(1'000, 1'000, Rng(seed)), TxnModel::kRwRegister);
    const Verdict verdict = *check_isolation(history, "serializable");
    EXPECT_EQ(verdict.safety, Safety::kValid) << seed << ": " << verdict.reason;
    EXPECT_EQ(check_isolation(history, "strict-serializable")->safety, Safety::kInvalid) << seed;
  }
}

TEST(Isolation, ALongHistoryIsCheckedOnlyForWhatWasAsked) {
  History history =
      history_of(serial_run(3'000, TxnModel::kRwRegister, Rng(1)), TxnModel::kRwRegister);
  const Verdict verdict = *check_isolation(history, "read-committed");
  EXPECT_EQ(verdict.safety, Safety::kValid);
  EXPECT_EQ(fact_of(verdict, fact::kStrongestModels), "read-committed");
  EXPECT_THAT(fact_of(verdict, fact::kUndecidedModels), HasSubstr("monotonic-atomic-view"));
  history.mutable_header().workload = "rw-register";
  EXPECT_EQ(fact_of(*check_isolation(history, "read-committed"), fact::kStrongestModels),
            "strict-serializable");
}

TEST(Isolation, AStaleReadOfMultiRegisterHasThreeOperationsAsItsWitness) {
  std::vector<TestTxn> transactions = run_with_old_snapshots(2'000, 1, Rng(1));
  const auto writer = std::ranges::find_if(
      transactions, [](const TestTxn& txn) { return txn.steps.back().written != 0; });
  const TestStep write = writer->steps.back();
  transactions.push_back({0, 1'000'000, 1'000'001, OpType::kOk, {{write.key, 0, {write.written}}}});
  History history = history_of(transactions, TxnModel::kRwRegister);
  history.mutable_header().model = "multi-register";
  const Verdict verdict = *check_history(history, {"linearizable"}, Budget());
  EXPECT_THAT(verdict.worst()->witness.value_or(Witness{}).operations,
              testing::ElementsAre(testing::_, testing::_, 2'000));
}

}  // namespace
}  // namespace assay::txn
