#include "checkers/timeline/answered_pauses.h"

#include <gmock/gmock.h>

#include "checkers/testing/run_script.h"
#include "checkers/testing/test_history.h"

namespace assay {
namespace {

constexpr std::string_view kAudited = R"({"rules":4})";

run_script::Script pause_of_n1(const std::string& kind = "pause") {
  return run_script::Script().fault(kind, 1000, 3000,
                                    R"({"victims":["n1"],"installed":true,"bit":true})",
                                    R"({"healed":true,"bit":true})");
}

FaultInterval first_fault(const run_script::Script& script, std::string_view header = kAudited) {
  return fault_intervals(history_of(script.text(), header)).at(0);
}

TEST(AnsweredPauses, HaveNotTakenEffect) {
  for (const char* kind : {"pause", "freeze"}) {
    const auto script = pause_of_n1(kind).op(1500, 1600, "read", "n1");
    EXPECT_FALSE(first_fault(script).bit);
    EXPECT_THAT(first_fault(script).evidence, testing::HasSubstr("n1 served a request"));
  }
}

TEST(AnsweredPauses, NeedAnAnswerThatOnlyThePausedServerCouldGive) {
  EXPECT_TRUE(first_fault(pause_of_n1()
                              .op(995, 1100, "read", "n1")
                              .op(1500, 3005, "write", "n1")
                              .op(1500, 1600, "read", "n2")
                              .op(1500, 1600, "read", "n1", "fail")
                              .op(1500, 1600, "watch", "n1"))
                  .bit);
  EXPECT_TRUE(
      first_fault(
          pause_of_n1().observe(1200, "start", R"({"node":"n1"})").op(1500, 1600, "read", "n1"))
          .bit);
}

TEST(AnsweredPauses, AClientThatRoutesSaysWhoAnswered) {
  const auto bites = [](const char* asked, const char* more) {
    return first_fault(pause_of_n1().op(1500, 1600, "read", asked, "ok", more),
                       R"({"rules":4,"nodes":["n1","n2"],"claims":{"routing":true}})")
        .bit;
  };
  EXPECT_TRUE(bites("n1", "served_by=n2"));
  EXPECT_TRUE(bites("n1", ""));
  EXPECT_FALSE(bites("n2", "served_by=n1"));
}

TEST(AnsweredPauses, AVictimMayBeResumedBeforeTheOthers) {
  const History history = history_of(R"(
    nemesis info start-pause null time=1s
    nemesis info start-pause {"victims":["n1","n2"],"installed":true,"bit":true} time=2s
    nemesis info stop-pause {"node":"n1"} time=3s
    0 invoke read k @n1 time=4s
    0 ok read k 1 @n1 time=5s
    nemesis info stop-pause {"healed":true} time=6s
  )",
                                     kAudited);
  EXPECT_TRUE(fault_intervals(history).at(0).bit);
}

}  // namespace
}  // namespace assay
