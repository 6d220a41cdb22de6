// UnsyncedFile: what a power loss may leave of one file. The real file always has the newest data;
// this keeps the earlier contents of the blocks that have changed since they were synced.
//
// Size and data reach the disk separately, so a file may end in zeros or have a gap. But its size
// and its allocation of blocks are in the journal (unsynced.h), and survive only with all that came
// before. These steps also become durable whenever the journal is committed past them:
// - A resize. Until then the blocks that it freed come back, and later writes to those offsets are
//   lost. Afterwards they never come back.
// - A write-back, such as a direct write, which has put pages on the device without a flush.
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

#include "checkers/base/rng.h"
#include "targets/agent/fd.h"

namespace assay::agent {

inline constexpr off_t kDiskBlock = 4096;
inline constexpr off_t kDiskSector = 512;  // written whole or not at all

inline constexpr off_t kEndOfFile = std::numeric_limits<off_t>::max();

// Only what waits in the page cache can be dropped by a failed sync.
enum class WritePath : uint8_t { kCached, kDirect };

using JournalPosition = uint64_t;  // grows with every change
inline constexpr JournalPosition kEndOfJournal = std::numeric_limits<JournalPosition>::max();

// The states that a file may have after a power loss.
struct FileRemains {
  // Ascending. A multiple of the block size between two of them is possible too.
  std::vector<off_t> sizes;
  // By offset, oldest first. A block survives whole if the file ended in its oldest version, or
  // that is a hole. Other blocks tear at sectors.
  std::map<off_t, std::vector<std::string>> versions;
};

enum class Zeros : uint8_t { kPossible, kAvoided };  // in place of appended data

struct FileLoss {
  uint64_t bytes = 0;
  bool torn = false;           // a part of what was not synced survived
  bool truncated = false;      // an unsynced truncation survived
  bool zeros = false;          // it has grown, but the data is missing
  JournalPosition newest = 0;  // of the surviving writes that needed the journal
};

class UnsyncedFile {
 public:
  // `fd` is open for reading and writing, and its present contents are durable.
  explicit UnsyncedFile(Fd fd);

  // Call these before the change. True: the write allocates space, which changes the journal.
  bool will_write(off_t at, size_t size, WritePath path, JournalPosition now);
  // Returns how far to commit the journal so that memory stays bounded; mostly 0.
  JournalPosition will_resize(off_t size, JournalPosition now);
  // The dirty blocks that this range touches go to the device.
  void write_back(off_t from, off_t to, JournalPosition now);

  // Steps up to this position are durable.
  void commit(JournalPosition through);
  // The device's cache is flushed, which saves the write-backs that need no step of the journal.
  void device_flushed(JournalPosition now);
  // Both expect that the file's steps were committed.
  void synced();
  void range_synced(off_t from, off_t to);
  void sync_failed(off_t from, off_t to);
  void retry_failed();  // the next sync writes what earlier ones have dropped
  // The blocks that begin in this range leave the page cache. Those that a sync has failed to write
  // go back to what the disk has.
  void evict(off_t from, off_t to);

  int fd() const { return fd_.get(); }
  bool is_durable() const;
  bool has_failed_blocks() const;
  size_t blocks() const { return blocks_.size(); }
  int grow_older() { return ++age_; }  // returns the number of such calls since the last sync
  int age() const { return age_; }
  // A mapped page arrives only when the kernel writes it back, so its data may be far older.
  void took_mapped_page() { has_mapped_pages_ = true; }
  bool is_age_known() const { return !has_mapped_pages_ && !has_failed_blocks(); }
  std::vector<JournalPosition> steps() const;  // that are not committed
  bool has_truncation() const;                 // among them
  // `lost` is the first position of the journal that does not survive.
  FileRemains remains(JournalPosition lost) const;
  // Turns the file into one of its remains; without `rng`, into the oldest.
  FileLoss lose(Rng* rng, JournalPosition lost, Zeros zeros = Zeros::kPossible);

 private:
  struct Version {
    std::string bytes;  // shorter than a block where the file ended
    JournalPosition replaced = 0;
    JournalPosition replaced_on_device = kEndOfJournal;
  };
  enum class BlockState : uint8_t { kDirty, kOnDevice, kDropped };
  struct Block {
    std::vector<Version> versions;
    BlockState state = BlockState::kDirty;

    std::vector<Version>::iterator on_device();  // of a dropped block
  };
  // The time from one resize to the next, in which only writes extend the file.
  struct Epoch {
    JournalPosition began = 0;
    std::map<off_t, JournalPosition> sizes;  // with the write that gave each
    bool truncates = false;

    off_t first_size() const { return sizes.begin()->first; }
    off_t last_size() const { return sizes.rbegin()->first; }
  };
  struct WriteBack {
    JournalPosition position;
    off_t from, to;
  };

  enum class Change : uint8_t { kWrite, kDirectWrite, kTruncation };
  bool save_blocks(off_t from, off_t to, JournalPosition now, Change change);
  void commit_resizes(JournalPosition through);
  void keep_size(off_t at_least);

  Fd fd_;
  std::deque<Epoch> epochs_;  // the first one's resize is durable
  std::deque<WriteBack> write_backs_;
  std::map<off_t, Block> blocks_;
  JournalPosition flushed_ = 0;
  int age_ = 0;
  bool has_mapped_pages_ = false;
};

}  // namespace assay::agent
