// UnsyncedFile: what a power loss may leave of one file. The real file always has the newest data;
// this keeps the earlier contents of the blocks that have changed since they were synced.
//
// Size and data reach the disk separately, so a file may end in zeros. A truncation is part of the
// journal (unsynced.h): until it is committed, the blocks that it freed come back, and later writes
// to those offsets are lost. After it is committed, they never come back.
//
// A failed sync makes nothing durable, and no later one does for the blocks that it was to write,
// until they are written again. Linux drops a failed write-back; write_errors.h says who is told.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <deque>
#include <limits>
#include <map>
#include <string>
#include <vector>

#include "checkers/history/rng.h"
#include "targets/agent/fd.h"

namespace assay::agent {

inline constexpr off_t kDiskBlock = 4096;
inline constexpr off_t kDiskSector = 512;  // written whole or not at all

inline constexpr off_t kEndOfFile = std::numeric_limits<off_t>::max();

// Only what waits in the page cache can be dropped by a failed sync.
enum class WritePath : uint8_t { kCached, kDirect };

using JournalPosition = uint64_t;  // grows with every change

// The states that a file may have after a power loss.
struct FileRemains {
  // Ascending. A multiple of the sector size between two of them is possible too.
  std::vector<off_t> sizes;
  // By offset, oldest first. Where the oldest does not fill the block, the file ended there: such a
  // block survives whole, and after a version that still ends early, all blocks have their oldest.
  // Other blocks tear at sectors.
  std::map<off_t, std::vector<std::string>> versions;
};

struct FileLoss {
  uint64_t bytes = 0;
  bool torn = false;       // a part of what was not synced survived
  bool truncated = false;  // an unsynced truncation survived
  bool zeros = false;      // it has grown, but the data is missing
};

class UnsyncedFile {
 public:
  // `fd` is open for reading and writing, and its present contents are durable.
  explicit UnsyncedFile(Fd fd);

  // Call these before the change. True: the write allocates space, which changes the journal.
  bool will_write(off_t at, size_t size, WritePath path, JournalPosition now);
  void will_resize(off_t size, JournalPosition now);

  // Truncations up to this position are durable.
  void commit(JournalPosition through);
  // Both expect that the file's truncations were committed.
  void synced();
  void range_synced(off_t from, off_t to);
  void sync_failed(off_t from, off_t to);
  void retry_failed();  // the next sync writes what earlier ones have dropped
  // The blocks that begin in this range leave the page cache. Those that a sync has failed to write
  // go back to what the disk has.
  void evict(off_t from, off_t to);

  int fd() const { return fd_.get(); }
  bool is_durable() const;
  size_t blocks() const { return blocks_.size(); }
  std::vector<JournalPosition> truncations() const;  // that are not committed
  FileRemains remains() const;
  // Turns the file into one of its remains; without `rng`, into the oldest.
  FileLoss lose(Rng* rng);

 private:
  struct Version {
    std::string bytes;  // shorter than a block where the file ended
    JournalPosition replaced = 0;
  };
  enum class BlockState : uint8_t { kDirty, kOnDevice, kDropped };
  struct Block {
    std::vector<Version> versions;
    BlockState state = BlockState::kDirty;
    JournalPosition written_directly = 0;

    std::vector<Version>::iterator on_device();  // of a dropped block
  };
  // The time from one truncation to the next, in which the file only grows.
  struct Epoch {
    JournalPosition began = 0;
    std::vector<off_t> sizes;
  };

  enum class Change : uint8_t { kWrite, kDirectWrite, kTruncation };
  bool save_blocks(off_t from, off_t to, JournalPosition now, Change change);
  void will_grow(off_t size);

  Fd fd_;
  std::deque<Epoch> epochs_;  // the first one's truncation is durable
  std::map<off_t, Block> blocks_;
  bool truncated_ = false;
};

}  // namespace assay::agent
