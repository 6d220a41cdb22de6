#include "targets/api/escaped_text.h"

#include <gtest/gtest.h>

#include <string>

namespace assay {
namespace {

TEST(EscapedText, IsFoundWholeInEachUsualSpelling) {
  const EscapedText text(R"(@it's\a "b/)");
  for (const std::string spelled :
       {R"(@it's\a "b/)", R"(@it's\\a \"b\/)", R"(@it\'s\\a "b/)", R"(@it's\\\\a \\\"b/)",
        "%40it%27s%5Ca+%22b%2f", "%40it%27s%5ca%20%22b/", R"(@it'\''s\a "b/)", R"(@it''s\a "b/)",
        R"(@it&#39;s\a &quot;b/)", R"(@it\u0027s\\a \"b/)"})
    EXPECT_EQ(text.find_in("it is " + spelled + ", it is", 0), spelled);
}

TEST(EscapedText, IsNoOtherTextAndNoEarlierOne) {
  const EscapedText text("a-bc");
  EXPECT_EQ(text.find_in("a_bc a%2Ebc abc a-b", 0), "");
  EXPECT_EQ(text.find_in("a-bc a%2Dbc", 1), "a%2Dbc");
  EXPECT_EQ(EscapedText("!?!").find_in("a !%3F! b", 0), "!%3F!");
  EXPECT_EQ(EscapedText("!?!").find_in("a !? b", 0), "");
}

}  // namespace
}  // namespace assay
