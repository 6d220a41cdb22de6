// What a line of a node's log can mean: the "finding" of the observer line "log".
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace assay {

inline constexpr std::string_view kGraveFindings[] = {"panic", "assertion", "corruption",
                                                      "data loss", "sanitizer"};
inline constexpr std::string_view kFatalError = "fatal";  // grave if the node runs on
inline constexpr std::string_view kNoteFinding = "note";  // only shown

inline std::vector<std::string> finding_kinds() {
  std::vector<std::string> all(std::begin(kGraveFindings), std::end(kGraveFindings));
  all.emplace_back(kFatalError);
  all.emplace_back(kNoteFinding);
  return all;
}

// An observer line {"count"}: the assertions of an SDK that the nodes have evaluated.
inline constexpr std::string_view kAssertionsLine = "assertions";

}  // namespace assay
