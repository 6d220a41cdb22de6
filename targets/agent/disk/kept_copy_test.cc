#include "targets/agent/disk/kept_copy.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

#include "targets/agent/fd.h"
#include "targets/testing/test_support.h"

namespace assay::agent::kept_copy_test {
namespace {

namespace fs = std::filesystem;

TEST(KeptCopy, HolesAreFreeAndACopyIsWholeOrAbsent) {
  constexpr int64_t kMiB = 1 << 20;
  const ScratchFolder scratch;
  const fs::path data = scratch.path("data"), copy = scratch.path("copy");
  fs::create_directories(data / "wal");
  fs::create_directory(data / "empty");
  fs::create_symlink("wal/1", data / "current");
  std::ofstream(data / "wal/1") << "first";
  fs::resize_file(data / "wal/1", 4 * kMiB);
  std::ofstream(data / "wal/1", std::ios::app) << "last";
  fs::resize_file(data / "wal/1", 8 * kMiB);

  keep_copy(data, copy, kMiB);
  EXPECT_TRUE(read_whole(copy / "wal/1") == read_whole(data / "wal/1"));
  EXPECT_EQ(fs::read_symlink(copy / "current"), "wal/1");
  EXPECT_TRUE(fs::is_directory(copy / "empty"));

  std::ofstream(data / "large") << std::string(2 * kMiB, 'x');
  keep_copy(data, copy, kMiB);
  EXPECT_FALSE(fs::exists(copy));
}

TEST(KeptCopy, ReservedSpaceIsFreedAndTheContentStays) {
  constexpr int64_t kMiB = 1 << 20;
  const ScratchFolder scratch;
  const std::string log = scratch.path("log");
  {
    const Fd file(::open(log.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    ASSERT_EQ(::posix_fallocate(file.get(), 0, 8 * kMiB), 0);
    ASSERT_EQ(::pwrite(file.get(), "first", 5, 0), 5);
    ASSERT_EQ(::pwrite(file.get(), "later", 5, 3 * kMiB), 5);
  }
  std::string content(8 * kMiB, '\0');
  content.replace(0, 5, "first").replace(3 * kMiB, 5, "later");
  EXPECT_LT(release_reserved_space(log), 5 * kMiB);
  EXPECT_TRUE(read_whole(log) == content);
}

}  // namespace
}  // namespace assay::agent::kept_copy_test
