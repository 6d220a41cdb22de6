#include "targets/agent/disk/free_space.h"

#include <gtest/gtest.h>

namespace assay::agent {

TEST(FreeSpace, RunsOutOfBlocksOrInodesOnlyWhereTheyAreLimited) {
  EXPECT_EQ(space_shortage({.f_frsize = 4096, .f_blocks = 999, .f_bavail = 256}, kFreeBytesMin),
            "");
  EXPECT_EQ(space_shortage({.f_frsize = 4096, .f_blocks = 999, .f_bavail = 3}, kFreeBytesMin),
            "12 KiB free");
  EXPECT_EQ(space_shortage({.f_files = 10}, kFreeBytesMin), "no free inodes");
  EXPECT_EQ(space_shortage({}, kFreeBytesMin), "");
}

}  // namespace assay::agent
