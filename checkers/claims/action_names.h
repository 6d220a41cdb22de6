// The names that a description cannot give to an action. The table is in fault_traits.cc.
#pragma once

#include <string_view>

namespace assay {

// Frozen, so that a later built-in fault makes no description invalid.
bool is_reserved_action_name(std::string_view kind);

}  // namespace assay
