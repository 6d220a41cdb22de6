#include "checkers/cluster/extent.h"

#include <gmock/gmock.h>

namespace assay {
namespace {

TEST(ClusterExtentText, ASmallSizeIsNotZeroAndAnUnmeasuredOneIsLeftOut) {
  EXPECT_THAT((ClusterExtent{.keys = 2303, .fill_bytes = 900, .disk_bytes = 4'200'000}).text(),
              testing::EndsWith("2,303 keys (under 0.1 MB preloaded, 4.2 MB on one node's disk)"));
  EXPECT_THAT((ClusterExtent{.keys = 5}).text(), testing::EndsWith("with 5 keys"));
}

}  // namespace
}  // namespace assay
