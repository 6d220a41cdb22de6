#include "results/report/history_browser.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/testing/test_history.h"
#include "results/report/html.h"
#include "results/testing/sample_run.h"
#include "results/testing/testing_chromium.h"

namespace assay {
namespace {

using testing::HasSubstr;

// Runs `steps` in the page; each note(name, value) becomes "[name=value]" in the result.
std::string notes_from(const std::string& page, std::string_view steps) {
  constexpr std::string_view kHelpers = R"js(
const notes = [];
const note = (name, value) => notes.push('[' + name + '=' + value + ']');
const part = (selector) => document.querySelector('#browser ' + selector);
const shown = () => part('[role=status]').textContent;
const choose = (name, value) => {
  const select = part('[name=' + name + ']');
  if (typeof value === 'number') select.selectedIndex = value; else select.value = value;
  select.dispatchEvent(new Event('change'));
};
const point = (type, shape, more) => {
  const box = shape.getBoundingClientRect();
  const where = {clientX: box.left + box.width / 2, clientY: box.top + box.height / 2, ...more};
  part('svg').dispatchEvent(new (type === 'wheel' ? WheelEvent : PointerEvent)(type, where));
};
)js";
  const auto loaded = load_in_chromium(
      fmt::format("{}<script>{{ {} {} document.body.textContent = notes.join(''); }}</script>",
                  page, kHelpers, steps));
  return loaded ? *loaded : loaded.error().message;
}

TEST(HistoryBrowser, FiltersZoomsDescribesAndJumpsToEachAnomaly) {
  if (!has_chromium()) GTEST_SKIP() << "chromium is not on PATH";
  // Ten keys, each with a stale read. The values would end a script element.
  std::string script;
  for (int key = 0; key < 10; ++key) {
    for (const char* step : {R"(0 {} write k{} "</script>" @n1)", "0 {} write k{} 2 @n1",
                             R"(1 {} read k{} "</script>" @n2)"})
      for (const char* type : {"invoke", "ok"})
        script += fmt::format(fmt::runtime(step), type, key) + "\n";
  }
  const History history = history_of(script);
  const Verdict verdict = *check_history(history, {}, Budget{});
  const RunInfo info;
  const std::string notes = notes_from(html_report(Report(history, verdict, info)), R"js(
note('start', shown());
note('anomalies', part('[name=anomaly]').length - 1);
choose('node', 'n2'); note('node', shown());
choose('node', 0); choose('process', 'p0'); note('process', shown());
choose('key', 'k3'); note('process and key', shown());
part('[name=all]').click(); note('all', shown());
part('[name=in]').click(); note('zoomed in', parseInt(shown()) < 20);
part('[name=out]').click(); note('zoomed out', shown());
point('wheel', part('svg'), {deltaY: -1, ctrlKey: true}); note('wheel', parseInt(shown()) < 30);
choose('anomaly', 10); note('key of the last', part('[name=key]').value);
const marked = [...document.querySelectorAll('#browser .anomalous')];
point('pointermove', marked.pop()); note('details', part('.tip').textContent.split('\n').join('|'));
for (let i = 0; i < 9; ++i) part('svg').dispatchEvent(new KeyboardEvent('keydown', {key: 'ArrowLeft'}));
note('moved away', shown());
)js");
  for (const char* expected :
       {"[start=30 of 30 operations in view]", "[anomalies=10]", "[node=10 of 10 ",
        "[process=20 of 20 ", "[process and key=2 of 2 ", "[all=30 of 30 ", "[zoomed in=true]",
        "[zoomed out=30 of 30 ", "[wheel=true]", "[key of the last=k9]",
        "[details=#58 p1 on n2 k9|read ", "&lt;/script&gt;|ok|0.058000 s to 0.059000 s]",
        "[moved away=0 of 3 "})
    EXPECT_THAT(notes, HasSubstr(expected));
}

TEST(HistoryBrowser, OfALongHistoryHoldsTheOperationsAroundTheAnomaly) {
  if (!has_chromium()) GTEST_SKIP() << "chromium is not on PATH";
  const sample::SampleRun run = sample::invalid();
  const Report report(run.history, run.verdict, run.info);
  constexpr size_t kBytes = 300'000;
  const std::string section = report::history_browser_html(report, kBytes);
  EXPECT_LE(section.size(), kBytes);
  EXPECT_THAT(section, HasSubstr("operations: those around the anomalies."));
  for (const char* outside : {"http:", "https:", "src=", "fetch("})
    EXPECT_THAT(section, testing::Not(HasSubstr(outside)));
  const std::string notes =
      notes_from("<!doctype html><meta charset='utf-8'><body>" + section, R"js(
choose('anomaly', 1);
note('marked', document.querySelectorAll('#browser .anomalous').length);
note('faults', part('.tint') !== null);
)js");
  EXPECT_THAT(notes, HasSubstr("[marked=3][faults=true]"));
}

}  // namespace
}  // namespace assay
