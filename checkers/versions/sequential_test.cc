#include <gmock/gmock.h>

#include <array>
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/test_history.h"
#include "checkers/witness/facts.h"

namespace assay::sequential {
namespace {

// Operations as {process, "f key value"}, one after the other.
History in_turn(std::initializer_list<std::pair<int, const char*>> operations) {
  std::string script;
  for (const auto& [process, text] : operations)
    script += fmt::format("{0} invoke {1}\n{0} ok {1}\n", process, text);
  return history_of(script, R"({"token":"orderable","claims":{"read":"sequential"}})");
}

Safety safety_of(const History& history) { return sequential_checker().check(history, {}).safety; }

TEST(Sequential, AllowsALaggingReader) {
  const History history =
      in_turn({{0, "write x 1"}, {0, "write x 2"}, {1, "read x 2"}, {2, "read x 1"}});
  EXPECT_EQ(safety_of(history), Safety::kValid);
  EXPECT_EQ(sequential_checker().check(history, {.exhausted = [] { return true; }}).safety,
            Safety::kUnknown);
  EXPECT_THAT(check_history(history, {"stats"}, {})->facts,
              testing::Contains(testing::Pair(fact::kNotTested, testing::HasSubstr("sequential"))));
}

TEST(Sequential, RejectsASessionThatGoesBack) {
  EXPECT_EQ(safety_of(in_turn({{0, "write x 1"}, {0, "read x null"}})), Safety::kInvalid);
  EXPECT_EQ(safety_of(in_turn({{0, "write x 1 revision=1"},
                               {0, "write x 1 revision=2"},
                               {1, "read x 1 revision=2"},
                               {1, "read x 1 revision=1"}})),
            Safety::kInvalid);
}

TEST(Sequential, ShrinksAViolationAcrossKeys) {
  const Verdict verdict = sequential_checker().check(in_turn({{0, "write x 1"},
                                                              {0, "write y 1"},
                                                              {2, "read x 1"},
                                                              {1, "read y 1"},
                                                              {1, "read x null"}}),
                                                     {});
  EXPECT_EQ(verdict.safety, Safety::kInvalid);
  EXPECT_THAT(verdict.witness.value_or(Witness{}).operations, testing::ElementsAre(0, 1, 3, 4));
}

using KeyValues = std::map<Symbol, std::pair<Value, int64_t>>;  // with revisions

// A store whose sessions read old snapshots. A faulty one lets them go back.
class LaggingStore {
 public:
  struct Shape {
    int operations, clients, values, unknown_percent;
    bool faulty, revisions;
  };
  LaggingStore(Shape shape, uint64_t seed) : shape_(shape), rng_(seed) {}

  History run() {
    HistoryBuilder builder;
    builder.set_header({.token_orderable = shape_.revisions});
    std::vector<Op> open(shape_.clients);
    for (int i = 0; i < shape_.clients; ++i) open[i].process.id = i;
    for (int invoked = 0, returned = 0; returned < shape_.operations;) {
      Op& op = open[rng_.below(open.size())];
      if (op.f.empty()) {
        if (invoked++ >= shape_.operations) continue;
        choose(op);
        EXPECT_TRUE(builder.add(op));
      } else if (op.type == OpType::kInvoke) {
        execute(op);
      } else {
        EXPECT_TRUE(builder.add(op));
        op = {.process = {op.process.id + (op.type == OpType::kInfo ? shape_.clients : 0)}};
        ++returned;
      }
    }
    return builder.build();
  }

 private:
  Value value() { return rng_.chance(1, 6) ? Value() : Value(rng_.between(1, shape_.values)); }

  void choose(Op& op) {
    op.f = std::array{
        f::read, f::read, f::read, f::list, f::write, f::write, f::cas, f::txn}[rng_.below(8)];
    const char* keys[] = {"x", "y", "z", "x"};
    const uint64_t key = rng_.below(3);
    if (op.f != f::list && op.f != f::txn) op.key = Symbol(keys[key]);
    if (op.f == f::write) op.value = value();
    if (op.f == f::cas) op.value = Value::pair(log_.back()[op.key].first, value());
    if (op.f == f::txn)
      op.value = Value::array(
          {Value::array({"w", keys[key], value()}), Value::array({"w", keys[key + 1], value()})});
  }

  void execute(Op& op) {
    op.type = OpType::kOk;
    int64_t& seen = seen_[op.process.id];
    if (op.f == f::read || op.f == f::list) {
      seen = rng_.between(shape_.faulty ? 0 : seen, std::ssize(log_) - 1);
      Value::Array rows;
      for (const auto& [key, state] : log_[seen]) {
        if (state.first.is_null()) continue;
        rows.push_back(Value::array({key, state.first, state.second}));
        if (key == op.key) op.value = state.first, op.revision = Token(state.second);
      }
      if (op.f == f::list) op.value = Value::array(rows);
      return;
    }
    KeyValues next = log_.back();
    if (op.f == f::cas && next[op.key].first != op.value.as_array()[0]) op.type = OpType::kFail;
    if (op.type == OpType::kFail) return;
    if (rng_.chance(shape_.unknown_percent, 100)) op.type = OpType::kInfo;
    if (op.type == OpType::kInfo && rng_.chance(1, 2)) return;
    seen = std::ssize(log_);
    if (op.f == f::txn) {
      for (const Value& w : op.value.as_array())
        next[w.as_array()[1].as_symbol()] = {w.as_array()[2], seen};
    } else {
      next[op.key] = {op.f == f::cas ? op.value.as_array()[1] : op.value, seen};
    }
    if (op.type == OpType::kOk) op.revision = Token(seen);
    log_.push_back(std::move(next));
  }

  Shape shape_;
  Rng rng_;
  std::vector<KeyValues> log_{1};
  std::map<int64_t, int64_t> seen_;
};

// The oracle's model. It shares no code with the checker.
bool replay(const Operation& op, bool revisions, KeyValues& state) {
  bool legal = true;
  const auto access = [&](Symbol key, const Value& value, int64_t revision, bool writes) {
    auto& [current, latest] = state[key];
    legal &= writes || current == value;
    current = value;
    if (!revisions || revision == 0 || value.is_null()) return;
    legal &= revision >= latest + writes;
    latest = revision;
  };
  const Value argument = op.argument(), result = op.result();
  const int64_t revision = op.revision().number();
  if (op.f() == f::read) access(op.key(), result, revision, false);
  if (op.f() == f::write) access(op.key(), argument, revision, true);
  if (op.f() == f::cas) {
    access(op.key(), argument.as_array()[0], 0, false);
    access(op.key(), argument.as_array()[1], revision, true);
  }
  if (op.f() == f::txn)
    for (const Value& w : argument.as_array())
      access(w.as_array()[1].as_symbol(), w.as_array()[2], revision, true);
  if (op.f() != f::list) return legal;
  size_t present = 0;
  for (const auto& [key, held] : state) present += !held.first.is_null();
  for (const Value& row : result.as_array())
    access(row.as_array()[0].as_symbol(), row.as_array()[1], row.as_array()[2].as_int(), false);
  return legal && present == result.as_array().size();
}

bool some_order_exists(const History& history, uint32_t placed, const KeyValues& state) {
  const auto owed = [&](size_t id) {
    return !(placed >> id & 1) && history[id].type() == OpType::kOk;
  };
  bool finished = true;
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    finished &= !owed(id);
    const bool writes = op.f() != f::read && op.f() != f::list;
    bool ready = !(placed >> id & 1) && op.type() != OpType::kFail;
    for (size_t other = 0; ready && other < id; ++other)
      ready =
          !owed(other) || (history[other].process() != op.process() &&
                           (!writes || history[other].return_position() > op.invoke_position()));
    if (!ready) continue;
    KeyValues next = state;
    if (replay(op, history.header().token_orderable, next) &&
        some_order_exists(history, placed | 1u << id, next))
      return true;
  }
  return finished;
}

TEST(Sequential, AgreesWithBruteForce) {
  const char* wanted = std::getenv("ASSAY_HISTORIES");
  const int histories = wanted ? std::stoi(wanted) : 3000;
  int invalid = 0;
  for (int seed = 0; seed < histories; ++seed) {
    const History history =
        LaggingStore({6 + seed % 5, 2 + seed % 3, 2, 25, true, seed % 2 == 0}, seed).run();
    const Safety safety = safety_of(history);
    ASSERT_NE(safety, Safety::kUnknown) << "seed " << seed;
    ASSERT_EQ(safety != Safety::kInvalid, some_order_exists(history, 0, {})) << "seed " << seed;
    invalid += safety == Safety::kInvalid;
  }
  EXPECT_GT(invalid, histories / 10);
  EXPECT_LT(invalid, histories * 9 / 10);
}

TEST(Sequential, DecidesLongHistories) {
  for (const bool revisions : {true, false}) {
    for (const bool faulty : {false, true}) {
      const History history =
          LaggingStore({3000, 10, revisions ? 5 : 1'000'000, 2, faulty, revisions}, 1).run();
      EXPECT_EQ(safety_of(history), faulty ? Safety::kInvalid : Safety::kValid) << revisions;
    }
  }
}

}  // namespace
}  // namespace assay::sequential
