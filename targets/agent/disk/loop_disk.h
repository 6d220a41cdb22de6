// LoopDisk: a real ext4 or XFS file system on a loop device, mounted over a folder. Its power is
// cut as in xfstests: the shutdown ioctl, without flushing the log, and a new mount.
//
// Every call blocks. It needs root, loop devices and the file system's mkfs.
#pragma once

#include <string>

#include "checkers/base/error.h"
#include "targets/agent/fd.h"

namespace assay::agent {

class LoopDisk {
 public:
  // `name` marks its image, so that a later agent can find a mount that was left behind.
  explicit LoopDisk(std::string name) : name_(std::move(name)) {}
  ~LoopDisk() { unmount(); }
  LoopDisk(const LoopDisk&) = delete;
  LoopDisk& operator=(const LoopDisk&) = delete;

  // Why a file system of this type is not possible here. It mounts nothing.
  static Result<void> probe(const std::string& type);
  bool remove_leftovers() const;  // true if there were any

  // The folder must be empty. `type` is "ext4" or "xfs". The image is sparse.
  Result<void> mount(const std::string& folder, const std::string& type,
                     off_t bytes = off_t{8} << 30);
  int device() const { return device_.get(); }
  bool is_mounted() const { return static_cast<bool>(device_); }
  // From now on nothing reaches the disk.
  Result<void> cut_power() const;
  // Replays the journal. No process may have a file open.
  Result<void> restore_power();
  // Copies the files into the folder that the mount has hidden.
  void unmount();

 private:
  Result<void> attach(const std::string& image);
  Result<void> mount_device() const;
  Result<void> renew_mount_point();

  const std::string name_;
  std::string folder_, type_, device_path_;
  Fd device_;  // the kernel frees it, with its image, when this is closed and it is unmounted
  Fd hidden_;
};

}  // namespace assay::agent
