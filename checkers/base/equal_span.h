#pragma once

#include <algorithm>
#include <span>

namespace assay {

// As std::ranges::equal_range, whose result Clang 14 cannot compile with libstdc++ 12.
template <class Sorted, class Key, class Projection>
auto equal_span(const Sorted& sorted, const Key& key, Projection key_of) {
  return std::span(std::ranges::lower_bound(sorted, key, {}, key_of),
                   std::ranges::upper_bound(sorted, key, {}, key_of));
}

}  // namespace assay
