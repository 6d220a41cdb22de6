// What the harness needs to know about the churn workload.
#pragma once

#include <string_view>

namespace assay {

inline constexpr std::string_view kChurnName = "churn";

// Churn writes this key every few seconds, reads it a few times and deletes it. --vary-values gives
// it the largest values: on any other key they would stay and slow down every snapshot.
inline constexpr std::string_view kLargeValueKey = "large";

}  // namespace assay
