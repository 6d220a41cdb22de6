#include "results/report/labels.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "results/report/html.h"
#include "results/testing/sample_run.h"

namespace assay {
namespace {

TEST(Labels, ReplaceTheNamesOfCountsAndFactsInThePage) {
  sample::SampleRun run = sample::foreign();
  run.verdict.counts = {{"illegal edits", 30}, {"<drop> bit", 2}, {"orbit", 7}};
  run.verdict.facts = {{"belief overlap", "p1 and p2"}};
  const std::string page = html_report(Report(run.history, run.verdict, run.info));
  for (const char* label : {">self-check: deliberate errors: 30<", ">&lt;drop&gt; took effect: 2<",
                            ">orbit: 7<", ">overlapping lock holders<"})
    EXPECT_THAT(page, testing::HasSubstr(label));
}

}  // namespace
}  // namespace assay
