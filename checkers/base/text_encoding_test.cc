#include "checkers/base/text_encoding.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

#include "checkers/base/json_text.h"
#include "checkers/formats/record_mapping.h"
#include "checkers/history/history_io.h"

namespace assay::text_encoding_test {
namespace {

std::string little_endian(std::u16string_view units) {
  std::string bytes;
  for (const char16_t unit : units)
    bytes += {static_cast<char>(unit), static_cast<char>(unit >> 8)};
  return bytes;
}

std::string big_endian(std::u16string_view units) {
  std::string bytes = little_endian(units);
  for (size_t at = 0; at < bytes.size(); at += 2) std::swap(bytes[at], bytes[at + 1]);
  return bytes;
}

TEST(TextEncoding, Utf16IsDecodedInBothOrdersWithAndWithoutAMark) {
  std::u16string units = u"abc";  // so that a block ends inside a pair, with or without the mark
  std::string expected = "abc";
  for (int i = 0; i < 60'000; ++i) {
    units += u"é€😀x";
    expected += "é€😀x";
  }
  for (const std::u16string& text : {units, u"\ufeff" + units}) {
    EXPECT_TRUE(*as_utf8(little_endian(text)) == expected);
    EXPECT_TRUE(*as_utf8(big_endian(text)) == expected);
  }
}

TEST(TextEncoding, MalformedUtf16IsNamed) {
  const auto error = [](const std::string& bytes) { return as_utf8(bytes).error().message; };
  const std::string start = little_endian(u"\ufeffab");
  EXPECT_EQ(error(start + "c"), "expected UTF-16, found half a character at the end");
  EXPECT_EQ(error(start + little_endian(u"\xd83d")), error(start + "c"));
  for (const char16_t half : {u'\xd83d', u'\xde00'})
    EXPECT_EQ(error(start + little_endian(std::u16string{half, u'c'})),
              "expected UTF-16, found half a surrogate pair");
  EXPECT_EQ(error(std::string("\xff\xfe\0\0", 4)), "expected UTF-8 or UTF-16, found UTF-32");
}

// A static program dies when it loads a converter that belongs to another C library.
TEST(TextEncoding, AHistoryInUtf16LoadsNoModuleOfTheSystem) {
  const auto history = parse_history(
      little_endian(u"\ufeffprocess,f,value,call,return\r\n0,write,é,1,2\r\n"), "ops.csv", {});
  ASSERT_TRUE(history) << history.error().message;
  EXPECT_EQ((*history)[0].argument(), Value("é"));
  std::ostringstream maps;
  maps << std::ifstream("/proc/self/maps").rdbuf();
  EXPECT_THAT(maps.str(), testing::HasSubstr("[stack]"));
  EXPECT_THAT(maps.str(), testing::Not(testing::HasSubstr("/gconv/UTF-16")));
}

TEST(TextEncoding, SettingsAndMappingsMayBeUtf16) {
  const std::string text = little_endian(u"\ufeff// mine\r\n{\"a\": [1, \"é\"]}\r\n");
  EXPECT_EQ(parse_config(text, "x.json")->to_json(), R"({"a":[1,"é"]})");
  EXPECT_EQ(locate_json(text, {"a", "1"}, false), "2:11");
  EXPECT_TRUE(RecordMapping::parse(little_endian(u"\ufeffkey=row\r\n"))->gives(FieldRole::kKey));
}

}  // namespace
}  // namespace assay::text_encoding_test
