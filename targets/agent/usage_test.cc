// What a node is said to use of memory and disk.
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "targets/agent/files.h"
#include "targets/agent/process/proc_fs.h"

namespace assay::agent::usage_test {
namespace {

constexpr int64_t kSize = 64 << 20;

TEST(NodeUsage, APageThatTwoProcessesShareCountsOnce) {
  const std::string pages(kSize, 'x');
  int gate[2];
  ASSERT_EQ(::pipe(gate), 0);
  const pid_t child = ::fork();
  if (child == 0) {
    ::close(gate[1]);
    char byte = pages.back();
    ::_exit(static_cast<int>(::read(gate[0], &byte, 1)));
  }
  const int64_t whole = usage_of(::getpid()).resident_bytes;
  const int64_t share = usage_of(::getpid(), true).resident_bytes;
  for (const int end : gate) ::close(end);
  ::waitpid(child, nullptr, 0);
  EXPECT_GT(share, kSize / 3);
  EXPECT_LT(share, whole - kSize / 3);
}

TEST(NodeUsage, TheHolesOfASparseFileUseNoDisk) {
  std::string folder = std::filesystem::temp_directory_path() / "assay-usage-XXXXXX";
  ASSERT_NE(::mkdtemp(folder.data()), nullptr);
  std::ofstream(folder + "/log") << "data";
  std::filesystem::resize_file(folder + "/log", kSize);
  const auto listing = list_folder(folder, 10);
  std::filesystem::remove_all(folder);
  ASSERT_TRUE(listing.ok());
  EXPECT_EQ(listing->entries.at(0).bytes, kSize);
  EXPECT_LT(listing->entries.at(0).used, kSize / 10);
}

}  // namespace
}  // namespace assay::agent::usage_test
