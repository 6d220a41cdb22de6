// All checkers of versions together, under the claim no_op_keeps_token.
#include "checkers/events/kept_tokens.h"

#include <gmock/gmock.h>

#include "checkers/base/formatting.h"
#include "checkers/history/history_io.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/test_history.h"
#include "checkers/testing/versioned_oracle.h"

namespace assay::kept_tokens_test {
namespace {

namespace oracle = versioned_oracle;
using testing::HasSubstr;
using testing::Not;

// The reasons and witnesses of the checkers that reject the history; empty if none does.
std::string violations_in(const History& history) {
  std::string text;
  for (const char* name :
       {"version-order", "one-history", "update-chain", "conflicts", "revisions", "dirty-reads",
        "snapshot-reads", "sequential", "watch", "unique-names"}) {
    const Checker& checker = *find_checker(name);
    if (!checker.applies(history)) continue;
    const Verdict verdict = checker.check(history, Budget{});
    if (verdict.safety != Safety::kInvalid) continue;
    const Witness witness = verdict.worst()->witness.value_or(Witness{});
    text += fmt::format("{}: {}: {}\n", name, verdict.reason, fmt::join(witness.lines, "; "));
  }
  return text;
}

std::string violations(const std::string& script, const char* token = "orderable",
                       bool claim = true) {
  return violations_in(history_of(
      script,
      fmt::format(R"({{"token":"{}","claims":{{"guarded-write":true,"no-op-keeps-token":{}}}}})",
                  token, claim)));
}

std::string done(const char* op, const char* answer, const char* guard = "") {
  return fmt::format("0 invoke {0} {1}\n0 ok {0} {2}\n", op, guard, answer);
}

const std::string kFirst =
    done("write k 1", "revision=2 at=2") + done("write j 1", "revision=3 at=3");

TEST(KeptTokens, NeedTheClaimWhichTheWitnessNames) {
  const std::string then = done("write k 2", "revision=4 at=4", "expected=2");
  for (const std::string& no_op :
       {done("write k 1", "revision=2 at=3"), done("write k 1", "revision=2 at=2"),
        done("cas k [1,1]", "revision=2 at=3"), done("write k 1", "revision=2 at=3", "expected=2"),
        done("write k 1", "", "expected=2")}) {
    const std::string script = fmt::format("{}{}{}", kFirst, no_op, then);
    for (const char* token : {"orderable", "opaque"}) {
      EXPECT_EQ(violations(script, token), "") << no_op;
      EXPECT_THAT(violations(script, token, false), HasSubstr(kKeptTokenHint)) << no_op;
    }
  }
}

TEST(KeptTokens, ExcuseNoChange) {
  const std::string change = done("write k 2", "revision=4", "expected=2");
  for (const std::string& wrong :
       {done("write k 2", "revision=2"), done("write k 2", "revision=2", "expected=2"),
        change + done("write k 1", "revision=2"),
        change + done("write k 1", "revision=2", "expected=2"), change + change,
        change + done("write k 2", "", "expected=2"), change + done("cas k [1,2]", "revision=4"),
        done("delete k", "revision=0") + done("write k 1", "revision=2")}) {
    for (const char* token : {"orderable", "opaque"}) {
      EXPECT_NE(violations(kFirst + wrong, token), "") << wrong;
      EXPECT_THAT(violations(kFirst + wrong, token, false), Not(HasSubstr(kKeptTokenHint)))
          << wrong;
    }
  }
}

std::string watched(const char* events) {
  return fmt::format(R"(1 invoke watch {{"prefix":"","from":4,"for":1}}
                        1 ok watch {{"events":[{}],"next":5,"end":"done"}})",
                     events);
}

TEST(KeptTokens, SendNoWatchEvent) {
  const std::string again = kFirst + done("write k 1", "revision=2 at=4");
  EXPECT_EQ(violations(again + watched("")), "");
  EXPECT_THAT(violations(again + watched(R"([4,"k","put",1])")), HasSubstr("phantom watch event"));
}

TEST(KeptTokens, ATransactionMayLeaveOneOfItsKeys) {
  for (const char* answer : {"revision=4 at=4", R"(revisions=[["k",2],["j",4]] at=4)"}) {
    const std::string script = kFirst + done(R"(txn [["w","k",1],["w","j",2]])", answer) +
                               done("read k 1", "revision=2 at=4") +
                               done("read j 2", "revision=4 at=4");
    EXPECT_EQ(violations(script + watched(R"([4,"j","put",2])")), "");
    EXPECT_THAT(violations(script + watched("")), HasSubstr("lost watch event"));
  }
}

uint64_t histories() {
  const char* set = std::getenv("ASSAY_HISTORIES");
  return set != nullptr ? std::strtoull(set, nullptr, 10) : 20'000;
}

Value claims_with(const char* read) {
  return *parse_value(
      fmt::format(R"({{"guarded-write":true,"no-op-keeps-token":true,"read":"{}"}})", read));
}

// Some writes lose their tokens, as with a store that does not return them.
History prefix_of(const History& history, Position end, Rng& rng) {
  HistoryBuilder builder;
  builder.set_header(history.header());
  Position position = 0;
  history.for_each_line([&](Op line) {
    if (line.f == f::write && rng.chance(1, 4)) line.revision = line.at = Token();
    EXPECT_TRUE(position++ >= end || builder.add(line).ok());
  });
  return builder.build();
}

TEST(KeptTokensBruteForce, ACorrectStorePassesAndSoDoesEachPrefix) {
  Rng rng(1);
  const Value claims[] = {claims_with("linearizable"), claims_with("sequential")};
  for (uint64_t i = 0; i < histories(); ++i) {
    const auto acts = oracle::Simulation(rng, {0, 0, 0, 0, 0, 0, true}).run();
    const History history = oracle::history_of(acts, rng.chance(3, 4), claims[i % 2]);
    ASSERT_EQ(violations_in(history), "") << oracle::text_of(acts);
    const History prefix = prefix_of(history, rng.below(history.events()) + 1, rng);
    ASSERT_FALSE(version_order_checker().refutes(prefix, {})) << oracle::text_of(acts);
    ASSERT_FALSE(update_chain_checker().refutes(prefix, {})) << oracle::text_of(acts);
    ASSERT_NE(conflicts_checker().check(prefix, {}).safety, Safety::kInvalid)
        << oracle::text_of(acts);
  }
}

// Unknown outcomes and absences leave the checkers room without the claim too.
TEST(KeptTokensBruteForce, AHistoryThatNoOrderExplainsFails) {
  Rng rng(2);
  const Value claims = claims_with("linearizable");
  uint64_t impossible = 0;
  for (uint64_t i = 0; i < histories(); ++i) {
    auto acts = oracle::of_key(oracle::Simulation(rng, {.no_op_keeps_token = true}).run(), 0);
    std::erase_if(acts, [](const oracle::Act& act) {
      return act.end != oracle::End::kOk || act.revision == 0;
    });
    for (oracle::Act& act : acts) {
      act.guarded &= act.expected != 0;
      act.at = 100;
    }
    if (acts.empty() || !acts.front().writes()) continue;
    const bool possible = oracle::Orders(acts, {.guards = true, .no_ops = true}).any();
    const std::string found = violations_in(oracle::history_of(acts, true, claims));
    ASSERT_EQ(found.empty(), possible) << found << oracle::text_of(acts);
    impossible += !possible;
  }
  EXPECT_GT(impossible, histories() / 20);
}

}  // namespace
}  // namespace assay::kept_tokens_test
