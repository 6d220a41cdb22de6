// What the harness needs to know about the churn workload.
#pragma once

#include <string_view>

namespace assay {

inline constexpr std::string_view kChurnName = "churn";

// Churn keeps a value in this key for half of the time. --vary-values gives it the largest values:
// on any other key they would stay and slow down every snapshot.
inline constexpr std::string_view kLargeValueKey = "large";

// Churn writes these keys at the start and never again. --vary-values gives them the sizes that are
// too rare on other keys, so that every snapshot and every restart meets those.
inline constexpr std::string_view kKeptMediumKey = "medium-kept", kKeptLargeKey = "large-kept";

inline bool is_sized_key(std::string_view key) {
  return key == kLargeValueKey || key == kKeptMediumKey || key == kKeptLargeKey;
}

}  // namespace assay
