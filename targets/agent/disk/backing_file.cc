#include "targets/agent/disk/backing_file.h"

#include <algorithm>
#include <filesystem>

namespace assay::agent {

std::string DirectoryEntry::label() const {
  const std::string parent = label_of(directory->get());
  return parent == "." ? name : parent + "/" + name;
}

struct stat stat_of_fd(int fd) {
  struct stat info {};
  ::fstat(fd, &info);
  return info;
}

struct stat stat_of_path(const std::string& path) {
  struct stat info {};
  ::lstat(path.c_str(), &info);
  return info;
}

std::string label_of(int fd) {
  if (stat_of_fd(fd).st_nlink == 0) return "";
  std::error_code ignored;
  const std::string label =
      std::filesystem::read_symlink(proc_path(fd), ignored)
          .lexically_relative(std::filesystem::read_symlink("/proc/self/cwd", ignored));
  return label.starts_with("../") ? "" : label;
}

std::string read_range(int fd, off_t at, size_t size) {
  std::string bytes(size, 0);
  bytes.resize(std::max<ssize_t>(::pread(fd, bytes.data(), size, at), 0));
  return bytes;
}

}  // namespace assay::agent
