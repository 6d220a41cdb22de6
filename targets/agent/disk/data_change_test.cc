#include "targets/agent/disk/data_change.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "targets/testing/agent_under_test.h"

namespace assay::agent {
namespace {

TEST(DataChange, LeavesOutProcessIdsAndTheScratchFilesThatAreNamedInTheFolder) {
  const ScratchFolder node;
  const std::string data = node.path("data");
  std::filesystem::create_directories(data + "/tmp");
  const auto last_change = [&] {
    return last_data_change(data + "/", data, "*.log\ndata/tmp/\n" + data + "/trace*\n");
  };
  for (const char* file : {"store.pid", "tmp/a", "trace.1"})
    std::ofstream(data + "/" + file) << "x";
  EXPECT_EQ(last_change(), 0);

  std::ofstream(data + "/wal.log") << "x";
  const int64_t created = last_change();
  EXPECT_GT(created, 0);
  EXPECT_TRUE(eventually([&] {
    std::ofstream(data + "/wal.log", std::ios::in) << "y";  // which keeps its size
    return last_change() > created;
  }));
}

}  // namespace
}  // namespace assay::agent
