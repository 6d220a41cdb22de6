#include "targets/agent/disk/kept_copy.h"

#include <gtest/gtest.h>

#include <fstream>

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

}  // namespace
}  // namespace assay::agent::kept_copy_test
