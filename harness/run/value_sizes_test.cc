#include "harness/run/value_sizes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/history/history_io.h"
#include "checkers/history/vocabulary.h"
#include "checkers/history/watch_value.h"
#include "checkers/testing/testing_paths.h"
#include "harness/plan/plan.h"
#include "workloads/churn.h"

namespace assay {
namespace {

class ValueSizesTest : public testing::Test {
 protected:
  static Op op(Symbol function, std::string_view key, const Value& value = {}) {
    return {.f = function, .key = Symbol(key), .value = value};
  }
  Value write(std::string_view key, const Value& value) {
    return sizes_.encode(op(f::write, key, value)).value;
  }
  Value answer(Symbol function, std::string_view key, const Value& stored) const {
    return sizes_.decode(op(function, key), op(function, key, stored)).value;
  }

  static constexpr size_t kLimit = 100'000, kBudget = 1'000'000;
  ValueSizes sizes_{kLimit, Rng(1), kBudget};
};

TEST_F(ValueSizesTest, SizesRangeFromEmptyToTheLimitAndAverageLittle) {
  EXPECT_EQ(write(kLargeValueKey, 1).to_json().size(), kLimit);
  size_t empty = 0, kilobytes = 0, total = 0;
  for (int i = 0; i < 2000; ++i) {
    const Value stored = write("k", i);
    empty += stored == Value("");
    kilobytes += stored.to_json().size() > 1024;
    total += stored.to_json().size();
  }
  EXPECT_EQ(empty, 1u);  // two values of one key must not share a text
  EXPECT_GT(kilobytes, 20u);
  EXPECT_LT(total / 2000, 250u);
}

TEST_F(ValueSizesTest, TheKeptKeysGetTheRareSizes) {
  EXPECT_GT(write(kKeptLargeKey, 1).as_text().size(), 64u << 10);
  EXPECT_GE(write(kKeptMediumKey, 1).to_json().size(), 8u << 10);
}

TEST_F(ValueSizesTest, TheMappingIsStableAndReversibleBeyondTheBudget) {
  std::vector<Value> stored(12'000);
  size_t total = 0;
  for (int i = 0; i < std::ssize(stored); ++i) stored[i] = write("k", i);
  for (int i = 0; i < std::ssize(stored); ++i) {
    ASSERT_EQ(answer(f::read, "k", stored[i]), Value(i));
    ASSERT_EQ(sizes_.encode(op(f::cas, "k", Value::pair(i, {}))).value, Value::pair(stored[i], {}));
    total += stored[i].to_json().size();
  }
  EXPECT_LT(total, kBudget);
  EXPECT_EQ(answer(f::read, "k", write("k", "")), Value(""));
}

TEST_F(ValueSizesTest, DamageReadsBackAsItsDescription) {
  std::string text(write(kLargeValueKey, 7).as_text());
  EXPECT_THAT(answer(f::read, "other", text).to_json(), testing::HasSubstr("never written"));
  EXPECT_EQ(answer(f::read, kLargeValueKey, "").as_text(),
            "damaged value: 0 bytes never written to this key");
  EXPECT_EQ(answer(f::read, kLargeValueKey, '"' + text.substr(0, 4095)).as_text(),
            "damaged value 7: wrote 99998 bytes, read 4095, first difference at byte 4095");
  text[70'000] ^= 1;
  EXPECT_EQ(answer(f::read, kLargeValueKey, text).as_text(),
            "damaged value 7: wrote 99998 bytes, read 99998, first difference at byte 70000");
  EXPECT_NE(answer(f::read, kLargeValueKey, 7), Value(7));
}

TEST_F(ValueSizesTest, CoversTransactionsListsAndWatches) {
  const Op txn = op(f::txn, "", *parse_value(R"([["w", "k", "v"]])"));
  const Op sent = sizes_.encode(txn);
  const Value stored = sent.value.as_array()[0].as_array()[2];
  EXPECT_NE(stored, Value("v"));
  EXPECT_EQ(sizes_.decode(txn, sent).value, txn.value);
  const auto rows = [](const Value& v) { return Value::array({Value::array({"k", v, 3})}); };
  EXPECT_EQ(answer(f::list, "", rows(stored)), rows("v"));
  const auto events = [](const Value& v) {
    WatchSeen seen;
    seen.events.push_back({3, Symbol("k"), false, v, WatchedEvent::Before{2, v}});
    return to_value(seen);
  };
  EXPECT_EQ(answer(f::watch, "", events(stored)), events("v"));
}

TEST_F(ValueSizesTest, WhatIsLeftOutIsReportedAsNotTested) {
  TestSpec spec;
  spec.vary_values = true;
  spec.target = "memory";
  auto limited = make_plan(spec);
  ASSERT_TRUE(limited.ok());
  EXPECT_NE(plan_value_sizes(*limited), nullptr);
  EXPECT_THAT(untested_value_sizes(*limited).value_or(""),
              testing::StartsWith("values over 64 KiB"));
  spec.target = source_dir() + "/targets/adapters/examples/copies/copies.json";
  auto unstated = make_plan(spec);
  ASSERT_TRUE(unstated.ok());
  EXPECT_EQ(plan_value_sizes(*unstated), nullptr);
  EXPECT_THAT(untested_value_sizes(*unstated).value_or(""), testing::HasSubstr("states no limit"));
}

}  // namespace
}  // namespace assay
