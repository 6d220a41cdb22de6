#include <gmock/gmock.h>

#include "checkers/base/formatting.h"
#include "checkers/checker.h"
#include "checkers/linearizable/generic/general_witness.h"
#include "checkers/models/registry.h"
#include "checkers/testing/test_history.h"

namespace assay::linearizable {
namespace {

std::string told_violation(std::string_view script) {
  const auto verdict = check_history(history_of(script), {"linearizable"}, {});
  if (!verdict) return verdict.error().message;
  EXPECT_EQ(verdict->safety, Safety::kInvalid);
  const Witness witness = verdict->worst()->witness.value_or(Witness{});
  return fmt::to_string(fmt::join(witness.lines, "\n"));
}

TEST(WitnessTimes, AnOperationThatNeverReturnsHasNoEnd) {
  for (const auto& [read, write] : {std::pair("get", "put"), {"get", "append"}, {"read", "write"}})
    EXPECT_THAT(told_violation(fmt::format("0 invoke {0} x\n0 ok {0} x \"a\"\n1 invoke {1} x \"a\"",
                                           read, write)),
                testing::HasSubstr("(from 0.002 s on)"));
}

TEST(WitnessTimes, TimesThatContradictTheLinesGiveNoNegativeInterval) {
  for (const auto& [read, write] : {std::pair("get", "put"), {"read", "write"}})
    for (const char* script :
         {"1 invoke {1} x 1 time=8ms\n1 ok {1} x 1\n1 invoke {1} x 2\n1 ok {1} x 2\n"
          "0 invoke {0} x time=1ms\n0 ok {0} x 1",
          "0 invoke {0} x time=8ms\n0 ok {0} x 1\n1 invoke {1} x 1 time=1ms\n1 ok {1} x 1"})
      EXPECT_THAT(told_violation(fmt::format(fmt::runtime(script), read, write)),
                  testing::Not(testing::ContainsRegex(" -[0-9]")));
}

TEST(GeneralWitness, IsShortEvenIfWhatPrecedesItCostsMoreThanTheLimit) {
  std::string script;
  for (int i = 0; i < 2000; ++i)
    script += "0 invoke add s 1\n0 ok add s 1\n0 invoke remove s 1\n0 ok remove s 1\n";
  const History history =
      history_of(script + "0 invoke read s\n0 ok read s [7]\n0 invoke add s 1\n0 ok add s 1");
  const PartGroup group = group_by_part(history, set_model())[0];
  const SearchResult found = general_search(prepare(history, set_model(), group), {});
  const GeneralCore core = shrink(history, set_model(), group, found.event, {.work_max = 1000});
  EXPECT_THAT(core.ops, testing::ElementsAre(4000));
}

}  // namespace
}  // namespace assay::linearizable
