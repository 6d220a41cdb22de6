#pragma once

#include <string_view>

namespace assay::exec {

// The JSON Schema of target descriptions.
std::string_view description_schema();

}  // namespace assay::exec
