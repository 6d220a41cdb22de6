// The texts of harness/experiment/definitions/*.json, as the build put them into the program (cmake/modules.cmake).
#pragma once

#include <string_view>
#include <utility>
#include <vector>

namespace assay {

// File name and text, in the order of the names.
const std::vector<std::pair<std::string_view, std::string_view>>& experiment_files();

}  // namespace assay
