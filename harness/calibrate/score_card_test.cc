#include "harness/calibrate/score_card.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace assay {
namespace {

TEST(ScoreCard, CountsMissesFalseAlarmsAndTheMedian) {
  ScoreCard card;
  card.bugs = {{{"a", "N"}, {{.after = seconds(30), .client_visible = true}}},
               {{"b", "N"}, {}, {.runs = 2}},
               {{"c", "P"}, {{.after = seconds(10)}}}};
  for (const char* text : {"| b | N | **missed**", "| N | 1 of 2 | 1 | 30.0 |",
                           "| all | 2 of 3 | 1 | 20.0 |", "False alarms: not measured"})
    EXPECT_THAT(score_card_markdown(card), ::testing::HasSubstr(text));
  card.bugs[1].tally = {};
  EXPECT_THAT(score_card_markdown(card), ::testing::HasSubstr("| b | N | **not tried**"));
  card.correct_store = {.detections = {{.test_case = "set-5"}}, .tally = {.runs = 4}};
  const Value json = score_card_to_value(card);
  EXPECT_EQ(json["false_alarms"], Value(1));
  EXPECT_EQ(json["bugs"].as_array().at(0)["found"], Value(true));
  EXPECT_EQ(json["bugs"].as_array().at(1)["found"], Value(false));
}

TEST(ScoreCard, AssertionsAndTheOutagesTheyCauseAreNotVisibleToClients) {
  const auto visible = [](std::vector<Verdict> checkers) {
    Detection detection;
    attribute_detection({.children = std::move(checkers)}, detection);
    return detection.client_visible;
  };
  const Verdict crash{.name = "node-exits", .safety = Safety::kInvalid};
  const Verdict outage{.name = "availability", .progress = Progress::kBlocked};
  EXPECT_FALSE(visible({crash, outage, {.name = "linearizable"}}));
  EXPECT_FALSE(visible({{.name = "member-agreement", .safety = Safety::kInvalid}}));
  EXPECT_TRUE(visible({outage}));
  EXPECT_TRUE(visible({crash, {.name = "linearizable", .safety = Safety::kInvalid}}));
}

}  // namespace
}  // namespace assay
