// Where operations rarely overlap, as on each of many keys, the order of invocation is almost a
// linearization. This tries it, with a little backtracking and none of a search's preparation. It
// can only prove that a history is valid.
#pragma once

#include <algorithm>
#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "checkers/linearizable/register/key_history.h"

namespace assay::linearizable {

// `order` holds the indexes of the operations that must take effect, in order of invocation. If the
// result is true, it is a linearization. `step(state, index)` applies an operation to the state,
// and is false if it does not fit.
template <typename State, typename Step>
bool first_fit(std::span<const KeyOp> ops, std::vector<uint32_t>& order, State state,
               const std::function<bool()>& exhausted, const Step& step) {
  struct Choice {
    State before;
    uint32_t offset;  // of the operation among those that were not placed yet
  };
  constexpr size_t kKept = 64;  // choices that it can undo
  Choice choices[kKept];
  size_t placed = 0, furthest = 0, work = 0;
  for (uint32_t first = 0; placed < order.size();) {
    const auto rest = std::span(order).subspan(placed);
    Position deadline = kOpen;
    State next = state;
    uint32_t offset = 0;
    bool fits = false;
    for (; offset < rest.size() && ops[rest[offset]].call < deadline; ++offset, ++work) {
      fits = offset >= first && step(next = state, rest[offset]);
      if (fits) break;
      deadline = std::min(deadline, ops[rest[offset]].ret);
    }
    if (work > 100 + 4 * furthest) return false;
    if (placed % 4096 == 4095 && exhausted && exhausted()) return false;
    if (fits) {
      choices[placed++ % kKept] = {std::exchange(state, next), offset};
      for (; offset > 0; --offset) std::swap(rest[offset], rest[offset - 1]);
      furthest = std::max(furthest, placed);
      first = 0;
      continue;
    }
    if (placed == 0 || furthest - placed == kKept) return false;
    const Choice& undone = choices[--placed % kKept];
    for (size_t i = placed; i < placed + undone.offset; ++i) std::swap(order[i], order[i + 1]);
    state = undone.before;
    first = undone.offset + 1;
  }
  return true;
}

}  // namespace assay::linearizable
