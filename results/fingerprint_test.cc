#include "results/fingerprint.h"

#include <gtest/gtest.h>

namespace assay {
namespace {

Verdict run_violating(const std::vector<std::string>& paths) {
  Verdict run{.name = "run"};
  run.add({.name = "stats"});
  for (const std::string& path : paths) {
    const size_t slash = path.find('/');
    Verdict checker{.name = path.substr(0, slash), .safety = Safety::kInvalid};
    if (slash != std::string::npos)
      checker.add({.name = path.substr(slash + 1), .safety = Safety::kInvalid});
    run.add(checker);
  }
  return run;
}

std::string fingerprint_of_exits(const std::vector<std::string>& lines) {
  Verdict run = run_violating({"availability", "node-exits"});
  run.children.back().witness = Witness{.lines = lines};
  return fingerprint(run);
}

TEST(Fingerprint, IgnoresKeysAndConsequences) {
  EXPECT_EQ(fingerprint(run_violating({})), "");
  EXPECT_EQ(fingerprint(run_violating({"linearizable/large"})), "non-linearizable");
  EXPECT_EQ(fingerprint(run_violating({"minority-silence/reads"})), "stale-read");
  EXPECT_EQ(fingerprint(run_violating({"linearizable/k7", "revisions/header-revision"})),
            "stale-read");
  EXPECT_EQ(fingerprint(run_violating({"durable/k1", "one-history/k2", "watch/reliable"})),
            "divergent-history");
}

TEST(Fingerprint, KeepsIndependentAndUnlistedViolations) {
  EXPECT_EQ(fingerprint(run_violating({"minority-silence/reads", "update-chain/k1", "watch/ordered",
                                       "availability", "reconcile/k2"})),
            "lost-update; reconcile; stale-read; unavailable; watch/ordered");
}

TEST(Fingerprint, OfACrashIsItsLogLineWithoutWhatVaries) {
  EXPECT_EQ(
      fingerprint_of_exits(
          {"n1 ended by itself at 2.0 s (signal 6), n1 logged at 2.0 s: ../../raft/core.cc:71: "
           "broken promise: index <= last: node 1, follower of term 3",
           "n3 logged at 9.1 s: /src/core.cc:88: broken promise: index <= last: node 3, leader",
           "and 4 more"}),
      "crash: core.cc:#: broken promise: index <= last: node");
  EXPECT_EQ(fingerprint_of_exits({"n2 logged at 1 s: 25 Dec 05:38:09.014 n2 wal-01-e7d2 is corrupt",
                                  "n1 exited unexpectedly at 3.5 s (code 3)"}),
            "crash: code 3; crash: wal-#-# is corrupt");
  EXPECT_EQ(
      fingerprint_of_exits({R"(n2 logged at 1 s: {"ts":5,"msg":"tocommit(7) is out of range"})"}),
      "crash: tocommit(#) is out of range");
  EXPECT_EQ(
      fingerprint_of_exits({R"(n2 logged at 1 s: {"ts":5,"msg":"no local ID","stack":"go.et)"}),
      "crash: no local ID");
}

TEST(Fingerprint, AViolationDoesNotHideThatTheCheckWasIncomplete) {
  Verdict run = run_violating({"linearizable/k7"});
  EXPECT_TRUE(is_fully_checked(run));
  Verdict after_harness_failure = run;
  after_harness_failure.children = {run.children.back()};
  EXPECT_FALSE(is_fully_checked(after_harness_failure));
  run.children.back().add({.name = "k8", .safety = Safety::kUnknown});
  EXPECT_FALSE(is_fully_checked(run));
}

}  // namespace
}  // namespace assay
