// Values of Anomaly::variant in the checkers `api` and `lease`.
#pragma once

#include <string_view>

namespace assay::api_variant {

inline constexpr std::string_view kRead = "read";
inline constexpr std::string_view kWrite = "write";
inline constexpr std::string_view kComparison = "comparison";
inline constexpr std::string_view kRevision = "revision";
inline constexpr std::string_view kStaleRead = "stale-read";
inline constexpr std::string_view kCompaction = "compaction";
inline constexpr std::string_view kWatch = "watch";

inline constexpr std::string_view kEarlyExpiry = "early-expiry";
inline constexpr std::string_view kRevived = "revived";
inline constexpr std::string_view kKeys = "keys";
inline constexpr std::string_view kOverdue = "overdue";

}  // namespace assay::api_variant
