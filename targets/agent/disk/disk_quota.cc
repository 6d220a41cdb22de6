#include "targets/agent/disk/disk_quota.h"

#include <unistd.h>

#include "targets/agent/disk/backing_file.h"

namespace assay::agent {

int64_t DiskQuota::unreserved(ino_t inode, off_t from, off_t to) const {
  int64_t bytes = to - from;
  if (const auto file = reserved_.find(inode); file != reserved_.end())
    for (const auto& [begin, end] : file->second)
      bytes -= std::max<off_t>(std::min(end, to) - std::max(begin, from), 0);
  return bytes;
}

bool DiskQuota::will_write(int fd, off_t from, off_t to) {
  if (!room_) return true;
  const ino_t inode = stat_of_fd(fd).st_ino;
  int64_t needed = 0;
  for (off_t at = from; at < to;) {
    // Both calls fail beyond the end of the file, which is one hole.
    const off_t hole = std::max(::lseek(fd, at, SEEK_HOLE), at);
    const off_t data = ::lseek(fd, hole, SEEK_DATA);
    at = data > hole ? std::min(data, to) : to;
    if (hole < at) needed += unreserved(inode, hole, at);
  }
  if (needed > *room_) {
    ++refused_;
    return false;
  }
  *room_ -= needed;
  return true;
}

bool DiskQuota::will_reserve(int fd, off_t from, off_t to) {
  if (!will_write(fd, from, to)) return false;
  Ranges& ranges = reserved_[stat_of_fd(fd).st_ino];
  for (auto range = ranges.begin(); range != ranges.end() && range->first <= to;) {
    if (range->second < from) {
      ++range;
      continue;
    }
    from = std::min(from, range->first);
    to = std::max(to, range->second);
    range = ranges.erase(range);
  }
  ranges[from] = to;
  return true;
}

void DiskQuota::will_resize(const struct stat& file, off_t size) {
  constexpr off_t kStatBlock = 512;
  if (size > file.st_size) return;
  if (room_) *room_ += std::min<off_t>(file.st_size - size, file.st_blocks * kStatBlock);
  const auto found = reserved_.find(file.st_ino);
  if (found == reserved_.end()) return;
  Ranges& ranges = found->second;
  ranges.erase(ranges.lower_bound(size), ranges.end());
  for (auto& [from, to] : ranges) to = std::min(to, size);
  if (ranges.empty()) reserved_.erase(found);
}

}  // namespace assay::agent
