#pragma once

#include <string_view>

namespace assay {

// The commit that this program was built from. CMake generates the definition.
std::string_view build_commit();

}  // namespace assay
