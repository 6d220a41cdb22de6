#include "harness/console.h"

#include <gtest/gtest.h>

namespace assay {
namespace {

std::string progress_without_terminal(const ConsoleOptions& options) {
  testing::internal::CaptureStderr();
  Console(options).progress("starting");
  return testing::internal::GetCapturedStderr();
}

TEST(ConsoleOutput, ProgressBreaksALongSilenceInALog) {
  EXPECT_EQ(progress_without_terminal({.silence_max = std::chrono::seconds(0)}), "starting\n");
  EXPECT_EQ(progress_without_terminal({.silence_max = std::chrono::hours(1)}), "");
  EXPECT_EQ(progress_without_terminal({.verbosity = -1, .silence_max = std::chrono::seconds(0)}),
            "");
}

}  // namespace
}  // namespace assay
