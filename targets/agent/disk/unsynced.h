// Unsynced: what a folder's files and entries would lose if the power went now. The folder itself
// always has the newest state; kept here is how to go back to what was synced.
//
// fsync and fdatasync of a file make its data and its size durable. An entry (create, unlink, rename,
// mkdir, rmdir, link) is durable once anything was synced after it, as on file systems that keep a
// journal of them in order (ext4, XFS); or, strictly as in POSIX, once its folder was (a rename
// into another folder is durable with that one; the old name may come back until both were).
//
// A sync that failed makes nothing durable, and no later one does for the pages that it was to
// write, until they are written again (as on Linux, where a failed write-back is reported once and
// dropped). Of what was not synced a part may be on the disk all the same: any sectors of 512 bytes
// that were overwritten, and a front part of what was appended.
//
// One thread. Paths are relative to the working directory, which is the folder. Failures of the file
// system below are returned as negative errno values.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <list>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace assay::agent {

struct LostAtPowerOff {
  uint64_t files = 0;    // whose data went back
  uint64_t bytes = 0;    // that were overwritten, appended or cut off, and are not any more
  uint64_t torn = 0;     // files that kept a part of what was not synced
  uint64_t entries = 0;  // that were undone
  std::vector<std::string> changes;  // for people: "wal/1 lost 512 bytes", "creation of tmp undone"
};

class Unsynced {
 public:
  // `graveyard`: a folder in the same file system, for what is unlinked and may come back. Made here.
  explicit Unsynced(std::string graveyard);
  ~Unsynced();
  Unsynced(const Unsynced&) = delete;
  Unsynced& operator=(const Unsynced&) = delete;

  // How entries become durable: as in POSIX alone, or by a journal.
  void set_strict(bool strict) { strict_ = strict; }
  // Before the change is made; the descriptor is of the file in the folder.
  void will_write(int fd, off_t at, size_t size);
  void will_resize(int fd, off_t size);
  void synced(int fd);
  void sync_failed(int fd);

  // Make the change and take note of it.
  int unlink(const char* path);
  int rmdir(const char* path);
  int rename(const char* from, const char* to);
  // It was made: a file (open: `fd`), or something else (-1).
  void created(const char* path, int fd);
  void folder_synced(const char* path);

  // As if the power had gone: nobody has a file open. `torn`: draw what remains of what was not synced.
  LostAtPowerOff lose(uint64_t seed, bool torn);

 private:
  struct Block {
    std::string durable;  // what the disk has of it, within the durable size; zeros behind
    bool dirty = true;    // the next sync writes it; false once one has failed to
  };
  struct File {
    int fd = -1;
    off_t durable_size = 0;
    off_t shortest = 0;             // that it was since
    std::map<off_t, Block> blocks;  // that are not on the disk as they are now
  };
  struct Entry {
    enum Kind { kCreated, kRemoved, kRenamed } kind;
    std::string path, from;
    std::string grave;      // where what was unlinked or replaced lies; empty: nothing does
    std::set<ino_t> folders;  // that were not synced since
  };

  File& file_of(int fd);
  static void will_change(File& file, off_t from, off_t to);
  static uint64_t lose(File& file, uint64_t draw, bool torn, bool& kept);
  std::string new_grave();
  std::string bury(const char* path);
  void undo(const Entry& entry);
  void forget(const Entry& entry);
  void settle();

  const std::string graveyard_;
  std::map<ino_t, File> files_;
  std::list<Entry> entries_;
  uint64_t graves_ = 0;
  bool strict_ = false;
};

}  // namespace assay::agent
