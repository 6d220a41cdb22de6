#include "targets/agent/disk/faulty_disk.h"

#include <fcntl.h>

#include <cerrno>
#include <cstdio>
#include <utility>

namespace assay::agent {
namespace {

// The agent itself may be waiting for this file system.
constexpr Nanos kBlockedMax = seconds(1);

int or_errno(ssize_t result) { return result < 0 ? -errno : static_cast<int>(result); }

auto labelled(int fd) {
  return [fd] { return label_of(fd); };
}
auto labelled(const DirectoryEntry& entry) {
  return [&entry] { return entry.label(); };
}

}  // namespace

void CallFailure::plan(FailingCall call, uint64_t nth, Callers readers) {
  call_ = call;
  readers_ = std::move(readers);
  calls_left_ = nth;
  failed_ = 0;
}

void CallFailure::heal() {
  call_ = FailingCall::kNone;
  unread_ = -1;
}

bool CallFailure::strikes(FailingCall call) {
  if (call_ != call || calls_left_ == 0 || --calls_left_ > 0) return false;
  ++failed_;
  return true;
}

bool CallFailure::strikes_read(int fd, off_t at, size_t size, bool direct, pid_t caller) {
  if (fd == unread_ && at >= unread_from_ && at < unread_to_) {
    unread_ = -1;
    return true;
  }
  const bool is_planned = call_ == FailingCall::kRead && calls_left_ > 0;
  if (!is_planned || !readers_.is_store(caller) || !strikes(FailingCall::kRead)) return false;
  if (!direct) unread_ = fd;
  unread_from_ = at;
  unread_to_ = at + static_cast<off_t>(size);
  return true;
}

void CallFailure::closed(int fd) {
  if (unread_ == fd) unread_ = -1;
}

FaultyDisk::FaultyDisk(const std::string& graveyard, ServeCommands serve,
                       std::function<Nanos()> clock)
    : unsynced(graveyard), serve_(std::move(serve)), clock_(std::move(clock)) {}

void FaultyDisk::abort() {
  aborted_ = true;
  syncs_hang = false;
  if (points && !reached.empty()) points->disarm();
}

bool FaultyDisk::await_abort() {
  aborted_ = false;
  while (!aborted_ && serve_(kBlockedMax)) {
  }
  return aborted_;
}

bool FaultyDisk::crashes(CallSide side) {
  const auto point = points ? points->due(side, clock_()) : std::nullopt;
  if (!point) return false;
  reached = *point;
  const bool crashed = await_abort();
  reached.clear();
  return crashed;
}

CallFate FaultyDisk::fate_of(FileCall call, const std::function<std::string()>& label,
                             size_t bytes) {
  return calls ? calls->enter(call, label(), bytes, clock_()) : CallFate::kPasses;
}

int FaultyDisk::pass(FileCall call, const std::function<std::string()>& label,
                     const std::function<int()>& act) {
  if (points) points->enter(call, label());
  if (crashes(CallSide::kBefore)) return -EIO;
  const int result = act();
  return result >= 0 && crashes(CallSide::kAfter) ? -EIO : result;
}

int FaultyDisk::create(const DirectoryEntry& entry, const std::function<int()>& make) {
  return pass(FileCall::kCreate, labelled(entry), [&] {
    if (make() < 0) return -errno;
    unsynced.created(entry);
    if (damage) damage->removed(stat_of_path(entry.path()).st_ino);  // an inode that is used again
    return 0;
  });
}

int FaultyDisk::link(int fd, const DirectoryEntry& entry) {
  return pass(FileCall::kCreate, labelled(entry), [&] {
    if (::linkat(AT_FDCWD, proc_path(fd).c_str(), entry.directory->get(), entry.name.c_str(),
                 AT_SYMLINK_FOLLOW) != 0)
      return -errno;
    unsynced.linked(entry);
    return 0;
  });
}

int FaultyDisk::unlink(const DirectoryEntry& entry) {
  return pass(FileCall::kUnlink, labelled(entry), [&] {
    const struct stat file = stat_of_path(entry.path());
    if (file.st_nlink == 1 + unsynced.buried_links(file.st_ino)) {
      quota.will_resize(file, 0);
      if (damage) damage->removed(file.st_ino);
    }
    return unsynced.unlink(entry);
  });
}

int FaultyDisk::rmdir(const DirectoryEntry& entry) {
  return pass(FileCall::kUnlink, labelled(entry), [&] { return unsynced.rmdir(entry); });
}

// The kernel has already checked RENAME_NOREPLACE.
int FaultyDisk::rename(const DirectoryEntry& from, const DirectoryEntry& to, unsigned flags) {
  if ((flags & ~(RENAME_NOREPLACE | RENAME_EXCHANGE)) != 0) return -EINVAL;
  return pass(FileCall::kRename, labelled(from), [&] {
    if (fate_of(FileCall::kRename, labelled(from)) != CallFate::kPasses) return -EIO;
    return (flags & RENAME_EXCHANGE) != 0 ? unsynced.exchange(from, to) : unsynced.rename(from, to);
  });
}

int FaultyDisk::resize(int fd, off_t size) {
  return pass(FileCall::kTruncate, labelled(fd), [&] {
    quota.will_resize(stat_of_fd(fd), size);
    unsynced.will_resize(fd, size);
    if (damage) damage->will_resize(fd, size);
    return or_errno(::ftruncate(fd, size));
  });
}

int FaultyDisk::allocate(int fd, int mode, off_t at, off_t size) {
  return pass(FileCall::kAllocate, labelled(fd), [&] {
    const off_t end = at + size, before = stat_of_fd(fd).st_size;
    if ((mode & FALLOC_FL_PUNCH_HOLE) == 0 && !quota.will_reserve(fd, at, end)) return -ENOSPC;
    if ((mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) != 0 && at < before)
      unsynced.will_write(fd, at, std::min(end, before) - at, WritePath::kDirect);
    if ((mode & FALLOC_FL_KEEP_SIZE) == 0 && end > before) unsynced.will_resize(fd, end);
    return or_errno(::fallocate(fd, mode, at, size));
  });
}

int FaultyDisk::read(int fd, off_t at, std::span<char> bytes, bool direct, pid_t caller) {
  if (failure.strikes_read(fd, at, bytes.size(), direct, caller)) return -EIO;
  if (direct) {
    const ino_t inode = stat_of_fd(fd).st_ino;
    unsynced.write_back(inode, at, at + std::ssize(bytes));
    // Linux may evict a clean page at any time, so later reads need not see the cached version.
    unsynced.evict(inode, at - at % kDiskBlock, at + std::ssize(bytes));
  }
  const int size = or_errno(::pread(fd, bytes.data(), bytes.size(), at));
  if (damage && size > 0) damage->read(fd, at, bytes.first(size));
  return size;
}

int FaultyDisk::write(int fd, off_t at, std::span<const char> bytes, WriteKind kind) {
  const auto act = [&] {
    if (failure.strikes(FailingCall::kWrite)) return -EIO;
    if (const CallFate fate = kind.write_back
                                  ? CallFate::kPasses
                                  : fate_of(FileCall::kWrite, labelled(fd), bytes.size());
        fate != CallFate::kPasses) {
      if (fate == CallFate::kFailsOnce || at + std::ssize(bytes) <= stat_of_fd(fd).st_size)
        return -EIO;
      // A full disk still takes what fits into the file's last block.
      const off_t room = (kDiskBlock - at % kDiskBlock) % kDiskBlock;
      if (room == 0 || room >= std::ssize(bytes)) return -ENOSPC;
      bytes = bytes.first(room);
    }
    if (!quota.will_write(fd, at, at + std::ssize(bytes))) return -ENOSPC;
    unsynced.will_write(fd, at, bytes.size(), kind.path);
    if (kind.write_back) unsynced.took_mapped_page(fd);
    if (damage) damage->will_write(fd, at, bytes.size());
    return or_errno(::pwrite(fd, bytes.data(), bytes.size(), at));
  };
  // A crash of the store does not stop the kernel from writing its pages.
  if (kind.write_back) return act();
  const int size = pass(FileCall::kWrite, labelled(fd), act);
  if (size < 0 || !kind.synchronous) return size;
  return pass(FileCall::kSync, labelled(fd), [&] {
    const Flush flushed = flush_pages(fd, SyncScope::kData, at, at + size);
    if (flushed == Flush::kDone) unsynced.range_synced(fd, at, at + size);
    return flushed == Flush::kAborted ? -EIO : size;
  });
}

int FaultyDisk::before_sync() {
  const Nanos began = clock_();
  if (sync_delay > Nanos{}) ++syncs_delayed;
  for (Nanos waited; waited < sync_delay; waited = clock_() - began) serve_(sync_delay - waited);
  const bool killed = syncs_hang && await_abort();
  syncs_hang = false;
  return killed ? -EIO : 0;
}

// The real sync keeps the store's timing realistic. For an unchanged file it would only wait for
// what others have written, such as a power loss or the other nodes.
FaultyDisk::Flush FaultyDisk::flush(int fd, SyncScope scope) {
  if (failure.strikes(FailingCall::kSync) ||
      fate_of(FileCall::kSync, labelled(fd)) != CallFate::kPasses)
    return Flush::kFailed;
  if (before_sync() < 0) return Flush::kAborted;
  if (!unsynced.has_changed(fd)) return Flush::kDone;
  return (scope == SyncScope::kData ? ::fdatasync(fd) : ::fsync(fd)) == 0 ? Flush::kDone
                                                                          : Flush::kFailed;
}

FaultyDisk::Flush FaultyDisk::flush_pages(int fd, SyncScope scope, off_t from, off_t to) {
  const Flush flushed = flush(fd, scope);
  if (flushed == Flush::kFailed) {
    unsynced.sync_failed(fd, from, to);
    errors.record(fd);
    if (damage) damage->sync_failed(fd);
  }
  if (flushed == Flush::kDone && damage) damage->synced(fd);
  return flushed;
}

// A sync that reports an earlier failure still writes the pages that are dirty now.
int FaultyDisk::sync(int fd, SyncScope scope, pid_t caller) {
  return pass(FileCall::kSync, labelled(fd), [&] {
    const bool done = flush_pages(fd, scope, 0, kEndOfFile) == Flush::kDone;
    if (done) unsynced.synced(fd, scope);
    if (errors.take_for_file(fd) || !done) return -EIO;
    if (sync_overlap > Nanos{} && !hold(caller, sync_overlap)) ++holds_refused;
    return 0;
  });
}

int FaultyDisk::sync_directory(int fd) {
  return pass(FileCall::kSync, labelled(fd), [&] {
    if (flush(fd, SyncScope::kDataAndMetadata) != Flush::kDone) return -EIO;
    unsynced.folder_synced(fd);
    return 0;
  });
}

// Linux reports the failure even to a store that has restarted since. Its exit would count as a
// crash once the fault is healed, so then the pages are written after all.
int FaultyDisk::sync_file_system(int fd) {
  const bool failed = errors.take_for_file_system(fd),
             healed = failure.is_healed() && (!calls || calls->reached().empty());
  if (failed && healed) unsynced.retry_failed();
  const int result = sync_all();
  return failed && !healed ? -EIO : result;
}

// It never fails on request: sync(2) could not tell the store.
int FaultyDisk::sync_all() {
  return pass(
      FileCall::kSync, [] { return "(file system)"; },
      [&] {
        const int result = before_sync();
        if (result == 0) unsynced.all_synced();
        return result;
      });
}

}  // namespace assay::agent
