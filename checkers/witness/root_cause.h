// Marks a violation that identifies the faulty operation, where other checkers may only see its
// consequences. Reports lead with such a violation.
#pragma once

#include <algorithm>
#include <string_view>

#include "checkers/checker.h"

namespace assay {

namespace fact {
inline constexpr std::string_view kRootCause = "root cause";
}  // namespace fact

inline bool names_root_cause(const Verdict& verdict) {
  return std::any_of(verdict.facts.begin(), verdict.facts.end(),
                     [](const auto& entry) { return entry.first == fact::kRootCause; });
}

}  // namespace assay
