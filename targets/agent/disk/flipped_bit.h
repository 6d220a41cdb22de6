// FlippedBit: one bit that reads back wrong. The file below the mount stays intact, so no heal can
// be missed.
//
// The bit lies in a write that was synced before a later write to the same file was. A store cannot
// tell damage in its last write from a torn write, and may rightly drop it.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace assay::agent {

class FlippedBit {
 public:
  struct Place {
    std::string path;
    off_t offset = 0;
  };

  void written(int fd, off_t at, size_t size);
  void synced(int fd);
  void sync_failed(int fd);
  void resized(int fd, off_t size);  // also for a new file, which may reuse an inode
  void removed(ino_t inode) { files_.erase(inode); }
  void lost_power() { files_.clear(); }

  // Chooses among the recent writes of the last synced file under `folder` that matches the glob
  // `pattern`. Absent if no write qualifies yet.
  std::optional<Place> flip(const std::string& folder, const std::string& pattern, uint64_t seed);
  // The files under `folder` that have a write that qualifies.
  std::vector<std::string> candidates(const std::string& folder) const;
  // `bytes` were just read from offset `at`.
  void apply(int fd, off_t at, std::span<char> bytes);
  uint64_t reads() const { return reads_; }  // of the wrong bit, since flip()
  void restore() { damage_.reset(); }

 private:
  struct Write {
    off_t begin = 0;
    off_t end = 0;
    int syncs = 0;  // since it was made, counting only those that had new data

    bool is_settled() const { return syncs >= 2; }
  };
  struct File {
    std::deque<Write> writes;
    uint64_t last_sync = 0;
  };
  struct Damage {
    ino_t inode = 0;
    off_t offset = 0;
    unsigned mask = 0;
  };

  std::map<ino_t, File> files_;
  uint64_t syncs_ = 0;
  std::optional<Damage> damage_;
  uint64_t reads_ = 0;
};

}  // namespace assay::agent
