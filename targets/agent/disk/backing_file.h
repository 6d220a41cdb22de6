// Access to the real files below the FUSE mount. The working directory is the data folder.
#pragma once

#include <sys/stat.h>

#include <memory>
#include <string>

#include "targets/agent/fd.h"

namespace assay::agent {

// A name in an open directory. It stays valid when the directory is renamed.
struct DirectoryEntry {
  std::shared_ptr<const Fd> directory;
  std::string name;

  std::string path() const { return proc_path(directory->get()) + "/" + name; }
  std::string label() const;  // relative to the data folder
};

// Zeros if the call fails. Links are not followed.
struct stat stat_of_fd(int fd);
struct stat stat_of_path(const std::string& path);

// Relative to the data folder, which is "."; empty if the file has no name there.
std::string label_of(int fd);

// Shorter at the end of the file.
std::string read_range(int fd, off_t at, size_t size);

}  // namespace assay::agent
