#include "checkers/linearizable/direct/direct.h"

#include <gtest/gtest.h>

#include "checkers/check_model.h"
#include "checkers/linearizable/generic/general_search.h"
#include "checkers/models/registry.h"
#include "checkers/testing/test_history.h"
#include "checkers/testing/testing_toys.h"

namespace assay::linearizable {
namespace {

// Another toy whose changes each get a new value. Wrong answers are earlier answers, slightly
// changed, so that many histories are nearly linearizable.
class UniqueToy : public Toy {
 public:
  UniqueToy(const Toy& toy, bool has_resets) : toy_(toy), has_resets_(has_resets) {}

  std::string model() const override { return toy_.model(); }
  std::string initial() const override { return toy_.initial(); }
  void add_initial(const std::string& name, Value::Object& initial) const override {
    toy_.add_initial(name, initial);
  }
  ToyOp draw(Rng& rng) const override {
    ToyOp op = toy_.draw(rng);
    while (op.kind == 'd' || op.kind == 'm' || (op.kind == 'p' && !has_resets_))
      op = toy_.draw(rng);
    if (op.kind != 't' && !op.arg.empty()) op.arg = std::string(1, ++last_);
    for (size_t i = 0; op.kind == 't' && i < op.arg.size(); i += 3)
      if (op.arg[i] == 'w') op.arg[i + 2] = ++last_ == '?' ? ++last_ : last_;
    return op;
  }
  std::string draw_result(const ToyOp& op, Rng& rng) const override {
    const char any = static_cast<char>('0' + rng.below(last_ - '0' + 2));
    std::string result = op.result;
    for (size_t i = 0; op.kind == 't' && i < result.size(); i += 3)
      if (result[i] == 'r' && any != '?' && rng.chance(1, 2)) result[i + 2] = any;
    if (op.kind == 't' || !observes(op)) return result;
    result = states_[rng.below(states_.size())];
    if (result == "~") result.clear();
    if (rng.chance(1, 4)) result.insert(rng.below(result.size() + 1), 1, any);
    if (rng.chance(1, 4) && !result.empty()) result.erase(rng.below(result.size()), 1);
    if (model() == "set") std::ranges::sort(result);
    return result.empty() ? initial() : result;
  }
  bool observes(const ToyOp& op) const override { return toy_.observes(op); }
  bool apply(const ToyOp& op, std::string& state, std::string& result) const override {
    const bool fits = toy_.apply(op, state, result);
    states_.push_back(state);
    return fits;
  }
  void fill(const ToyOp& op, const std::string& name, Op& line, Value& result) const override {
    toy_.fill(op, name, line, result);
  }

 private:
  const Toy& toy_;
  bool has_resets_;
  mutable char last_ = '0';
  mutable std::vector<std::string> states_{toy_.initial()};
};

ToyHistory draw_unique_history(const Toy& toy, Rng& rng) {
  const UniqueToy unique(toy, rng.chance(2, 3));
  ToyHistory ops = draw_history(unique,
                                {.processes = 1 + static_cast<int>(rng.below(5)),
                                 .operations = 2 + static_cast<int>(rng.below(11)),
                                 .info_percent = 15 * static_cast<int>(rng.below(3))},
                                rng);
  spoil(ops, unique, rng);
  if (ToyOp& op = ops[rng.below(ops.size())]; op.ret != kOpen && rng.chance(1, 8))
    op.type = OpType::kFail;
  return ops;
}

// Every operation outside the witness may have happened at any later time, or never.
ToyHistory only_witness(ToyHistory ops, const std::vector<uint32_t>& witness) {
  for (uint32_t id = 0; id < ops.size(); ++id)
    if (ops[id].type == OpType::kOk && !std::ranges::binary_search(witness, id))
      ops[id].type = OpType::kInfo;
  return ops;
}

ToyHistory before(ToyHistory ops, Position end) {
  std::erase_if(ops, [&](const ToyOp& op) { return op.call >= end; });
  for (ToyOp& op : ops)
    if (op.type == OpType::kOk && op.ret >= end) op.type = OpType::kInfo;
  return ops;
}

uint64_t seeds_wanted() {
  const char* wanted = std::getenv("ASSAY_HISTORIES");
  return wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : 6'000;
}

void compare_with_brute_force(const Toy& toy) {
  const uint64_t seeds = seeds_wanted();
  const assay::Model& model = *find_model(toy.model());
  ToyOracle oracle;
  uint64_t valid = 0, invalid = 0;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    Rng rng = Rng(seed).stream(toy.model());
    const ToyHistory ops = draw_unique_history(toy, rng);
    const History history = history_of(toy, {ops});
    const std::vector<PartGroup> groups = group_by_part(history, model);
    const auto result = check_directly(history, model, groups[0], {}, {.want_order = true});
    if (groups.size() > 1 || !result) continue;
    const auto trace = [&] { return "seed " + std::to_string(seed) + "\n" + to_text(ops); };
    ASSERT_EQ(result->found.outcome == Outcome::kValid, oracle.valid(toy, ops)) << trace();
    if (result->found.outcome == Outcome::kValid) {
      ++valid;
      ASSERT_EQ(replay(history, model, groups[0], result->order), "") << trace();
      continue;
    }
    ++invalid;
    if (result->witness.empty()) {
      ASSERT_TRUE(oracle.valid(toy, before(ops, result->last))) << trace();
    } else {
      ASSERT_FALSE(oracle.valid(toy, only_witness(ops, result->witness))) << trace();
      ASSERT_FALSE(oracle.valid(toy, before(ops, result->last + 1))) << trace();
    }
    const auto end = static_cast<Position>(rng.below(history.events()));
    const auto prefix = check_directly(history, model, groups[0], {.end = end}, {});
    ASSERT_TRUE(prefix) << trace();
    ASSERT_EQ(prefix->found.outcome == Outcome::kValid, oracle.valid(toy, before(ops, end)))
        << trace();
    if (invalid % 8 == 0) {
      const Verdict verdict = check_model(history, model, Budget{});
      ASSERT_FALSE(verdict.children.at(0).witness->operations.empty()) << trace();
    }
  }
  EXPECT_GT(valid, seeds / 5);
  EXPECT_GT(invalid, seeds / 8);
}

TEST(DirectCheck, OfSetsAgreesWithBruteForce) { compare_with_brute_force(SetToy()); }
TEST(DirectCheck, OfAppendsAgreesWithBruteForce) { compare_with_brute_force(KvToy()); }
TEST(DirectCheck, OfTransactionsAgreesWithBruteForce) {
  compare_with_brute_force(MultiRegisterToy());
}

class UniqueQueueToy : public QueueToy {
 public:
  ToyOp draw(Rng& rng) const override {
    ToyOp op = QueueToy::draw(rng);
    if (op.kind == 'e') op.arg = std::string(1, ++last_);
    return op;
  }

 private:
  mutable char last_ = '0';
};

// Exchanged answers keep each message unique, so that only the order can be wrong.
ToyHistory draw_queue_history(Rng& rng) {
  ToyHistory ops = draw_history(UniqueQueueToy(),
                                {.processes = 1 + static_cast<int>(rng.below(5)),
                                 .operations = 2 + static_cast<int>(rng.below(12)),
                                 .info_percent = 15 * static_cast<int>(rng.below(3))},
                                rng);
  for (uint64_t changes = rng.below(8); changes > 0; --changes) {
    ToyOp &one = ops[rng.below(ops.size())], &other = ops[rng.below(ops.size())];
    if (one.kind == 'q' && other.kind == 'q') std::swap(one.result, other.result);
    if (one.kind == 'q' && rng.chance(1, 4)) one.result = other.result;
    if (one.ret != kOpen && rng.chance(1, 16)) one.type = OpType::kFail;
  }
  return ops;
}

TEST(DirectCheck, OfQueuesAgreesWithBruteForce) {
  const QueueToy toy;
  const assay::Model& model = fifo_queue_model();
  ToyOracle oracle;
  uint64_t valid = 0, overtaken = 0, not_empty = 0;
  for (uint64_t seed = 1; seed <= seeds_wanted(); ++seed) {
    Rng rng(seed);
    const ToyHistory ops = draw_queue_history(rng);
    const History history = history_of(toy, {ops});
    const PartGroup group = group_by_part(history, model)[0];
    const auto result = check_directly(history, model, group, {}, {.want_order = true});
    const auto trace = [&] { return "seed " + std::to_string(seed) + "\n" + to_text(ops); };
    ASSERT_TRUE(result) << trace();
    ASSERT_EQ(result->found.outcome == Outcome::kValid, oracle.valid(toy, ops)) << trace();
    if (result->found.outcome == Outcome::kValid) {
      ++valid;
      ASSERT_EQ(replay(history, model, group, result->order), "") << trace();
      continue;
    }
    overtaken += result->cause.find("overtook") != std::string::npos;
    not_empty += result->cause.find("not empty") != std::string::npos;
    ASSERT_FALSE(oracle.valid(toy, before(ops, result->last + 1))) << trace();
    ToyHistory witness;
    for (const uint32_t id : result->witness) witness.push_back(ops[id]);
    ASSERT_FALSE(oracle.valid(toy, witness)) << trace();
    ASSERT_EQ(check_model(history, model, Budget{}).safety, Safety::kInvalid);
  }
  EXPECT_GT(valid, seeds_wanted() / 4);
  EXPECT_GT(overtaken, seeds_wanted() / 200);
  EXPECT_GT(not_empty, seeds_wanted() / 20);
}

// Here values repeat, and texts are prefixes of each other.
TEST(DirectCheck, IsRightOrDeclinesWhenValuesRepeat) {
  ToyOracle oracle;
  auto toys = all_toys();
  toys.push_back(std::make_unique<QueueToy>());
  for (const auto& toy : toys) {
    for (uint64_t seed = 1; seed <= 4'000; ++seed) {
      Rng rng = Rng(seed).stream(toy->model());
      ToyHistory ops = draw_history(*toy, {.operations = 2 + static_cast<int>(rng.below(5))}, rng);
      for (ToyOp& op : ops)
        if (toy->model() == "kv" && !op.arg.empty() && rng.chance(1, 3))
          op.arg += "ab"[rng.below(2)];
      spoil(ops, *toy, rng);
      const Verdict verdict =
          check_model(history_of(*toy, {ops}), *find_model(toy->model()), Budget{});
      ASSERT_EQ(verdict.safety != Safety::kInvalid, oracle.valid(*toy, ops)) << to_text(ops);
    }
  }
}

TEST(DirectCheck, FindsASimpleOrderOfRepeatedAppends) {
  const KvToy toy;
  const assay::Model& model = *find_model("kv");
  uint64_t found = 0;
  for (uint64_t seed = 1; seed <= 500; ++seed) {
    Rng rng(seed);
    const History history = history_of(
        toy, {draw_history(toy, {.processes = 2, .operations = 40, .info_percent = 0}, rng)});
    const PartGroup group = group_by_part(history, model)[0];
    const auto result = check_directly(history, model, group, {}, {.want_order = true});
    if (!result) continue;
    ++found;
    ASSERT_EQ(replay(history, model, group, result->order), "") << "seed " << seed;
  }
  EXPECT_GT(found, 400U);
}

TEST(DirectCheck, DecidesWideTransactions) {
  Value::Array writes, reads;
  for (int i = 0; i < 30'000; ++i) {
    writes.push_back(Value::array({"w", i, 1}));
    reads.push_back(Value::array({"r", i, 1}));
  }
  HistoryBuilder builder;
  for (const Value& steps : {Value::array(writes), Value::array(reads)}) {
    for (const OpType type : {OpType::kInvoke, OpType::kOk})
      ASSERT_TRUE(builder.add({.type = type, .f = f::txn, .value = steps}));
  }
  EXPECT_EQ(check_model(builder.build(), *find_model("multi-register"), Budget{}).safety,
            Safety::kValid);
}

TEST(DirectCheck, StartsFromTheInitialValue) {
  const auto safety = [](const char* model, const char* initial, const std::string& script) {
    const std::string header = std::string(R"({"initial":)") + initial + "}";
    return check_model(assay::history_of(script, header), *find_model(model), Budget{}).safety;
  };
  const std::string added = "0 invoke add 2\n0 ok add 2\n0 invoke read\n0 ok read ";
  EXPECT_EQ(safety("set", "[1]", added + "[2,1]"), Safety::kValid);
  EXPECT_EQ(safety("set", "[1]", added + "[2]"), Safety::kInvalid);
  const std::string appended = "0 invoke append \"b\"\n0 ok append \"b\"\n0 invoke get\n0 ok get ";
  EXPECT_EQ(safety("kv", R"("a")", appended + R"("ab")"), Safety::kValid);
  EXPECT_EQ(safety("kv", R"("a")", appended + R"("b")"), Safety::kInvalid);
  EXPECT_EQ(safety("kv", R"("a")", appended + R"("a")"), Safety::kInvalid);
  EXPECT_EQ(safety("kv", R"("")", "0 invoke get\n0 ok get null"), Safety::kInvalid);
}

}  // namespace
}  // namespace assay::linearizable
