#include "targets/agent/disk/stray_files.h"

#include <gtest/gtest.h>

#include <fstream>

#include "targets/testing/agent_under_test.h"

namespace assay::agent {
namespace {

TEST(StrayFileSearch, FindsDataBesideTheDataFolderButNoLogsOrConfiguration) {
  const ScratchFolder node;
  for (const char* folder : {"data", "tmp", "wal"})
    std::filesystem::create_directory(node.path(folder));
  std::ofstream(node.path("config")) << "x";
  const StrayFiles strays(node.path("data"), "store.log\ntmp/\n");
  for (const char* file :
       {"data/db", "tmp/a", "store.log", "node.log", "commands.log", "store.pid"})
    std::ofstream(node.path(file)) << "x";
  EXPECT_EQ(strays.find({}).size(), 0U);
  std::ofstream(node.path("wal/1.log")) << "x";
  EXPECT_EQ(strays.find({}), std::set{std::filesystem::canonical(node.path("wal/1.log")).string()});
}

TEST(StrayFileSearch, FindsAFileElsewhereOnlyIfItIsOpenForWriting) {
  const ScratchFolder node, elsewhere;
  const std::string file = elsewhere.path("wal");
  std::ofstream(file) << "x";
  const StrayFiles strays(node.path("data"), "*/stderr\n*/?.log");
  AgentUnderTest agent;
  const auto holder = [&](const std::string& name, const std::string& redirection) {
    const pid_t pid =
        agent.start_shell(name, "exec sleep 100 >/dev/null 2>&1 5" + redirection + file);
    EXPECT_TRUE(eventually(
        [pid] { return read_whole("/proc/" + std::to_string(pid) + "/comm") == "sleep\n"; }));
    return pid;
  };
  EXPECT_EQ(strays.find({holder("r", "<")}).size(), 0U);
  EXPECT_EQ(strays.find({holder("w", ">>")}), std::set{std::filesystem::canonical(file).string()});
}

}  // namespace
}  // namespace assay::agent
