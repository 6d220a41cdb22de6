#include "results/files/known_failures.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "results/assessment/failure_summary.h"

namespace assay {
namespace {

TEST(KnownFailuresFile, AnEntryAppliesThroughItsLastDay) {
  const std::string text = R"([{"fingerprint": "a", "reason": "r", "expires": "1970-01-02"}])";
  EXPECT_FALSE(parse_known_failures(text, "f", 172'799)->find("a")->expired);
  EXPECT_TRUE(parse_known_failures(text, "f", 172'800)->find("a")->expired);
  EXPECT_EQ(parse_known_failures(text, "f", 0)->find("b"), nullptr);
}

TEST(KnownFailuresFile, BadInputIsRefusedWithItsPlace) {
  for (
      const char* text :
      {"{}", R"([{"fingerprint": "a"}])", R"([{"fingerprint": "", "reason": "r"}])",
       R"([{"fingerprint": "a", "reason": "r", "until": "2027-01-01"}])",
       R"([{"fingerprint": "a", "reason": "r", "expires": "2027-02-30"}])",
       R"([{"fingerprint": "a", "reason": "r", "expires": ""}])",
       R"([{"symptoms": ["a"], "reason": "r", "triggers": [{}]}])",
       R"([{"symptoms": ["a"], "reason": "r", "triggers": [{"fault": "kill", "preset": "b"}]}])",
       R"([{"symptoms": ["a"], "reason": "r", "triggers": [{"fault": "kill", "files": "b"}]}])",
       R"([{"symptoms": ["a"], "reason": "r", "triggers": [{"fault": "kill", "victim": "n1"}]}])",
       R"([{"symptoms": ["a"], "reason": "r", "triggers": [{"fault": "power-loss", "files": "a b"}]}])",
       R"([{"symptoms": ["a"], "reason": "r", "triggers": [{"fault": "power-loss", "outcome": "torn"}]}])",
       R"([{"symptoms": ["a"], "reason": "r", "max_keys": 0}])",
       R"([{"fingerprint": "a", "reason": "r"}, {"fingerprint": "a", "reason": "s"}])"}) {
    const auto known = parse_known_failures(text, "f", 0);
    ASSERT_FALSE(known.ok()) << text;
    EXPECT_THAT(known.error().message, ::testing::StartsWith("f:1:"));
  }
}

TEST(KnownFailuresFile, TheSummaryGroupsRunsAndOffersAnEntryThatParses) {
  const KnownFailures known{.entries = {{"a", "r"}, {"b", "r", "2020-01-01", true}, {"c", "r"}}};
  const std::vector<RunEvidence> runs = {
      {.findings = {{.fingerprint = "a"}, {.fingerprint = "crash: \"q\""}}},
      {.findings = {{.fingerprint = "a"}, {.fingerprint = "b"}}}};
  const std::string text = failures_text(summarize_failures(runs, known));
  for (const char* part : {"new: crash", "expired: b", "known: a\n    2 runs", "no longer seen: c"})
    EXPECT_THAT(text, ::testing::HasSubstr(part));
  const std::string entry = text.substr(text.find('{'), text.find('}') - text.find('{') + 1);
  EXPECT_TRUE(parse_known_failures("[" + entry + "]", "f", 0)->find("crash: \"q\"") != nullptr);
}

}  // namespace
}  // namespace assay
