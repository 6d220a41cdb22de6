// A store with groups, made of one target for each kind of group.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "targets/api/target.h"

namespace assay::exec {

using TargetsByKind = std::map<std::string, std::unique_ptr<Target>>;

// Each part has daemons, and all agree in their name, claims, operations, ports and custom faults.
std::unique_ptr<Target> grouped_target(std::vector<NodeGroup> groups, TargetsByKind parts);

}  // namespace assay::exec
