#include "targets/encoding/base64.h"

#include <gtest/gtest.h>

namespace assay {
namespace {

TEST(Base64, EncodesTheVectorsOfRfc4648) {
  const std::pair<const char*, const char*> cases[] = {{"", ""},
                                                       {"f", "Zg=="},
                                                       {"fo", "Zm8="},
                                                       {"foo", "Zm9v"},
                                                       {"foob", "Zm9vYg=="},
                                                       {"fooba", "Zm9vYmE="},
                                                       {"foobar", "Zm9vYmFy"}};
  for (const auto& [bytes, text] : cases) {
    EXPECT_EQ(encode_base64(bytes), text);
    EXPECT_EQ(std::get<std::string>(decode_base64(text)), bytes);
  }
}

TEST(Base64, EveryStringOfBytesComesBack) {
  std::string bytes;
  for (int i = 0; i < 300; ++i) {
    EXPECT_EQ(std::get<std::string>(decode_base64(encode_base64(bytes))), bytes);
    bytes.push_back(static_cast<char>(i * 37));
  }
}

TEST(Base64, ErrorsNameTheByteThatGoNames) {
  // Checked against Go 1.19's base64.StdEncoding (see testdata/gateway.txt).
  const std::pair<const char*, size_t> cases[] = {{"!!", 0},  {"YQ", 0},     {"YWI-", 3},
                                                  {"YQ=", 3}, {"YQ=A", 2},   {"YQ==Y", 4},
                                                  {"=", 0},   {"YWJjZA", 4}, {"Y===", 1}};
  for (const auto& [text, at] : cases) {
    const auto decoded = decode_base64(text);
    ASSERT_TRUE(std::holds_alternative<BadBase64>(decoded)) << text;
    EXPECT_EQ(std::get<BadBase64>(decoded).at, at) << text;
  }
}

TEST(Base64, StrictDecodingRejectsLineBreaksAndMalformedText) {
  EXPECT_EQ(decode_base64_strict(""), "");
  EXPECT_EQ(decode_base64_strict("Zm9vYg=="), "foob");
  for (const char* text : {"Z", "Zg=", "Z===", "Zg==Zg==", "Zm9!", "Zm9\n", "Zm9v\n", "Zm\r9v"})
    EXPECT_FALSE(decode_base64_strict(text).has_value()) << text;
}

TEST(Base64, LineBreaksAreSkipped) {
  EXPECT_EQ(std::get<std::string>(decode_base64("Zm\r\n9v\nYg=\n=\n")), "foob");
}

}  // namespace
}  // namespace assay
