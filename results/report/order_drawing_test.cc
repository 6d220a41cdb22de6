#include "results/report/order_drawing.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>

namespace assay::report {
namespace {

using testing::ElementsAre;

// One second is 100 px.
std::vector<std::string> state_labels(const std::vector<StateSpan>& spans, double until) {
  Svg svg;
  draw_states(svg, spans, until, Axis::linear(0, 10, 0, 1000), {0, 0, 1000, 22});
  const std::string drawn =
      std::regex_replace(svg.finish(1000, 22, ""), std::regex("<title>[^<]*</title>"), "");
  const std::regex label("<text[^>]*>([^<]*)</text>");
  std::vector<std::string> labels;
  for (std::sregex_iterator at(drawn.begin(), drawn.end(), label), end; at != end; ++at)
    labels.push_back(at->str(1));
  return labels;
}

TEST(StateLane, GivesEachStateWithRoomItsOwnBox) {
  EXPECT_THAT(state_labels({{0, "0"}, {2, "3"}, {4, "0"}}, 8), ElementsAre("0", "3", "0"));
}

TEST(StateLane, KeepsStatesThatLastNoTime) {
  EXPECT_THAT(state_labels({{0, "0"}, {2, "3"}, {2, "1"}, {2.05, "0"}}, 8),
              ElementsAre("0", "3 → 1 → 0"));
  EXPECT_THAT(state_labels({{0, "0"}, {8, "3"}}, 8), ElementsAre("0 → 3"));
}

TEST(StateLane, MarksTheStatesThatDoNotFit) {
  EXPECT_THAT(state_labels({{0, "0"}, {2, "3"}, {2, "1"}, {2, "0"}}, 2.5),
              ElementsAre("0", "… → 0"));
}

}  // namespace
}  // namespace assay::report
