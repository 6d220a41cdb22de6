#include "targets/backends/cluster/sdk_output.h"

#include <gtest/gtest.h>

#include "checkers/base/formatting.h"

namespace assay {
namespace {

std::string sdk_line(const char* type, bool hit, bool must_hit, bool condition) {
  return fmt::format(
      R"({{"antithesis_assert":{{"location":{{"file":"/src/wal.go","begin_line":7}},"assert_type":"{}",)"
      R"("message":"log is whole","hit":{},"must_hit":{},"condition":{},"details":{{"hit":false,"index":3}}}}}})",
      type, hit, must_hit, condition);
}

TEST(SdkOutput, ReportsAFalseAlwaysAndAReachedUnreachable) {
  for (const std::string& line :
       {sdk_line("always", true, true, false), sdk_line("always", true, false, false),
        sdk_line("reachability", true, false, true)}) {
    const auto failed = failed_assertion(line);
    ASSERT_TRUE(failed) << line;
    EXPECT_EQ(failed->headline, "assertion failed: log is whole (wal.go:7)");
    EXPECT_EQ(failed->details, R"({"hit":false,"index":3})");
    EXPECT_TRUE(failed_assertion(line.substr(0, line.size() - 9))) << "cut off in its details";
  }
}

TEST(SdkOutput, IgnoresAllElse) {
  for (const std::string& line : std::vector<std::string>{
           sdk_line("always", true, true, true), sdk_line("always", false, true, false),
           sdk_line("sometimes", true, true, false), sdk_line("reachability", true, true, true),
           sdk_line("reachability", false, false, false),
           R"({"antithesis_sdk":{"protocol_version":"1.1.0"}})", R"({"antithesis_assert":[1]})", "",
           "\xff", std::string(9000, '[')})
    EXPECT_FALSE(failed_assertion(line)) << line;
}

}  // namespace
}  // namespace assay
