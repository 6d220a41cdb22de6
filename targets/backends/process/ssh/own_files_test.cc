#include "targets/backends/process/ssh/own_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace assay::own_files_test {
namespace {

namespace fs = std::filesystem;

class OwnFilesTest : public ::testing::Test {
 protected:
  void TearDown() override { fs::remove_all(root_); }
  std::string make(const std::string& name) const {
    fs::create_directories((root_ / name).parent_path());
    std::ofstream(root_ / name, std::ios::app) << "x";
    return root_ / name;
  }
  const fs::path root_ = fs::temp_directory_path() / ("own-files-" + std::to_string(::getpid()));
};

TEST_F(OwnFilesTest, AScriptBringsItsModulesAndNoKey) {
  const std::set<std::string> needed{make("store.py"), make("wal.py"), make("net/__init__.py"),
                                     make("conf/a/b.toml")};
  for (const char* other : {"id_ed25519", "notes/todo.py", "conf/.token", "conf/results/history"})
    make(other);
  const std::vector<std::string> named{root_ / "store.py", root_ / "conf"};
  const auto files = gather_own_files(named);
  ASSERT_TRUE(files.ok());
  EXPECT_EQ(files->paths, needed);
  EXPECT_EQ(gather_own_files(named)->stamp, files->stamp);
  make("wal.py");
  EXPECT_NE(gather_own_files(named)->stamp, files->stamp);
}

TEST_F(OwnFilesTest, TooMuchIsRefusedUnread) {
  fs::resize_file(make("big"), uintmax_t{2} << 30);
  EXPECT_THAT(gather_own_files({root_.string()}).error().message,
              ::testing::HasSubstr("big: expected at most 1 GiB"));
}

}  // namespace
}  // namespace assay::own_files_test
