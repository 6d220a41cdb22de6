#include <gtest/gtest.h>

#include <csignal>

#include "harness/plan/plan.h"
#include "harness/run/backend.h"
#include "harness/signal_flag.h"
#include "results/testing/temp_folder.h"

namespace assay {
namespace {

TEST(ProcessBackendSignals, OneThatPrecedesTheBackendReachesTheRun) {
  TestSpec spec;
  spec.target = "memory";
  auto plan = make_plan(spec);
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  const TempFolder runs;
  const auto folder = RunFolder::create(runs.path(), {}, 0);
  ASSERT_TRUE(folder.ok()) << folder.error().message;
  Console console({.verbosity = -1});

  const SignalFlag flag;
  ASSERT_EQ(std::raise(SIGTERM), 0);
  const auto backend = process_backend(*plan, *folder, console);
  int heard = 0;
  backend->loop().post([&] { backend->loop().post([&] { backend->stop(); }); });
  backend->run([&] { ++heard; });
  EXPECT_EQ(heard, 1);
}

}  // namespace
}  // namespace assay
