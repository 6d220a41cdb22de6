#include "targets/agent/disk/loop_disk.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sched.h>

#include <filesystem>
#include <fstream>
#include <thread>

#include "targets/agent/files.h"
#include "targets/testing/test_support.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::agent {
namespace {

TEST(LoopDisk, PowerReturnsAlthoughAnotherNamespaceHasCopiedTheMount) {
  ASSAY_SKIP_IF(prerequisites::missing_loop_disk());
  const ScratchFolder scratch;
  std::filesystem::create_directory(scratch.path("data"));
  LoopDisk disk("assay-copied");
  ASSERT_TRUE(disk.mount(scratch.path("data"), "ext4"));
  Fd copy;
  std::thread([&] {
    if (::unshare(CLONE_NEWNS) == 0)
      copy = Fd(::open("/proc/thread-self/ns/mnt", O_RDONLY | O_CLOEXEC));
  }).join();
  ASSERT_TRUE(copy);

  ASSERT_TRUE(disk.cut_power());
  const auto restored = disk.restore_power();
  ASSERT_TRUE(restored) << restored.error().message;
  std::ofstream(scratch.path("data/file")) << "kept";
  disk.unmount();
  EXPECT_EQ(text_in(scratch.path("data/file")), "kept");
}

}  // namespace
}  // namespace assay::agent
