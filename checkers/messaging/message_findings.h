// The violations that the checkers of logs and queues report.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/findings.h"

namespace assay {

// Values of Anomaly::variant.
namespace message_variant {
inline constexpr std::string_view kLost = "lost";
inline constexpr std::string_view kDuplicate = "duplicate";
inline constexpr std::string_view kReordered = "reordered";
inline constexpr std::string_view kAborted = "aborted";
inline constexpr std::string_view kUnwritten = "unwritten";
inline constexpr std::string_view kOffsetReused = "offset-reused";
inline constexpr std::string_view kDivergence = "divergence";
inline constexpr std::string_view kSkipped = "skipped";
inline constexpr std::string_view kStale = "stale";
}  // namespace message_variant

inline constexpr uint32_t kNoOperation = UINT32_MAX;

// `operations` may hold kNoOperation and repeats. The witness gets a line for each of the others.
Finding message_finding(const History& history, std::string_view variant, std::string anomaly,
                        std::string headline, std::vector<uint32_t> operations);

// A message as a sentence shows it.
std::string message_text(const Value& message);

}  // namespace assay
