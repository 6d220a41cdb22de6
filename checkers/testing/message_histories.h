// Small random histories, and a brute-force search for an order that explains one.
#pragma once

#include <algorithm>
#include <functional>
#include <vector>

#include "checkers/base/rng.h"
#include "checkers/history/history_io.h"

namespace assay::messaging {

struct Call {
  Symbol f;
  Value argument, result;
  OpType type = OpType::kOk;
  int64_t invoked = 0, effect = 0, returned = 0;  // no two calls share a time
  bool is_final = false;

  bool precedes(const Call& other) const {
    return type != OpType::kInfo && returned < other.invoked;
  }
};

// Overlapping calls without names, in the order of their effects.
inline std::vector<Call> random_calls(int count, Rng& rng) {
  constexpr int64_t kTick = 64;
  std::vector<Call> calls(count);
  for (int i = 0; i < count; ++i) {
    calls[i].effect = (i + 4) * kTick + kTick / 2 + i;
    calls[i].invoked = (i + 4 - rng.between(0, 2) * rng.between(0, 2)) * kTick + i;
    calls[i].returned = (i + 4 + rng.between(0, 2) * rng.between(0, 2)) * kTick + kTick * 3 / 4 + i;
    if (rng.chance(1, 5)) calls[i].type = rng.chance(1, 3) ? OpType::kFail : OpType::kInfo;
  }
  return calls;
}

inline History history_of_calls(const std::vector<Call>& calls, const std::string& header) {
  std::vector<Op> lines;
  for (const Call& call : calls) {
    const Op invocation{.time = {call.invoked},
                        .process = {std::ssize(lines)},
                        .f = call.f,
                        .key = Symbol("k"),
                        .value = call.argument,
                        .extra = call.is_final ? *parse_value(R"({"phase":"final"})") : Value()};
    lines.insert(lines.end(), {invocation, complete(invocation, call.type)});
    lines.back().time = {call.returned};
    if (call.type == OpType::kOk) lines.back().value = call.result;
  }
  std::ranges::sort(lines, {}, &Op::time);
  std::string text = header_line(*parse_value(header));
  for (const Op& line : lines) append_line(text, line);
  return std::move(*parse_history(text));
}

// Whether all successful calls, and some with unknown outcomes, have an order in which each is a
// step of the model. `step` gives the states that a call can lead to.
template <typename State>
struct Oracle {
  std::function<std::vector<State>(const State&, const Call&)> step;
  std::function<bool(const Call&)> may_be_stale = [](const Call&) { return false; };

  bool explains(const std::vector<Call>& left, const State& state) const {
    if (std::ranges::count(left, OpType::kOk, &Call::type) == 0) return true;
    for (size_t i = 0; i < left.size(); ++i) {
      const auto comes_first = [&](const Call& other) {
        return other.type == OpType::kOk && other.precedes(left[i]);
      };
      if (left[i].type == OpType::kFail ||
          (!may_be_stale(left[i]) && std::ranges::any_of(left, comes_first)))
        continue;
      std::vector<Call> rest = left;
      rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(i));
      for (const State& next : step(state, left[i]))
        if (explains(rest, next)) return true;
    }
    return false;
  }
};

}  // namespace assay::messaging
