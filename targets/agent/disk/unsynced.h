// Unsynced: what a folder's files and entries would lose if the power went now. The folder itself
// always has the newest state; kept here is how to go back. For the data of a file, see
// unsynced_file.h.
//
// Changes of entries (create, unlink, rename, mkdir, rmdir, link) and of sizes form a journal, as
// in ext4 and XFS. A sync commits it up to the last change of that file or directory, and a power
// loss keeps some prefix of the rest. Or, strictly as in POSIX, an entry is durable only once its
// folder was synced (a rename into another folder is durable with that one; the old name may come
// back until both were).
//
// One thread. Failures of the file system below are returned as negative errno values.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/claims/disk_loss.h"
#include "targets/agent/disk/backing_file.h"
#include "targets/agent/disk/unsynced_file.h"

namespace assay::agent {

struct LostAtPowerOff {
  uint64_t files = 0;    // whose data went back
  uint64_t bytes = 0;    // that were overwritten, appended or cut off, and are not any more
  uint64_t torn = 0;     // files that kept a part of what was not synced
  uint64_t entries = 0;  // that were undone
  bool moved_directory = false;  // one of them
  uint64_t posix_only = 0;  // undone entries and steps of files that a journal would have kept
  int64_t age = 0;  // in seconds, above that of each lost change; 0: unknown
  std::vector<std::string> changes;  // for people: "wal/1 lost 512 bytes", "creation of tmp undone"
};

enum class SyncScope : uint8_t { kData, kDataAndMetadata };  // fdatasync, fsync

class Unsynced {
 public:
  // `graveyard`: a folder in the same file system, for what is unlinked and may come back. Made here.
  // Past `dirty_max` unsynced bytes, the file with the most is written back, as Linux would.
  explicit Unsynced(std::string graveyard, size_t dirty_max = size_t{256} << 20);
  ~Unsynced();
  Unsynced(const Unsynced&) = delete;
  Unsynced& operator=(const Unsynced&) = delete;

  // How entries become durable: as in POSIX alone, or by a journal.
  void set_strict(bool strict) { strict_ = strict; }
  // Before the change is made; the descriptor is of the file in the folder.
  void will_write(int fd, off_t at, size_t size, WritePath path);
  void will_resize(int fd, off_t size);
  void took_mapped_page(int fd) { file_of(fd).took_mapped_page(); }  // after will_write
  void synced(int fd, SyncScope scope);
  void range_synced(int fd, off_t from, off_t to);  // by a write with O_DSYNC
  void metadata_synced(int fd);                     // in addition, by one with O_SYNC
  void sync_failed(int fd, off_t from, off_t to);
  void retry_failed();  // as UnsyncedFile::retry_failed
  void evict(ino_t inode, off_t from, off_t to);  // as UnsyncedFile::evict
  void write_back(ino_t inode, off_t from, off_t to);  // likewise
  void folder_synced(int fd);
  void all_synced();
  // Call it once for each second. What has waited for 30 of them becomes durable, as in Linux.
  void second_passed();
  bool has_changed(int fd) const;  // false: a sync of it has nothing to write

  // Make the change and take note of it.
  int unlink(const DirectoryEntry& entry);
  int rmdir(const DirectoryEntry& entry);
  int rename(const DirectoryEntry& from, const DirectoryEntry& to);
  int exchange(const DirectoryEntry& one, const DirectoryEntry& other);
  // After they were made.
  void created(const DirectoryEntry& entry);
  void linked(const DirectoryEntry& entry);

  // The links of a file that only the graveyard holds.
  nlink_t buried_links(ino_t inode) const;

  // The positions at which the journal on the disk may end, besides the committed one.
  std::vector<JournalPosition> uncommitted() const;
  void commit(JournalPosition through);
  std::map<ino_t, FileRemains> remains() const;
  // As if the power had gone: nobody has a file open. The seed draws what remains of what was not
  // synced; without one, nothing does. The `spared` files get another of their possible states.
  LostAtPowerOff lose(std::optional<uint64_t> seed, const std::vector<HarmedFiles>& spared = {});

 private:
  struct Entry {
    enum Kind { kCreated, kRemoved, kRenamed, kExchanged } kind;
    DirectoryEntry name, from;
    std::string grave;      // where what was unlinked or replaced lies; empty: nothing does
    std::set<ino_t> folders;  // that were not synced since
    JournalPosition position = 0;
  };
  // How far a sync of a file or directory must commit the journal.
  struct LastChange {
    JournalPosition data = 0, any = 0;
  };

  UnsyncedFile& file_of(int fd);
  void commit_for(ino_t inode, SyncScope scope);
  void commit_journal(JournalPosition through);
  void file_synced(ino_t inode, SyncScope scope);
  JournalPosition first_lost() const;
  void write_back_if_full();
  void save(const std::vector<HarmedFiles>& spared);
  void add(Entry entry);
  std::string new_grave();
  std::string bury(const std::string& path);
  void undo(const Entry& entry);
  void forget(const Entry& entry);

  const std::string graveyard_;
  const size_t dirty_max_;
  size_t uncounted_ = 0;  // bytes written since the unsynced ones were last counted
  std::map<ino_t, UnsyncedFile> files_;
  std::list<Entry> entries_;
  std::map<ino_t, LastChange> last_changes_;  // that are not committed
  std::map<ino_t, nlink_t> buried_;
  std::deque<JournalPosition> recent_seconds_;  // where each ended
  JournalPosition now_ = 0;
  JournalPosition journal_end_ = 0;  // how far a journal is committed, or would be if not strict
  uint64_t graves_ = 0;
  bool strict_ = false;
};

}  // namespace assay::agent
