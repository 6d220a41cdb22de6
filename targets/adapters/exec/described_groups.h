// The members "groups" and "layouts" of a description. JSON arguments have passed the description's
// schema.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checkers/claims/topology.h"

namespace assay::exec {

using ReportMistake =
    std::function<void(const std::vector<std::string>& path, const std::string& message)>;

// In the description's order, each shard on its own. None after a mistake.
std::vector<NodeGroup> described_groups(const Value& description, const ReportMistake& wrong);

// The description as the nodes of one kind of group see it: with that group's members in place of
// those at the top, except for "bootstrap".
Value description_for_group(const Value& description, const std::string& kind);

inline constexpr const char* kLayoutOption = "layout";

// The description with one layout's members in place of those at the top, that layout's claims
// added, and the option that chooses among the layouts.
Value description_for_layout(const Value& description, const std::string& name);

}  // namespace assay::exec
