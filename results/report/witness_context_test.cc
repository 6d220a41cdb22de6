#include "results/report/witness_context.h"

#include <gmock/gmock.h>

#include "checkers/testing/test_history.h"
#include "results/report/report.h"

namespace assay::report::witness_context_test {
namespace {

struct Call {
  Symbol f;
  const char* node;
  int value;
};

// After n1 has acknowledged 2, and n2 has returned 1.
std::string extent_with(std::vector<Call> calls) {
  calls.insert(calls.begin(), {{f::write, "n1", 2}, {f::read, "n2", 1}});
  HistoryBuilder builder;
  Op op;
  op.key = Symbol("k");
  op.time = {};
  for (const Call& call : calls) {
    for (const OpType type : {OpType::kInvoke, OpType::kOk}) {
      op.type = type;
      op.f = call.f;
      op.node = Symbol(call.node);
      op.value = call.f == f::read && type == OpType::kInvoke ? Value() : Value(call.value);
      op.time += milliseconds(1);
      EXPECT_TRUE(builder.add(op).ok());
    }
  }
  const History history = builder.build();
  return extent_of_wrong_read(history, history[1]);
}

TEST(WitnessContext, LaterReadsTellTheKindOfDamage) {
  using testing::EndsWith;
  EXPECT_THAT(extent_with({{f::read, "n2", 2}}), EndsWith("a stale read"));
  EXPECT_THAT(extent_with({{f::read, "n1", 1}}), EndsWith("a lost write"));
  EXPECT_THAT(extent_with({{f::read, "n1", 2}, {f::read, "n2", 1}}), EndsWith("has diverged"));
  EXPECT_THAT(extent_with({{f::write, "n1", 3}, {f::read, "n2", 3}}), EndsWith("read it again"));
  EXPECT_THAT(extent_with({{f::read, "n1", 1}, {f::write, "n1", 3}, {f::read, "n2", 3}}),
              EndsWith("until the next write, and no node returned another"));
}

TEST(WitnessContext, PathsAndDenialsAreNoEventsOfTheState) {
  EXPECT_TRUE(is_about_state("raft: Installed remote snapshot"));
  EXPECT_FALSE(is_about_state("creating snapshot: path=/runs/restore/1"));
  EXPECT_FALSE(is_about_state("no logs to truncate"));
}

TEST(WitnessContext, AReadThatOverlapsAWriteIsNotComparedWithOthers) {
  const History history = history_of(R"(
      0 invoke read k @n1
      1 invoke read k @n2
      1 ok read k 2 @n2
      1 invoke read k @n2
      1 ok read k 2 @n2
      1 invoke write k 3 @n2
      0 ok read k 1 @n1)");
  EXPECT_EQ(extent_of_wrong_read(history, history[0]), "the key was written during that read");
}

TEST(WitnessContext, AnOutageHasItsOwnError) {
  const std::string locked = "0 invoke write k 1\n0 fail write k 1 error=unavailable text=locked\n";
  const History history = history_of(
      locked + locked + "0 invoke read k time=5s\n0 fail read k error=unavailable text=locked\n" +
      locked + locked +
      "0 invoke write k 1 time=6s\n0 fail write k 1 error=unavailable text=leaderless\n"
      "0 invoke write k 1 time=7s\n0 fail write k 1 error=unavailable text=leaderless");
  Verdict run;
  EXPECT_EQ(error_in_outage(history, run), "");
  run.add(
      {.progress = Progress::kBlocked, .anomalies = {{.begin = seconds(5), .end = seconds(9)}}});
  EXPECT_EQ(error_in_outage(history, run), R"(mostly unavailable: "leaderless")");
}

TEST(WitnessContext, AnOutageIsToldFromOneSuccessToTheNext) {
  HistoryBuilder builder;
  for (int second = 0; second < 40; ++second)
    for (const OpType type :
         {OpType::kInvoke, second > 2 && second < 32 ? OpType::kFail : OpType::kOk})
      ASSERT_TRUE(
          builder.add({.time = seconds(second), .type = type, .f = f::read, .node = Symbol("n3")}));
  const History history = builder.build();
  Verdict run;
  run.add({.name = "availability",
           .progress = Progress::kBlocked,
           .anomalies = {{"", seconds(15), seconds(19), {}, {"n3"}}}});
  EXPECT_THAT(witness_context_rows(Report(history, run, {})),
              testing::Contains(
                  testing::Pair(kOutageRow, "30 s: no read succeeded on n3 from 2.0 s to 32.0 s")));
}

}  // namespace
}  // namespace assay::report::witness_context_test
