// Checks the layout of the HTML pages in headless Chromium.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdlib>
#include <map>
#include <string>

#include "checkers/base/formatting.h"
#include "results/files/files.h"
#include "results/report/html.h"
#include "results/report/markup.h"
#include "results/testing/sample_certificate.h"
#include "results/testing/sample_comparison.h"
#include "results/testing/sample_run.h"
#include "results/testing/testing_chromium.h"

namespace assay {
namespace {

// Replaces the document with one line per iframe: its title, its width and any layout problems.
constexpr std::string_view kMeasureFrames = R"html(<script>
function layoutProblems(page) {
  for (const details of page.querySelectorAll('details')) details.open = true;
  const problems = new Set();
  const root = page.documentElement;
  if (root.scrollWidth > root.clientWidth) problems.add('overflow');
  const verdicts = /\b(valid|invalid|unknown|blocked|vacuous|failed|detected)\b/gi;
  const texts = page.createTreeWalker(page.body, NodeFilter.SHOW_TEXT);
  const range = page.createRange();
  let visible = 0;
  while (texts.nextNode()) {
    for (const match of texts.currentNode.data.matchAll(verdicts)) {
      range.setStart(texts.currentNode, match.index);
      range.setEnd(texts.currentNode, match.index + match[0].length);
      const boxes = [...range.getClientRects()].filter(box => box.width > 0);
      visible += boxes.length;
      if (boxes.some(box => box.top !== boxes[0].top)) problems.add('broken ' + match[0]);
    }
  }
  if (visible === 0) problems.add('no verdict');
  const labels = [...page.querySelectorAll('svg text')]
    .filter(text => /^n[0-9]+$/.test(text.textContent)).map(text => text.getBoundingClientRect());
  // A box is higher than its letters, so neighbours may touch.
  const covers = (a, b) => a !== b && a.left < b.right && b.left < a.right &&
                           Math.abs(a.top - b.top) < 0.7 * a.height;
  if (labels.some(a => labels.some(b => covers(a, b)))) problems.add('overlapping nodes');
  return [...problems].join(', ') || 'ok';
}
onload = () => {
  document.body.textContent = [...document.querySelectorAll('iframe')].map(frame =>
    `[${frame.title} ${frame.contentWindow.innerWidth}: ${layoutProblems(frame.contentDocument)}]`
  ).join('\n');
};
</script>)html";

TEST(PageLayout, FitsPhoneAndDesktopWidthsWithoutBreakingVerdicts) {
  if (!has_chromium()) GTEST_SKIP() << "chromium is not on PATH";
  const auto render = [](const sample::SampleRun& run) {
    return html_report(Report(run.history, run.verdict, run.info));
  };
  const std::map<std::string, std::string> pages = {
      {"valid", render(sample::valid())},
      {"invalid", render(sample::invalid())},
      {"33 nodes", render(sample::valid({.nodes = 33, .processes = 66}))},
      {"9 nodes", render(sample::invalid({.nodes = 9, .processes = 36}))},
      {"certificate", certificate_html(sample::certificate())},
      {"comparison", comparison_html(sample::comparison())},
      // Has these problems, to show that the script detects them.
      {"control",
       "<!doctype html><hr style='width: 2000px'>"
       "<p style='width: 1em; overflow-wrap: anywhere'>invalid</p>"
       "<svg><text y='20'>n1</text><text y='24'>n2</text></svg>"}};

  // Iframes give exact widths (a browser window has a minimum) and need only one browser start.
  constexpr int kWidths[] = {400, 1300};
  std::string frames = "<!doctype html><meta charset='utf-8'><body>";
  for (const auto& [name, page] : pages) {
    for (const int width : kWidths)
      frames += fmt::format("<iframe title='{}' width='{}' height='800' srcdoc='{}'></iframe>",
                            name, width, report::escape(page));
  }
  const Result<std::string> measured = load_in_chromium(frames.append(kMeasureFrames));
  ASSERT_TRUE(measured.ok()) << measured.error().message;

  for (const auto& [name, page] : pages) {
    const char* expected = name == "control" ? "overflow, broken invalid, overlapping nodes" : "ok";
    for (const int width : kWidths)
      EXPECT_THAT(*measured, testing::HasSubstr(fmt::format("[{} {}: {}]", name, width, expected)));
  }
}

}  // namespace
}  // namespace assay
