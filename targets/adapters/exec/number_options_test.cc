#include <gmock/gmock.h>

#include <set>

#include "checkers/base/formatting.h"
#include "targets/adapters/exec/exec_target.h"

namespace assay::exec::number_options_test {
namespace {

Result<Description> with_option(const std::string& members) {
  return parse_description(
      fmt::format(R"({{"name": "s", "claims": {{"read": "stale"}}, "client": {{"protocol": "resp"}},
        "start": ["s", "{{option:ms}}"], "options": {{"ms": {{"default": "7", {}}}}}}})",
                  members),
      "s.json");
}

TEST(NumberOptions, TheSeedDrawsWhatIsNotSet) {
  const TargetInfo info = exec_target(*with_option(R"("draw": [5, 6])"));
  EXPECT_EQ(info.options[0].compared, "7");
  const Layout layout{.nodes = {{.name = "n1", .folder = "/n1"}}};
  std::set<std::string> values;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    const auto target = info.make({{"ms", info.options[0].fallback}}, seed);
    const std::string value = (*target)->daemons()->daemon(layout, layout.nodes[0])->argv.back();
    EXPECT_EQ((*target)->drawn(), (TargetSettings{{"ms", value}}));
    values.insert(value);
  }
  EXPECT_THAT(values, testing::ElementsAre("5", "6"));
  EXPECT_THAT((*info.make({{"ms", "9"}}, 1))->drawn(), testing::IsEmpty());
}

TEST(NumberOptions, AValueOutsideTheRangeIsRefused) {
  const TargetInfo info = exec_target(*with_option(R"("range": [1, 9])"));
  EXPECT_TRUE(info.make({{"ms", "9"}}, 1).ok());
  for (const char* value : {"0", "10", "1s", "", "random"})
    EXPECT_THAT(info.make({{"ms", value}}, 1).error().message,
                testing::StartsWith("s.ms: expected"));
}

TEST(NumberOptions, BoundsMustAscend) {
  for (const char* members : {R"("range": [9, 1])", R"("draw": [9, 1])"})
    EXPECT_THAT(with_option(members).error().message, testing::HasSubstr("the lower bound first"));
}

}  // namespace
}  // namespace assay::exec::number_options_test
