// The writes with which a run ends, after its final reads. Each invocation names its purpose in the
// extra field "audit".
#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "checkers/base/value.h"

namespace assay {

enum class AuditWrite : uint8_t { kOldKey, kMatchingCas, kLargestValue };
inline constexpr std::array<std::string_view, 3> kAuditWriteNames = {"old-key", "matching-cas",
                                                                     "largest-value"};

// --vary-values gives this key's values the size that the store claims.
inline constexpr std::string_view kLargestValueKey = "limit";

// The phase of the reads that follow the audit's actions. They are no final reads, which they would
// replace, because an action may repair what those found.
inline constexpr std::string_view kAfterActions = "after-actions";

// No store claims to take its largest value within the timeout, but it must not keep refusing it.
inline bool mostly_timed_out(int timeouts, int attempts) {
  return timeouts > 0 && timeouts * 2 >= attempts;
}

inline Value audit_extra(AuditWrite purpose) {
  return Value::object({{Symbol("audit"), kAuditWriteNames.at(static_cast<size_t>(purpose))}});
}

inline std::optional<AuditWrite> audit_write_in(const Value& invoke_extra) {
  const std::string_view name = invoke_extra.text_or("audit", "");
  for (size_t i = 0; i < kAuditWriteNames.size(); ++i)
    if (kAuditWriteNames.at(i) == name) return static_cast<AuditWrite>(i);
  return std::nullopt;
}

}  // namespace assay
