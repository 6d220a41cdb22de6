#include "checkers/claims/fault_traits.h"

#include <gtest/gtest.h>

#include "checkers/history/vocabulary.h"
#include "checkers/testing/test_history.h"

namespace assay {
namespace {

FaultTraits traits_under(std::string_view header, std::string_view kind) {
  return traits_of(history_of("", header).header(), kind);
}

TEST(TraitsOfAFault, ComeFromTheHeader) {
  const char* header = R"({"own_faults":["wedge"],"fault_traits":{"wedge":{"effect":"pause",
      "degrades":true},"kill":{"effect":"crash","may_stop":"panic"}}})";
  EXPECT_EQ(traits_under(header, "wedge"),
            (FaultTraits{.effect = FaultEffect::kPause, .degrades = true}));
  EXPECT_EQ(traits_under(header, "kill").may_stop, MayStop::kWithPanic);
  const History history = history_of("nemesis info start-wedge\n", header);
  EXPECT_EQ(fault_intervals(history).at(0).effect, FaultEffect::kPause);
}

TEST(TraitsOfAFault, ComeFromTheTableInAnOldHistory) {
  EXPECT_EQ(traits_under("{}", "freeze").effect, FaultEffect::kPause);
  EXPECT_TRUE(traits_under("{}", "disk-delay").silent);
  EXPECT_EQ(traits_under("{}", "unheard-of"), FaultTraits{});
}

TEST(TraitsOfAFault, AreNotBuiltInForAnOldCustomFaultWithABuiltInName) {
  EXPECT_EQ(traits_under(R"({"own_faults":["disk-delay"]})", "disk-delay"),
            FaultTraits{.may_stop = MayStop::kWithPanic});
}

TEST(TraitsOfAFault, TolerateTheValuesOfALaterRelease) {
  const char* header = R"({"fault_traits":{"x":{"effect":"flood","may_stop":7,"more":1}}})";
  EXPECT_EQ(traits_under(header, "x"), custom_traits(FaultEffect::kOther));
}

}  // namespace
}  // namespace assay
