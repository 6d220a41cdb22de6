// DiskQuota: a full disk. Writes need room where they fill a hole or extend a file, unless
// fallocate has reserved that range.
#pragma once

#include <sys/stat.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

namespace assay::agent {

class DiskQuota {
 public:
  void limit(int64_t bytes) {
    room_ = bytes;
    refused_ = 0;
  }
  void lift() { room_.reset(); }
  std::optional<int64_t> room() const { return room_; }
  uint64_t refused() const { return refused_; }  // since limit()

  // Call these before the change. False: the disk is full.
  bool will_write(int fd, off_t from, off_t to);
  bool will_reserve(int fd, off_t from, off_t to);
  void will_resize(const struct stat& file, off_t size);  // to 0 when its last name goes

 private:
  using Ranges = std::map<off_t, off_t>;  // from -> to, disjoint

  int64_t unreserved(ino_t inode, off_t from, off_t to) const;

  std::optional<int64_t> room_;
  uint64_t refused_ = 0;
  std::map<ino_t, Ranges> reserved_;
};

}  // namespace assay::agent
