#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/test_history.h"
#include "checkers/testing/testing_verdicts.h"

namespace assay {
namespace {

using testing_verdicts::judged_by;
using testing_verdicts::outcomes_of;

constexpr const char* kConverges =
    R"({"nodes":["n1","n2"],"checkers":["durable"],"claims":{"read":"stale","converges":true}})";

std::string call(const char* node, const std::string& what, const char* type = "ok") {
  return fmt::format("0 invoke {0} @{1}\n0 {2} {0} @{1}\n", what, node, type);
}
std::string read(const char* node, const std::string& value, const char* more = "") {
  return fmt::format("1 invoke read k @{0} {2}\n1 ok read k {1} @{0}\n", node, value, more);
}
std::string ends_with(const std::string& value) {
  return read("n1", value, "phase=final") + read("n2", value, "phase=final");
}
std::string outcome(const std::string& script) {
  return outcomes_of(judged_by(durable_checker(), script, kConverges));
}

TEST(ContestedRegister, AnEarlierWriteMayWinUnlessTheLaterOneHadSeenIt) {
  const std::string first = call("n1", "write k 1");
  EXPECT_EQ(outcome(first + call("n2", "write k 2") + ends_with("1")), "");
  EXPECT_EQ(outcome(first + call("n1", "write k 2") + ends_with("1")), "outlived");
  EXPECT_EQ(outcome(first + call("n2", "cas k [1,2]") + ends_with("1")), "outlived");
  EXPECT_EQ(outcome(first + read("n2", "1") + call("n2", "delete k") + ends_with("1")),
            "undone-deletion");
  EXPECT_EQ(outcome(first + call("n1", "write k 2", "info") + ends_with("1")), "");
}

TEST(ContestedRegister, OnlyADeleteExplainsAnAbsence) {
  EXPECT_EQ(outcome(call("n1", "write k 1") + ends_with("null")), "outlived");
  EXPECT_EQ(outcome(call("n2", "delete k") + call("n1", "write k 1") + ends_with("null")), "");
}

TEST(ContestedRegister, DeletesMayBeatEveryConcurrentWrite) {
  const std::string recreated = call("n1", "delete k") + call("n1", "write k 1");
  EXPECT_EQ(outcome(recreated + ends_with("null")), "outlived");
  EXPECT_EQ(
      outcome(recreated + call("n2", "delete k") + call("n2", "write k 2") + ends_with("null")),
      "");
}

TEST(ContestedRegister, ARestartMayLoseWhatANodeHadOnlyReturned) {
  const std::string restart = R"(nemesis info start-kill
    nemesis info start-kill {"victims":["n2"],"installed":true,"bit":true}
    nemesis info stop-kill
    nemesis info stop-kill {"healed":true}
  )";
  const std::string rest = restart + call("n2", "write k 2") + ends_with("1");
  EXPECT_EQ(outcome(call("n1", "write k 1") + read("n2", "1") + rest), "");
  EXPECT_EQ(outcome(call("n2", "write k 1") + rest), "outlived");
}

TEST(ContestedRegister, ANodeWithoutAFinalReadMayStillHaveItsWrite) {
  EXPECT_EQ(outcome(call("n2", "write k 1") + read("n1", "null", "phase=final")), "");
}

struct SmallCall {
  std::string f, type;
  int node = 0, value = 0, expected = 0;  // 0: absent
  int begin = 0, end = 0;

  bool writes() const { return f != "read" && type != "fail"; }
};

std::string text_of(int value) { return value == 0 ? "null" : std::to_string(value); }

bool had_seen(const std::vector<SmallCall>& calls, const SmallCall& later, const SmallCall& write) {
  if (&later == &write || later.type != "ok") return false;
  if (write.type == "ok" && write.node == later.node && write.end < later.begin) return true;
  const auto is_source = [&](const SmallCall& one) {
    return one.writes() && one.value == write.value;
  };
  if (write.value == 0 || std::ranges::count_if(calls, is_source) > 1) return false;
  return (later.f == "cas" && later.expected == write.value) ||
         std::ranges::any_of(calls, [&](const SmallCall& one) {
           return one.f == "read" && one.type == "ok" && one.value == write.value &&
                  one.node == later.node && one.end < later.begin;
         });
}

// Tries each subset of the unknown writes, and each order in which a write follows what it had
// seen.
bool can_end_with(const std::vector<SmallCall>& calls, int value) {
  for (unsigned lost = 0; lost < 1U << calls.size(); ++lost) {
    std::vector<size_t> order;
    bool is_possible = true;
    for (size_t i = 0; i < calls.size(); ++i) {
      const bool is_lost = (lost >> i & 1U) != 0;
      is_possible &= !is_lost || calls[i].type == "info";
      if (calls[i].writes() && !is_lost) order.push_back(i);
    }
    for (bool more = is_possible; more; more = std::ranges::next_permutation(order).found) {
      bool fits = (order.empty() ? 0 : calls[order.back()].value) == value;
      for (size_t a = 0; fits && a < order.size(); ++a)
        for (size_t b = a + 1; b < order.size(); ++b)
          fits &= !had_seen(calls, calls[order[a]], calls[order[b]]);
      if (fits) return true;
    }
  }
  return false;
}

bool is_delete(const SmallCall& call) { return call.writes() && call.value == 0; }

bool had_seen_delete(const std::vector<SmallCall>& calls, const SmallCall& write,
                     const SmallCall& deletion);

// Whether a value that the node had returned before the sighting had seen the delete.
// NOLINTNEXTLINE(misc-no-recursion): each step goes to an earlier write
bool was_replaced(const std::vector<SmallCall>& calls, const SmallCall& sighting,
                  const SmallCall& deletion) {
  for (const SmallCall& read : calls) {
    if (read.f != "read" || read.type != "ok" || read.value == 0) continue;
    if (read.node != sighting.node || read.end > sighting.begin) continue;
    const auto is_source = [&](const SmallCall& one) {
      return one.writes() && one.value == read.value;
    };
    if (std::ranges::count_if(calls, is_source) == 1 &&
        had_seen_delete(calls, *std::ranges::find_if(calls, is_source), deletion))
      return true;
  }
  return false;
}

// NOLINTNEXTLINE(misc-no-recursion): as above
bool absence_shows(const std::vector<SmallCall>& calls, const SmallCall& sighting,
                   const SmallCall& deletion) {
  const auto is_earlier_value = [&](const SmallCall& one) {
    return one.f == "read" && one.type == "ok" && one.value != 0 && one.node == sighting.node &&
           one.end < sighting.begin;
  };
  for (const SmallCall& other : calls)
    if (is_delete(other) && &other != &deletion && other.begin < sighting.end &&
        !was_replaced(calls, sighting, other))
      return false;
  return deletion.end < sighting.end && std::ranges::any_of(calls, is_earlier_value);
}

// NOLINTNEXTLINE(misc-no-recursion): as above
bool had_seen_delete(const std::vector<SmallCall>& calls, const SmallCall& write,
                     const SmallCall& deletion) {
  if (write.type != "ok" || deletion.type != "ok") return false;
  if (had_seen(calls, write, deletion)) return true;
  if (write.f == "cas" && write.expected == 0 && absence_shows(calls, write, deletion)) return true;
  for (const SmallCall& one : calls) {
    if (one.begin >= write.begin || one.type != "ok" || is_delete(one)) continue;
    if (one.writes() ? had_seen(calls, write, one) && had_seen_delete(calls, one, deletion)
                     : one.value == 0 && one.node == write.node && one.end < write.begin &&
                           absence_shows(calls, one, deletion))
      return true;
  }
  return false;
}

// As in a map in which a delete removes every write that has not seen it. That allows an absence
// wherever some order does.
bool can_deletes_win(const std::vector<SmallCall>& calls) {
  return std::ranges::all_of(calls, [&](const SmallCall& write) {
    return !write.writes() || write.type != "ok" ||
           std::ranges::any_of(calls, [&](const SmallCall& one) {
             return is_delete(one) && (is_delete(write) || !had_seen_delete(calls, write, one));
           });
  });
}

// Reads and comparisons find only values whose write has begun.
std::vector<SmallCall> draw_calls(Rng& rng) {
  std::vector<SmallCall> calls;
  for (int i = 0, count = static_cast<int>(rng.between(1, 6)); i < count; ++i) {
    const char* const fs[] = {"read", "write", "write", "cas", "delete"};
    const char* const types[] = {"ok", "ok", "ok", "info", "fail"};
    SmallCall one{fs[rng.below(5)], types[rng.below(5)], static_cast<int>(rng.between(1, 2))};
    const SmallCall source = calls.empty() ? SmallCall() : calls[rng.below(calls.size())];
    one.expected = source.writes() ? source.value : 0;
    const int written = rng.chance(1, 4) && one.f == "write" ? 9 : i + 1;
    one.value = one.f == "read" ? one.expected : one.f == "delete" ? 0 : written;
    one.begin = 10 * i;
    one.end = 10 * (i + static_cast<int>(rng.below(3))) + i + 1;
    calls.push_back(one);
  }
  return calls;
}

std::string script_of(const std::vector<SmallCall>& calls) {
  std::map<int, std::string> lines;
  for (size_t i = 0; i < calls.size(); ++i) {
    const SmallCall& one = calls[i];
    const std::string value = one.f == "cas"
                                  ? fmt::format("[{},{}]", text_of(one.expected), one.value)
                                  : text_of(one.value);
    lines[one.begin] = fmt::format("{} invoke {} k {} @n{}\n", 10 + i, one.f,
                                   one.f == "read" ? "" : value, one.node);
    lines[one.end] = fmt::format("{} {} {} k {} @n{}\n", 10 + i, one.type, one.f, value, one.node);
  }
  std::string script;
  for (const auto& [time, line] : lines) script += line;
  return script;
}

TEST(ContestedRegister, AgreesWithBruteForce) {
  constexpr int kHistories = 20'000;
  int valid = 0;
  for (uint64_t seed = 1; seed <= kHistories; ++seed) {
    Rng rng(seed);
    const std::vector<SmallCall> calls = draw_calls(rng);
    const int last = rng.chance(1, 8) ? 0 : calls[rng.below(calls.size())].value;
    const std::string script = script_of(calls) + ends_with(text_of(last));
    const bool is_possible = last == 0 ? can_deletes_win(calls) : can_end_with(calls, last);
    valid += is_possible;
    ASSERT_EQ(outcome(script).empty(), is_possible) << "seed " << seed << "\n" << script;
  }
  EXPECT_THAT(valid, testing::AllOf(testing::Gt(kHistories / 5), testing::Lt(kHistories * 9 / 10)));
}

}  // namespace
}  // namespace assay
