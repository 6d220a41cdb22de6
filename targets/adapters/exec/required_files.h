// Where the files that a description requires are, on this machine and on SSH hosts.
#pragma once

#include <string>
#include <vector>

#include "targets/adapters/exec/description.h"

namespace assay::exec {

// Absolute. A `*` in a directory's name stands for the highest version that has the file.
// Unchanged if nothing matches, or if it is a name that PATH does not have.
std::string local_path(const std::string& path);

// The value of {path:NAME}. A node with a bin_dir is on an SSH host.
std::string path_on(const NodeInfo& node, const RequiredFile& file);

// For an SSH host: fails with the hint if the file is missing, and makes path_on() lead to it.
CommandSpec locate_on_host(const NodeInfo& node, const RequiredFile& file);

// `python` if it can import the module, or else python3 from PATH if that can. Empty if neither.
std::string python_with(const std::string& module, const std::string& python);

// Where it is on this machine.
std::string local_path(const RequiredFile& file);

std::string not_found(const RequiredFile& file);

}  // namespace assay::exec
