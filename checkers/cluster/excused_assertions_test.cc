#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/test_history.h"

namespace assay {
namespace {

Word word_after_assertion(const char* fault, const char* node, const char* message,
                          const char* between = "") {
  const History history = history_of(
      fmt::format(R"(
    0 invoke read k
    0 ok read k 1
    nemesis info start-{0} {{"shape":"one"}}
    nemesis info start-{0} {{"victims":["n1"],"installed":true,"bit":true}}
    nemesis info stop-{0}
    nemesis info stop-{0} {{"healed":true}}
    {3}
    observer info log {{"node":"{1}","line":"{2}","finding":"assertion"}} time=9s
    observer info phase {{"phase":"end"}})",
                  fault, node, message, between),
      R"({"nodes":["n1","n2"],"claims":{"excused-assertions":{"disk-error":["write-error",""]}}})");
  return node_exits_checker().check(history, {}).word();
}

TEST(ExcusedAssertions, NeedTheNamedFaultOnThatProcess) {
  EXPECT_EQ(word_after_assertion("disk-error", "n1", "a-write-error"), Word::kValid);
  EXPECT_EQ(word_after_assertion("disk-error", "n1", "lost-commit"), Word::kInvalid);
  EXPECT_EQ(word_after_assertion("disk-error", "n2", "write-error"), Word::kInvalid);
  EXPECT_EQ(word_after_assertion("pause", "n1", "write-error"), Word::kInvalid);
  EXPECT_EQ(word_after_assertion("disk-error", "n1", "write-error",
                                 R"(observer info start {"node":"n1"})"),
            Word::kInvalid);
}

}  // namespace
}  // namespace assay
