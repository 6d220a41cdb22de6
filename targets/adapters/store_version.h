// The version of a store's programs on this machine.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "targets/api/node.h"

namespace assay {

// The first line that the command prints. It runs once per suite.
Result<std::string> printed_version(const CommandSpec& command);

using Version = std::vector<int64_t>;  // compares as versions do
// From the first word such as "3.5.30", "v1.34.0" or "10.11.8-MariaDB".
std::optional<Version> version_in(std::string_view text);

// An error if the command prints an older version. One that prints none is not refused, because it
// may be a wrapper.
Result<void> check_version(std::string_view store, const CommandSpec& command,
                           std::string_view oldest);

}  // namespace assay
