// The one way to report a name that matches nothing.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace assay {

// Without case, separators and a plural's s.
std::string name_stem(std::string_view name);

// By edit distance; empty if there is no valid name.
std::string nearest_name(std::string_view name, const std::vector<std::string>& valid);
bool is_likely_typo(std::string_view name, std::string_view meant);

// ` (did you mean "certify"?)`; empty unless it is a likely typo.
std::string did_you_mean(std::string_view name, const std::vector<std::string>& valid);

// `logs: "sever.log" matches no file; the nearest is "server.log"`
std::string unmatched_name(std::string_view where, std::string_view name, std::string_view what,
                           const std::vector<std::string>& valid);

}  // namespace assay
