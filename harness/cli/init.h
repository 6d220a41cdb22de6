// assay init: writes a working description, client and stand-in store.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace assay {

enum class ClientLanguage : uint8_t { kPython, kGo };

// Creates `folder`, whose last component names the store. With an image, the description runs that
// instead of the stand-in store. Returns the exit code.
int init_verb(const std::string& folder, ClientLanguage language,
              const std::optional<std::string>& image);

// Names and texts of targets/adapters/examples/starter and of the client libraries, embedded by the
// build.
const std::vector<std::pair<std::string_view, std::string_view>>& starter_files();

}  // namespace assay
