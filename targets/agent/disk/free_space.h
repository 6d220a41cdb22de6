// Tells when a real file system is too full for a store to work.
#pragma once

#include <sys/statvfs.h>

#include <cstdint>
#include <string>

namespace assay::agent {

// Above zero, because a write can fail before the last block is taken.
inline constexpr uint64_t kFreeBytesMin = 1 << 20;
// Applies when the store logs ENOSPC: a failed preallocation leaves the space free.
inline constexpr uint64_t kFreeBytesMinAfterEnospc = 256 << 20;

// Such as "12 KiB free"; empty if there is enough. A total of zero means that there is no limit.
inline std::string space_shortage(const struct statvfs& disk, uint64_t free_bytes_min) {
  const uint64_t free_bytes = uint64_t{disk.f_bavail} * disk.f_frsize;
  if (disk.f_blocks > 0 && free_bytes < free_bytes_min)
    return std::to_string(free_bytes >> 10) + " KiB free";
  return disk.f_files > 0 && disk.f_favail == 0 ? "no free inodes" : "";
}

}  // namespace assay::agent
