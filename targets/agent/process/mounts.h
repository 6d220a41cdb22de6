// Mount namespaces, for a process with one thread. All of these set errno when they fail.
#pragma once

#include <string>

#include "targets/agent/fd.h"

namespace assay::agent {

// A new one, from which no mount propagates to the machine.
bool enter_mount_namespace();

// A copy of what is at `path`, with the mounts below it. It can be attached in another namespace.
Fd clone_tree(const std::string& path);
// Creates the mount point if it is missing.
bool attach_tree(const Fd& tree, const std::string& path);
bool make_read_only(const std::string& mount_point);

bool mount_memory(const std::string& path, const char* options, const char* name = "tmpfs");
// As `mkdir -p`, with mode 755 whatever the umask.
bool make_directories(const std::string& path);

}  // namespace assay::agent
