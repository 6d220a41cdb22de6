#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/history/history_io.h"
#include "results/report/html.h"
#include "results/stored/verdict_json.h"
#include "results/testing/testing_chromium.h"

namespace assay {
namespace {

TEST(CycleDrawing, ShowsEachTransactionAndEdgeOfAStoredVerdictInsideItsFrame) {
  if (!has_chromium()) GTEST_SKIP() << "chromium is not on PATH";
  const Result<History> history = parse_history(R"(
{:process 0 :type :invoke :value [[:r "<b>" nil] [:append :y 1]]}
{:process 1 :type :invoke :value [[:r :y nil] [:append "<b>" 5]]}
{:process 0 :type :ok :value [[:r "<b>" []] [:append :y 1]]}
{:process 1 :type :ok :value [[:r :y []] [:append "<b>" 5]]})");
  ASSERT_TRUE(history.ok()) << history.error().message;
  const Result<Verdict> verdict =
      verdict_from_json(verdict_to_json(*check_history(*history, {}, Budget{}), &*history), "v");
  ASSERT_TRUE(verdict.ok()) << verdict.error().message;
  const RunInfo info;
  const auto loaded =
      load_in_chromium(html_report(Report(*history, *verdict, info)) + R"js(<script>{
const svg = document.querySelector('svg[aria-label^="A cycle"]');
const frame = svg.getBoundingClientRect();
const inside = [...svg.querySelectorAll('text')].filter((text) => {
  const box = text.getBoundingClientRect();
  return box.width > 0 && box.right <= frame.right && box.bottom <= frame.bottom;
});
document.body.textContent = inside.map((text) => text.textContent).join('|');
}</script>)js");
  ASSERT_TRUE(loaded.ok()) << loaded.error().message;
  EXPECT_THAT(*loaded,
              testing::HasSubstr(R"(p0|txn r &lt;b&gt; [], append y 1|rw on key "&lt;b&gt;"|T1)"));
  EXPECT_THAT(*loaded, testing::HasSubstr(R"(p1|txn r y [], append &lt;b&gt; 5|rw on key "y")"));
}

}  // namespace
}  // namespace assay
