#include "results/files/code_coverage.h"

#include <gmock/gmock.h>

#include <filesystem>

#include "results/testing/temp_folder.h"

namespace assay {
namespace {

using enum FunctionReach;

TEST(CodeCoverages, OfRunsAddUpInTheirSuite) {
  const TempFolder run, suite;
  for (const bool first : {true, false}) {
    ASSERT_TRUE(write_code_coverage(run.path(), {{"kv",
                                                  {{"kv.put", first ? kRan : kMissed},
                                                   {"kv.get", first ? kUncalled : kRan},
                                                   {"kv.move", kMissed},
                                                   {"kv.inlined", kUncalled}}}}));
    ASSERT_TRUE(move_code_coverage(run.path(), suite.path()));
    EXPECT_TRUE(std::filesystem::is_empty(run.path()));
  }
  EXPECT_EQ(coverage_summary(count_functions(read_code_coverage(suite.path()))),
            "2 of 3 functions");
}

TEST(CodeCoverages, ThePageListsWhatNeverRanAsText) {
  using testing::HasSubstr, testing::Not;
  EXPECT_THAT(code_coverage_html({{"<b>", {{"kv.put", kRan}, {"<script>", kMissed}}}}),
              testing::AllOf(HasSubstr("<li>&lt;script&gt;</li>"), Not(HasSubstr("<b>")),
                             Not(HasSubstr("kv.put"))));
}

}  // namespace
}  // namespace assay
