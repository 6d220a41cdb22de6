// Finds the credentials in a description's own text, which reports show and cannot leave out whole.
// It knows them by the name or the place that they have, so it cannot find every one.
#pragma once

#include <string_view>
#include <vector>

namespace assay {

// Such as `password` or `db.api-key`.
bool names_secret(std::string_view name);

// The parts of a command, script or configuration file that stand where credentials do, in order.
std::vector<std::string_view> secret_parts(std::string_view text);

}  // namespace assay
