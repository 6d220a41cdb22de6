// FileSystem: the FUSE front of a FaultyDisk. It serves the working directory, which it may hide.
//
// It uses the low-level API, with one kernel inode per real one. So hard links share locks and
// pages, and an open file keeps working when its name goes.
#pragma once

#include <sys/ioctl.h>
#include <sys/types.h>

#include <memory>
#include <string>

#include "checkers/base/error.h"
#include "checkers/base/time.h"

namespace assay::agent {

class FaultyDisk;

// An ioctl on any directory of the mount, with the effect of sync (see sync_relay.h).
inline constexpr unsigned kSyncAllRequest = _IO('A', 1);

// Likewise, with the effect of POSIX_FADV_DONTNEED, and of a sync_file_range that waits.
struct FileRange {
  ino_t inode;
  off_t from, to;
};
inline constexpr unsigned kEvictRequest = _IOW('A', 2, FileRange);
inline constexpr unsigned kWriteBackRequest = _IOW('A', 4, FileRange);

// On any open file or directory of the mount, with the effect and the result of syncfs on it.
inline constexpr unsigned kSyncFileSystemRequest = _IO('A', 3);

// For so long the kernel may remember a directory, which saves two requests for each part of a
// path. Whatever moves one behind its back must wait that out: asking it to forget could deadlock.
inline constexpr Nanos kDirectoryCacheTime = milliseconds(100);

class FileSystem {
 public:
  explicit FileSystem(FaultyDisk& disk);
  ~FileSystem();  // unmounts
  FileSystem(const FileSystem&) = delete;
  FileSystem& operator=(const FileSystem&) = delete;

  Result<void> mount(const std::string& folder, const std::string& name);
  int fd() const;  // readable when a request is waiting
  // Answers one request. False: the mount is gone.
  bool serve();

  struct State;

 private:
  std::unique_ptr<State> state_;
};

}  // namespace assay::agent
