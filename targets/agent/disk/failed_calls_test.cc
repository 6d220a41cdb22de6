#include "targets/agent/disk/failed_calls.h"

#include <gtest/gtest.h>

namespace assay::agent {
namespace {

TEST(FailedCalls, OneKindFailsUntilTheHealOrOnce) {
  FailedCalls calls;
  const auto sync = [&](const char* file) { return calls.enter(FileCall::kSync, file, 0, {}); };
  calls.enter(FileCall::kWrite, "wal/1.log", 100, {});
  calls.arm({}, {});
  EXPECT_EQ(sync("wal/1.log"), CallFate::kKeepsFailing);
  EXPECT_EQ(calls.reached(), "lasting sync wal/#.log following write");
  EXPECT_EQ(sync("wal/2.log"), CallFate::kKeepsFailing);
  EXPECT_EQ(sync("manifest"), CallFate::kPasses);
  calls.heal();
  EXPECT_EQ(sync("wal/2.log"), CallFate::kPasses);

  calls.arm({.delays = {{"once small write wal/#.log following write", {}}}, .unlisted = false},
            {});
  EXPECT_EQ(calls.enter(FileCall::kWrite, "wal/2.log", 100, {}), CallFate::kPasses);
  EXPECT_EQ(calls.enter(FileCall::kWrite, "wal/2.log", 8, {}), CallFate::kFailsOnce);
  EXPECT_EQ(calls.enter(FileCall::kWrite, "wal/2.log", 8, {}), CallFate::kPasses);
}

TEST(FailedCalls, AfterListeningACallThatIsNotRoutineComesFirst) {
  FailedCalls calls;
  const auto rename = [&](const char* file, int ms) {
    return calls.enter(FileCall::kRename, file, 0, milliseconds(ms));
  };
  calls.arm({.listen = milliseconds(400)}, {});
  EXPECT_EQ(rename("routine", 100), CallFate::kPasses);
  EXPECT_EQ(rename("routine", 500), CallFate::kPasses);
  EXPECT_EQ(rename("of-an-action", 600), CallFate::kKeepsFailing);
  calls.arm({.listen = milliseconds(400)}, seconds(1));
  EXPECT_EQ(rename("routine", 1500), CallFate::kPasses);
  EXPECT_EQ(rename("routine", 3000), CallFate::kKeepsFailing);
}

}  // namespace
}  // namespace assay::agent
