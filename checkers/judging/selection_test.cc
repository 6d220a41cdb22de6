#include "checkers/judging/selection.h"

#include <gtest/gtest.h>

#include "checkers/history/history_io.h"
#include "checkers/testing/test_history.h"
#include "checkers/testing/testing_paths.h"

namespace assay::selection_test {
namespace {

Verdict check_read_of(const std::string& value, std::string_view header,
                      const std::vector<std::string>& names = {}) {
  const std::string script = "0 invoke write k 1\n1 invoke read k\n1 ok read k " + value + "\n";
  return *check_history(history_of(script, header), names, Budget{});
}

TEST(CheckerSelection, ChecksTheWatchesOfAScriptThatAnOlderVersionRecorded) {
  const auto history =
      read_history(source_dir() + "/checkers/testdata/etcd-watch-lost-delete.jsonl");
  ASSERT_TRUE(history.ok()) << history.error().message;
  const auto verdict = check_history(*history, {}, Budget{});
  ASSERT_TRUE(verdict.ok());
  EXPECT_EQ(verdict->word(), Word::kInvalid);
  EXPECT_EQ(verdict->worst(), verdict->find("watch/reliable"));
}

TEST(CheckerSelection, AnExtraCheckerCanFailARunButNotMakeItVacuous) {
  const char* header = R"({"checkers":["stats"],"extra_checkers":["dirty-reads"]})";
  EXPECT_EQ(check_read_of("7", header).word(), Word::kInvalid);
  EXPECT_EQ(check_read_of("null", header).word(), Word::kValid);
  EXPECT_EQ(check_read_of("null", header, {"dirty-reads"}).word(), Word::kVacuous);
  EXPECT_EQ(check_read_of("7", header, {"stats"}).word(), Word::kValid);
}

TEST(CheckerSelection, UncheckedOperationsAreNeverValid) {
  const Verdict verdict = check_read_of("1", R"({"checkers":["stats"],"extra_checkers":[]})");
  EXPECT_EQ(verdict.word(), Word::kUnknown);
  EXPECT_EQ(verdict.reason, "no checker of this run covers read (1 operation)");
}

TEST(CheckerSelection, RejectsAMalformedList) {
  for (const char* header : {R"({"extra_checkers":[1]})", R"({"extra_checkers":["none"]})"}) {
    const auto selection = select_checkers(history_of("0 invoke read k\n", header), {});
    ASSERT_FALSE(selection.ok());
    EXPECT_EQ(selection.error().fault, Fault::kInput);
  }
}

}  // namespace
}  // namespace assay::selection_test
