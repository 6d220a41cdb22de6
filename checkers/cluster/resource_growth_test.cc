#include "checkers/cluster/resource_growth.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

#include "checkers/base/formatting.h"
#include "checkers/testing/test_history.h"

namespace assay {
namespace {

// `amount` gives the resource at each second.
std::vector<std::string> growth_of(const char* resource, int span_s,
                                   const std::function<int64_t(int64_t)>& amount) {
  std::string text;
  for (int second = 0; second <= span_s; ++second)
    text += fmt::format("observer info usage {{\"node\":\"n1\",\"pid\":7,\"{}\":{}}} time={}s\n",
                        resource, amount(second), second);
  return growing_resources(history_of(text));
}

TEST(ResourceGrowth, ReportsSteadyGrowthAlsoUnderASawtooth) {
  EXPECT_THAT(growth_of("memory", 300, [](int64_t s) { return (100 + s + s % 20 * 9) << 20; }),
              testing::ElementsAre("memory of n1: from 160 to 340 MiB in 180 s"));
  EXPECT_THAT(growth_of("descriptors", 300, [](int64_t s) { return 20 + s / 10; }),
              testing::ElementsAre("open descriptors of n1: from 26 to 44 in 180 s"));
  EXPECT_THAT(growth_of("disk", 300, [](int64_t s) { return s << 20; }), testing::SizeIs(1));
}

TEST(ResourceGrowth, FollowsANodeAcrossRestarts) {
  std::string text;
  for (int second = 0; second <= 300; ++second)
    text += fmt::format("observer info usage {{\"node\":\"n1\",\"pid\":{},\"disk\":{}}} time={}s\n",
                        second / 10, second << 20, second);
  const History history = history_of(text);
  EXPECT_EQ(growing_resources(history),
            std::vector<std::string>{"disk use of n1: from 60 to 240 MiB in 180 s"});
  EXPECT_EQ(thinned(usage_samples(history), seconds(5)).at(1).amounts[kDiskUse], 5 << 20);
}

TEST(ResourceGrowth, IsNotMeasuredIfNoProcessOfANodeLivedLong) {
  for (const int life_s : {100, 150}) {
    std::string text;
    for (int second = 0; second <= 300; ++second)
      text +=
          fmt::format("observer info usage {{\"node\":\"n1\",\"pid\":{},\"memory\":1}} time={}s\n",
                      second / life_s, second);
    History history = history_of(text);
    history.mutable_header().workload = "register";
    EXPECT_EQ(measured_growth(history).has_value(), life_s == 150);
  }
}

TEST(ResourceGrowth, IgnoresPlateausStepsNoiseAndShortRuns) {
  using testing::IsEmpty;
  EXPECT_THAT(growth_of("memory", 300, [](int64_t s) { return std::min<int64_t>(s, 150) << 20; }),
              IsEmpty());
  EXPECT_THAT(growth_of("memory", 300, [](int64_t s) { return (s < 170 ? 50 : 500) << 20; }),
              IsEmpty());
  EXPECT_THAT(growth_of("memory", 300, [](int64_t s) { return (50 << 20) + s * 1000; }), IsEmpty());
  EXPECT_THAT(growth_of("memory", 60, [](int64_t s) { return s << 24; }), IsEmpty());
}

}  // namespace
}  // namespace assay
