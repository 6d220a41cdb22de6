#include "checkers/linearizable/explain/self_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <string>

#include "checkers/base/formatting.h"
#include "checkers/linearizable/linearizable.h"
#include "checkers/linearizable/register/judge.h"
#include "checkers/testing/oracles.h"
#include "checkers/testing/random_histories.h"
#include "checkers/testing/small_registers.h"
#include "checkers/testing/test_history.h"
#include "checkers/witness/facts.h"

namespace assay::linearizable::self_check_test {
namespace {

using testing::Contains;
using testing::Pair;

TEST(SelfCheck, EveryErrorIsAViolationByBruteForceUnderEveryConvention) {
  Rng rng(5);
  std::map<PlantedKind, int> made;
  for (int round = 0; round < 3000; ++round) {
    std::string script =
        small_registers::draw_script({.unique = rng.chance(1, 2), .cas = true}, rng);
    const char* initial = rng.chance(1, 2) ? "null" : "1";
    for (size_t at = 0; (at = script.find("null", at)) != script.npos; ++at)
      script.replace(at, 4, initial);
    const bool is_value = rng.chance(1, 2);
    if (!is_value && rng.chance(1, 2)) {
      const size_t at = script.find(" ok read k ") + 11;
      script.replace(at, script.find('\n', at) - at, "null");
    }
    const History history = history_of(
        script,
        fmt::format(R"({{"initial":{},"null_read":"{}","claims":{{"read":"{}"}}}})", initial,
                    is_value ? "value" : "unknown", rng.chance(1, 5) ? "stale" : "linearizable"));
    ASSERT_TRUE(small_registers::is_linearizable(history)) << script;
    const size_t operations = 3 + rng.below(15);
    for (const auto& [kind, copy] :
         copies_with_errors(history, group_by_key(history)[0], operations, Rng(round))) {
      ASSERT_FALSE(BruteForce().valid(copy)) << to_string(kind) << " in " << operations << "\n"
                                             << script;
      ++made[kind];
    }
  }
  EXPECT_EQ(made.size(), 6);
  for (const auto& [kind, count] : made) EXPECT_GT(count, 30) << to_string(kind);
}

TEST(SelfCheck, APrefixCutAnywhereStaysValid) {
  Rng rng(6);
  BruteForce oracle;
  for (int i = 0; i < 5'000; ++i) {
    const KeyHistory history = RandomHistory(draw_options(rng), rng).simulated();
    const auto at = static_cast<Position>(rng.below((2 * history.ops.size()) + 1));
    ASSERT_TRUE(oracle.valid(cut_at(history, at))) << i;
  }
}

// One client, whose compare-and-sets may be guarded by a token.
History one_client(const char* guard = "") {
  std::string script;
  for (int a = 0; a < 20; a += 2)
    script += fmt::format(
        "0 invoke write k {0}\n0 ok write k {0}\n0 invoke read k\n0 ok read k {0}\n"
        "0 invoke cas k [{0},{1}] {2}\n0 ok cas k [{0},{1}]\n0 invoke read k\n0 ok read k {1}\n",
        a, a + 1, guard);
  return history_of(script, R"({"seed":7})");
}

TEST(SelfCheck, TheVerdictCountsTheErrorsOfEachKind) {
  const Verdict verdict = check_linearizable(one_client(), Budget{});
  ASSERT_EQ(verdict.safety, Safety::kValid) << verdict.reason;
  EXPECT_THAT(verdict.counts, Contains(Pair("illegal edits", 20)));
  EXPECT_THAT(verdict.counts, Contains(Pair("illegal edits caught", 20)));
  EXPECT_THAT(
      verdict.facts,
      Contains(Pair(std::string(fact::kCouldHaveBeenCaught),
                    "self-check: 20 of 20 deliberate errors were detected in copies of this "
                    "history: stale read 5 of 5, unwritten value 5 of 5, aborted read 5 of 5, "
                    "wrong compare-and-set 5 of 5")));
}

TEST(SelfCheck, EndsWithTheBudget) {
  const History history = one_client();
  Verdict verdict;
  add_self_check(history, group_by_key(history), {.exhausted = [] { return true; }}, verdict);
  EXPECT_THAT(verdict.counts, Contains(Pair("illegal edits", 0)));
}

// A broken checker is the true one on a history from which it has dropped some facts.
using Blindness = std::function<void(KeyOp&, const KeyHistory&)>;

bool misses_an_error(const History& history, const Blindness& blindness) {
  for (uint64_t seed = 0; seed < 5; ++seed) {
    for (auto [kind, copy] :
         copies_with_errors(history, group_by_key(history)[0], 2000, Rng(seed))) {
      const KeyHistory whole = copy;
      for (KeyOp& op : copy.ops) blindness(op, whole);
      if (judge_key(copy, {}).found.outcome == Outcome::kValid) return true;
    }
  }
  return false;
}

bool was_ever_written(const Scalar& value, const KeyHistory& key) {
  return std::ranges::any_of(
      key.ops, [&](const KeyOp& op) { return op.may_produce() && op.produced() == value; });
}

TEST(SelfCheck, BrokenCheckersMissAnError) {
  const std::map<std::string, Blindness> broken = {
      {"ignores reads",
       [](KeyOp& op, const KeyHistory&) {
         if (op.f == Call::kRead) op.type = OpType::kInfo;
       }},
      {"lets reads return any written value",
       [](KeyOp& op, const KeyHistory& key) {
         if (op.f == Call::kRead && was_ever_written(op.value, key)) op.type = OpType::kInfo;
       }},
      {"lets acknowledged writes happen later or never",
       [](KeyOp& op, const KeyHistory&) {
         if (op.may_produce()) op.type = OpType::kInfo;
       }},
      {"lets failed writes happen",
       [](KeyOp& op, const KeyHistory&) {
         if (op.type == OpType::kFail) op.type = OpType::kInfo;
       }},
      {"lets a cas expect any written value", [](KeyOp& op, const KeyHistory& key) {
         if (op.f != Call::kCas || !was_ever_written(op.value, key)) return;
         op.f = Call::kWrite;
         op.value = op.next;
       }}};
  for (const char* guard : {"", "expected=1"}) {
    const History history = one_client(guard);
    ASSERT_EQ(history[2].expected().none(), *guard == 0);
    EXPECT_FALSE(misses_an_error(history, [](KeyOp&, const KeyHistory&) {}));
    for (const auto& [name, blindness] : broken)
      EXPECT_TRUE(misses_an_error(history, blindness)) << name << " " << guard;
  }
}

}  // namespace
}  // namespace assay::linearizable::self_check_test
