// FaultyDisk: the calls of a store on its real files, with the faults that are in force. The FUSE
// front (file_system.h) makes the calls, and the agent's commands (disk_program.h) set the faults.
//
// One thread, whose working directory is the data folder. Failures are negative errno values.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>

#include "targets/agent/disk/callers.h"
#include "targets/agent/disk/crash_points.h"
#include "targets/agent/disk/disk_quota.h"
#include "targets/agent/disk/failed_calls.h"
#include "targets/agent/disk/file_damage.h"
#include "targets/agent/disk/unsynced.h"
#include "targets/agent/disk/write_errors.h"

namespace assay::agent {

enum class FailingCall : uint8_t { kNone, kSync, kWrite, kRead };

// Fails one call with EIO.
class CallFailure {
 public:
  void plan(FailingCall call, uint64_t nth, Callers readers);
  void heal();
  bool is_healed() const { return call_ == FailingCall::kNone; }
  uint64_t failed() const { return failed_; }

  bool strikes(FailingCall call);
  // The kernel repeats a read-ahead that has failed before it reports that, so this fails twice.
  bool strikes_read(int fd, off_t at, size_t size, bool direct, pid_t caller);
  void closed(int fd);

 private:
  FailingCall call_ = FailingCall::kNone;
  uint64_t calls_left_ = 0, failed_ = 0;
  Callers readers_;
  int unread_ = -1;
  off_t unread_from_ = 0, unread_to_ = 0;
};

struct WriteKind {
  bool synchronous = false;  // O_SYNC or O_DSYNC
  bool write_back = false;   // of a mapped page, by the kernel
  WritePath path = WritePath::kCached;
};

class FaultyDisk {
 public:
  // While a call blocks, the whole file system does, as behind a busy device. It then waits with
  // this, which serves the commands that arrive within the timeout. False: none came.
  using ServeCommands = std::function<bool(Nanos timeout)>;
  FaultyDisk(const std::string& graveyard, ServeCommands serve, std::function<Nanos()> clock);

  // `make` creates the entry, and returns as a system call does.
  int create(const DirectoryEntry& entry, const std::function<int()>& make);
  int link(int fd, const DirectoryEntry& entry);
  int unlink(const DirectoryEntry& entry);
  int rmdir(const DirectoryEntry& entry);
  int rename(const DirectoryEntry& from, const DirectoryEntry& to, unsigned flags);
  int resize(int fd, off_t size);
  int allocate(int fd, int mode, off_t at, off_t size);
  int read(int fd, off_t at, std::span<char> bytes, bool direct, pid_t caller);
  // If the sync of a synchronous write fails, that is left in `errors`: the data was written.
  int write(int fd, off_t at, std::span<const char> bytes, WriteKind kind);
  int sync(int fd, SyncScope scope, pid_t caller);
  int sync_directory(int fd);
  int sync_all();
  int sync_file_system(int fd);
  // Lets the blocked call fail without any further effect. Kill its caller first.
  void abort();

  Unsynced unsynced;
  DiskQuota quota;
  CallFailure failure;
  WriteErrors errors;
  // These cost time in every call, so they exist only in runs that use them.
  std::optional<FileDamage> damage;
  std::optional<CrashPoints> points;
  std::optional<FailedCalls> calls;
  std::string reached;  // the crash point at which a call is blocked
  bool syncs_hang = false;
  Nanos sync_delay;
  uint64_t syncs_delayed = 0;
  Nanos sync_overlap;  // from the effect of a file's sync to its return
  // The kernel locks a file during a FUSE sync, so a late reply would stall its writers too. This
  // stops the caller on its way out of the kernel instead, which it cannot tell from being
  // preempted.
  std::function<bool(pid_t thread, Nanos span)> hold = [](pid_t, Nanos) { return false; };
  uint64_t holds_refused = 0;

 private:
  int pass(FileCall call, const std::function<std::string()>& label,
           const std::function<int()>& act);
  bool crashes(CallSide side);
  CallFate fate_of(FileCall call, const std::function<std::string()>& label, size_t bytes = 0);
  bool await_abort();
  int before_sync();
  enum class Flush : uint8_t { kDone, kFailed, kAborted };
  Flush flush(int fd, SyncScope scope);
  Flush flush_pages(int fd, SyncScope scope, off_t from, off_t to);

  ServeCommands serve_;
  std::function<Nanos()> clock_;
  bool aborted_ = false;
};

}  // namespace assay::agent
