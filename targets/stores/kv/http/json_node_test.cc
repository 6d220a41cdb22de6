#include "targets/stores/kv/http/json_node.h"

#include <gtest/gtest.h>

namespace assay::kv {
namespace {

TEST(JsonNode, LongStringsKeepTheirPlacesAmongEscapedOnes) {
  const std::string a(600, 'a'), b(700, 'b');
  const auto json =
      parse_json(R"({"q\"": "\\", ")" + a + R"(": [")" + b + R"(", ")" + a + R"(\n", ""]})");
  const auto& root = std::get<JsonNode>(json);
  EXPECT_EQ(root.find("q\"")->text, "\\");
  const auto& items = root.find(a)->children;
  ASSERT_EQ(items.size(), 3u);
  EXPECT_EQ(items[0].text, b);
  EXPECT_EQ(items[1].text, a + "\n");
  EXPECT_EQ(items[2].text, "");
}

TEST(JsonNode, AnErrorAfterALongStringHasItsRealPosition) {
  const std::string start = "[\"" + std::string(600, 'a');
  EXPECT_EQ(std::get<BadJson>(parse_json(start + "\",x]")).message, "invalid JSON at byte 605");
  EXPECT_TRUE(std::holds_alternative<BadJson>(parse_json(start + "\\")));
  EXPECT_TRUE(std::holds_alternative<BadJson>(parse_json(start + "\n\"]")));
}

}  // namespace
}  // namespace assay::kv
