#include "checkers/history/time_order.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <numeric>
#include <random>

#include "checkers/base/formatting.h"
#include "checkers/history/history_io.h"
#include "checkers/testing/test_history.h"

namespace assay {
namespace {

struct PlacedLine {
  Op op;
  size_t line = 0;
};

History built(const std::vector<PlacedLine>& lines) {
  HistoryBuilder builder;
  builder.allow_decreasing_times();
  for (const auto& [op, line] : lines) EXPECT_TRUE(builder.add(op, Place{line, 1}).ok());
  return builder.build();
}

std::vector<std::string> lines_of(const History& history) {
  std::vector<std::string> lines;
  history.for_each_line([&](const Op& op) {
    const Place place = history.place_of(static_cast<Position>(lines.size())).value_or(Place{});
    append_line(lines.emplace_back(fmt::format("{}: ", place.line)), op);
  });
  return lines;
}

// One after the other, at random and distinct times, with all that a record keeps beside itself.
std::vector<PlacedLine> whole_operations(int count, std::mt19937& random) {
  std::vector<int> times(2 * static_cast<size_t>(count));
  std::iota(times.begin(), times.end(), 1);
  std::shuffle(times.begin(), times.end(), random);
  std::vector<PlacedLine> lines;
  for (int i = 0; i < count; ++i) {
    const auto [start, end] = std::minmax(times[lines.size()], times[lines.size() + 1]);
    const std::vector<std::string> forms{
        "{0} invoke write k {0} time={1}ms\n{0} ok write k {0} @n1 revision={0} time={2}ms",
        R"({0} invoke cas k [1,{0}] expected=e{0} scheduled=1us time={1}ms
           {0} fail cas k error=conflict current={0} time={2}ms)",
        "900000000{0} invoke read k note={0} time={1}ms\n900000000{0} ok read k [{0}] time={2}ms",
        "nemesis invoke f{0} time={1}ms\nnemesis ok f{0} time={2}ms",
        "observer info status {0} time={1}ms\nobserver info status {0} time={2}ms"};
    for (const Op& op :
         ops_of(fmt::format(fmt::runtime(forms[random() % forms.size()]), i, start, end))) {
      lines.push_back({op, 3 * lines.size() / 2 + 1});
      lines.back().op.index = -1;
    }
  }
  return lines;
}

TEST(TimeOrder, SortingGivesWhatTheSortedLinesBuild) {
  for (const int count : {0, 1, 2, 7, 40, 3000}) {
    std::mt19937 random(count);
    std::vector<PlacedLine> lines = whole_operations(count, random);
    const History unsorted = built(lines);
    const Result<History> copy = sorted_by_time(unsorted), moved = sorted_by_time(built(lines));
    std::sort(lines.begin(), lines.end(),
              [](const PlacedLine& a, const PlacedLine& b) { return a.op.time < b.op.time; });
    const History expected = built(lines);
    for (const Result<History>* sorted : {&copy, &moved}) {
      ASSERT_TRUE(sorted->ok());
      const History& history = **sorted;
      EXPECT_EQ(lines_of(history), lines_of(expected));
      EXPECT_EQ(history.end_time(), expected.end_time());
      EXPECT_FALSE(history.times_decrease());
      for (size_t id = 0; id < history.size(); ++id)
        EXPECT_EQ(history[id].invoke_position(), expected[id].invoke_position());
    }
  }
}

TEST(TimeOrder, AnOperationWithoutAnEndStaysOpenAndKeepsItsProcessBusy) {
  std::vector<PlacedLine> lines;
  for (Op op : ops_of("0 invoke read k time=2ms\n0 ok read k 1 time=3ms\n"
                      "0 invoke write k 1 time=1ms\n0 info write k 1 error=timeout")) {
    if (op.type == OpType::kInfo) op.time = kNever;
    lines.push_back({op, lines.size() + 1});
  }
  const Result<History> sorted = sorted_by_time(built(lines));
  ASSERT_TRUE(sorted.ok());
  EXPECT_EQ(sorted->events(), 3U);
  EXPECT_EQ(sorted->end_time(), milliseconds(3));
  EXPECT_EQ((*sorted)[0].return_position(), kOpen);
  EXPECT_EQ((*sorted)[0].error_class(), Symbol("timeout"));
  EXPECT_EQ((*sorted)[1].process(), Process{1});
  EXPECT_THAT(sorted->warnings(), testing::ElementsAre(testing::EndsWith("concurrent with it: 1")));
}

TEST(TimeOrder, AFaultThatEndsBeforeItStartsIsRefused) {
  const Result<History> sorted =
      sorted_by_time(history_of("nemesis invoke kill time=2ms\nnemesis ok kill time=1ms"));
  ASSERT_FALSE(sorted.ok());
  EXPECT_THAT(sorted.error().message, testing::HasSubstr("after sorting by time"));
}

}  // namespace
}  // namespace assay
