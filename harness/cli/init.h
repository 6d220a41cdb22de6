// assay init: writes a working description, client and stand-in store.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace assay {

enum class ClientLanguage : uint8_t { kPython, kGo, kJava };

struct InitOptions {
  ClientLanguage language = ClientLanguage::kPython;
  std::optional<std::string> image;  // the description runs it instead of the stand-in store
  bool workload = false;             // also write a workload program
};

// Creates `folder`, whose last component names the store. Returns the exit code.
int init_verb(const std::string& folder, const InitOptions& options);

// Names and texts of targets/adapters/examples/starter and of the client libraries, embedded by the
// build.
const std::vector<std::pair<std::string_view, std::string_view>>& starter_files();

}  // namespace assay
