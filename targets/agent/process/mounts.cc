#include "targets/agent/process/mounts.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <cerrno>
#include <filesystem>

namespace assay::agent {

bool enter_mount_namespace() {
  return ::unshare(CLONE_NEWNS) == 0 &&
         ::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) == 0;
}

Fd clone_tree(const std::string& path) {
  return Fd(::open_tree(AT_FDCWD, path.c_str(), OPEN_TREE_CLONE | O_CLOEXEC | AT_RECURSIVE));
}

bool attach_tree(const Fd& tree, const std::string& path) {
  struct stat root {};
  if (::fstat(tree.get(), &root) != 0) return false;
  if (S_ISDIR(root.st_mode)) {
    if (!make_directories(path)) return false;
  } else if (!make_directories(std::filesystem::path(path).parent_path()) ||
             (::mknod(path.c_str(), S_IFREG | 0644, 0) != 0 && errno != EEXIST)) {
    return false;
  }
  return ::move_mount(tree.get(), "", AT_FDCWD, path.c_str(),
                      MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_SYMLINKS) == 0;
}

bool make_read_only(const std::string& mount_point) {
  struct statvfs now {};
  if (::statvfs(mount_point.c_str(), &now) != 0) return false;
  // A user namespace may not clear these.
  const unsigned long kept = now.f_flag & (MS_NOSUID | MS_NODEV | MS_NOEXEC);
  return ::mount(nullptr, mount_point.c_str(), nullptr, MS_REMOUNT | MS_BIND | MS_RDONLY | kept,
                 nullptr) == 0;
}

bool mount_memory(const std::string& path, const char* options, const char* name) {
  return ::mount(name, path.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, options) == 0;
}

bool make_directories(const std::string& path) {
  const mode_t mask = ::umask(022);
  std::error_code error;
  std::filesystem::create_directories(path, error);
  ::umask(mask);
  errno = error.value();
  return !error;
}

}  // namespace assay::agent
