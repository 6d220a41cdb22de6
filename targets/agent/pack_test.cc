#include "targets/agent/pack.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "targets/agent/process/child.h"
#include "targets/testing/test_support.h"

namespace assay::agent::pack_test {
namespace {

class Pack : public testing::Test {
 protected:
  void put(const std::string& name, const std::string& text) const {
    const std::filesystem::path path = node_.path() + "/" + name;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path, std::ios::binary) << text;
  }

  // The names in their order, as the system's tar reads them.
  std::string unpacked(const std::string& folder, bool with_data) const {
    const std::string archive = out_.path() + "/archive";
    const int fd = open(archive.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    EXPECT_TRUE(pack_folder({folder, {"data", "backups"}, with_data}, fd).ok());
    const auto names = run_tool({"tar", "-xvzmf", archive, "-C", out_.path()}, "", 60'000);
    return names ? names->out : names.error().message;
  }

  ScratchFolder node_, out_;
};

TEST_F(Pack, LogsComeFirstAndDataOnlyOnRequest) {
  put("data/wal", "entries");
  put("node.log", "started");
  put(".disk/block", "the agent's");
  std::filesystem::create_symlink("node.log", node_.path() + "/link");
  EXPECT_EQ(unpacked(node_.path(), false), "node.log\n");
  EXPECT_EQ(unpacked(node_.path(), true), "node.log\ndata/wal\n");
}

TEST_F(Pack, KeepsFilesOfAnyLengthAndName) {
  std::map<std::string, std::string> files;
  for (const size_t size : {0, 1, 511, 512, 513, 1 << 20, (2 << 20) + 7})
    files["data/" + std::to_string(size)] =
        std::string(size, 'a').replace(size / 2, 1, size > 0, 'b');
  for (const size_t length : {94, 95, 96, 250}) files["data/" + std::string(length, 'n')] = "long";
  files["data/a b\n\xff/.hidden"] = "odd";
  for (const auto& [name, text] : files) put(name, text);
  unpacked(node_.path(), true);
  for (const auto& [name, text] : files) {
    EXPECT_TRUE(std::filesystem::exists(out_.path() + "/" + name)) << name;
    EXPECT_TRUE(out_.read(name) == text) << name;
  }
}

TEST_F(Pack, NamesWhatItCannotRead) {
  EXPECT_EQ(unpacked(node_.path() + "/gone", true), std::string(kFetchLog) + "\n");
  EXPECT_THAT(out_.read(kFetchLog), testing::HasSubstr("gone: No such file"));
}

}  // namespace
}  // namespace assay::agent::pack_test
