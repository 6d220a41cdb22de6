#include "harness/run/value_padding.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace assay {
namespace {

TEST(ValuePadding, PadsAnyNumberOfValuesWithoutKeepingThem) {
  const ValuePadding padding(8192, Rng(1));
  const Symbol key("k");
  const uint64_t before = symbol_bytes();
  for (int value = 0; value < 1000; ++value) {
    const Value stored = padding.encode(key, value);
    ASSERT_THAT(stored.to_json().size(), testing::AllOf(testing::Gt(8100u), testing::Le(8192u)));
    ASSERT_EQ(padding.decode(key, stored), Value(value));
  }
  EXPECT_EQ(symbol_bytes(), before);
  EXPECT_EQ(padding.decode(key, padding.encode(key, {})), Value());
}

TEST(ValuePadding, DamageReadsAsAValueThatNobodyWrote) {
  const ValuePadding padding(132, Rng(1));
  const Symbol key("k");
  const Value stored = padding.encode(key, 7);
  std::string filler(stored.as_array()[1].as_text());
  filler[40] = '!';
  EXPECT_EQ(padding.decode(key, Value::pair(7, filler)).as_text(),
            "damaged value 7: wrote 100 bytes of padding, read 100, first difference at byte 40");
  EXPECT_THAT(std::string(padding.decode(key, stored.to_json().substr(0, 50)).as_text()),
              testing::StartsWith("damaged value: 50 bytes"));
}

}  // namespace
}  // namespace assay
