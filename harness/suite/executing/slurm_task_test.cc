// The batch script, run by a shell without Slurm.
#include "harness/suite/executing/slurm_task.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "results/files/files.h"
#include "results/testing/temp_folder.h"

namespace assay {
namespace {

// Programs in `folder` precede the system's.
std::optional<SlurmResult> run_slurm_task(const std::string& folder, const std::string& command) {
  const std::string script = folder + "/job.sh";
  EXPECT_TRUE(
      write_file(script, slurm_batch_script({{.argv = {"sh", "-c", command}}}, folder)).ok());
  auto shell = CapturedProcess::start(
      "/usr/bin/env",
      {"env", "SLURM_ARRAY_TASK_ID=0", "PATH=" + folder + ":/usr/bin:/bin", "sh", script});
  EXPECT_EQ(shell->finish().code, 0);
  return read_slurm_result(folder + "/0.result");
}

TEST(SlurmBatchScript, PassesOnASignalAndWaitsUntilTheRunHasHealed) {
  const TempFolder folder;
  const auto result = run_slurm_task(folder.path(), R"(
    trap 'sleep 0.05; echo healed; exit 130' TERM
    kill -TERM $PPID
    for i in $(seq 1000); do sleep 0.01; done)");
  ASSERT_TRUE(result);
  EXPECT_TRUE(result->signalled);
  EXPECT_EQ(result->exit.code, 130);
  EXPECT_EQ(result->exit.output, "healed\n");
}

TEST(SlurmBatchScript, MeasuresMillisecondsWithADateThatIgnoresWidths) {
  const TempFolder folder;
  const std::string date = folder.path() + "/date";
  ASSERT_TRUE(write_file(date, R"(#!/bin/sh
    if [ -e "$0.ran" ]; then echo 1800000002500000000; else echo 1800000000000000000; fi
    touch "$0.ran")")
                  .ok());
  std::filesystem::permissions(date, std::filesystem::perms::owner_all);
  const auto result = run_slurm_task(folder.path(), "exit 1");
  ASSERT_TRUE(result);
  EXPECT_FALSE(result->signalled);
  EXPECT_EQ(result->exit.code, 1);
  EXPECT_EQ(result->took, milliseconds(2500));
}

}  // namespace
}  // namespace assay
