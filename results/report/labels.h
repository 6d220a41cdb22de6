// Display labels for names that the JSON formats fix.
#pragma once

#include <string>
#include <string_view>

namespace assay::report {

// The label of a verdict's count or fact: "partition bit" is shown as "partition took effect".
// A name without a label is returned unchanged.
std::string display_label(std::string_view name);

}  // namespace assay::report
