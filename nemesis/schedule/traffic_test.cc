#include "nemesis/schedule/traffic.h"

#include <gtest/gtest.h>

#include "checkers/history/message_calls.h"
#include "checkers/history/txn_steps.h"

namespace assay {
namespace {

TEST(Probes, ReadWhatAChangeHasWritten) {
  const auto probe = [](Symbol what, const Value& value) {
    const auto read =
        probe_of({.f = what, .key = Symbol(is_multi_step(what) ? "" : "k"), .value = value});
    return read ? Value::array({read->f, read->key, read->value}).to_json() : "none";
  };
  EXPECT_EQ(probe(f::write, 1), R"(["read","k",null])");
  EXPECT_EQ(probe(f::log_append, 7), R"(["log-poll","k",7])");
  EXPECT_EQ(probe(f::list_txn, Value::array({read_step("a"), write_step(f::list_txn, "b", 1)})),
            R"(["list-txn","",[["r","b",null]]])");
  EXPECT_EQ(probe(f::enqueue, 1), "none");
}

}  // namespace
}  // namespace assay
