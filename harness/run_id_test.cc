#include "harness/run_id.h"

#include <gtest/gtest.h>

#include "results/testing/temp_folder.h"

namespace assay {
namespace {

TEST(RunId, DependsOnTheOutputDirectoryButNotOnItsSpelling) {
  const TempFolder temp;
  const RunName name{"raft", "register", "kill", 7};
  const RunFolder a = *RunFolder::create(temp.path() + "/a", name, 0);
  const RunFolder b = *RunFolder::create(temp.path() + "/b", name, 0);
  ASSERT_EQ(a.name(), b.name());
  EXPECT_NE(run_id_of(a), run_id_of(b));
  ASSERT_TRUE(a.write("spec.json", "{}").ok());
  EXPECT_EQ(run_id_of(*RunFolder::open(temp.path() + "/b/../a/latest", "")), run_id_of(a));
}

}  // namespace
}  // namespace assay
