#include "harness/cli/repeated_options.h"

#include <gmock/gmock.h>

namespace assay::repeated_options_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(RepeatedOptions, ListsAccumulate) {
  const MergedOption faults = merge_repeated("nemesis", {"kill:leader,pause", "partition"});
  EXPECT_THAT(faults.values, ElementsAre("kill:leader,pause,partition"));
  EXPECT_THAT(faults.warnings, IsEmpty());
  EXPECT_THAT(merge_repeated("sequences", {"a", "b"}).values, ElementsAre("a,b"));
  EXPECT_THAT(merge_repeated("require", {"p50<1s", "p99<2s"}).values,
              ElementsAre("p50<1s", "p99<2s"));
}

TEST(RepeatedOptions, NoneAndAllDoNotCombineWithNames) {
  const MergedOption faults = merge_repeated("nemesis", {"none", "kill", "pause"});
  EXPECT_THAT(faults.values, ElementsAre("kill,pause"));
  EXPECT_THAT(faults.warnings,
              ElementsAre(R"(--nemesis is given more than once: using "kill,pause", not "none")"));
  EXPECT_THAT(merge_repeated("sequences", {"a", "all"}).values, ElementsAre("all"));
}

TEST(RepeatedOptions, OnlyValuesOfOneSubjectReplaceEachOther) {
  const MergedOption set = merge_repeated("set", {"a.x=1", "a.y=2", "a.x=3", "a.y=2"});
  EXPECT_THAT(set.values, ElementsAre("a.x=3", "a.y=2"));
  EXPECT_THAT(set.warnings,
              ElementsAre(R"(--set is given more than once: using "a.x=3", not "a.x=1")"));
  EXPECT_THAT(merge_repeated("expect", {"valid", "invalid:watch", "invalid"}).values,
              ElementsAre("invalid", "invalid:watch"));
  EXPECT_THAT(merge_repeated("rate", {"5", "5"}).warnings, IsEmpty());
}

}  // namespace
}  // namespace assay::repeated_options_test
