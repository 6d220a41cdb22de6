#include "targets/agent/disk/unsynced.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <ftw.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

namespace assay::agent {
namespace {

constexpr int kUnsyncedSecondsMax =
    30;  // vm.dirty_expire_centisecs, and XFS's interval for its log

ino_t inode_of(int fd) { return stat_of_fd(fd).st_ino; }
ino_t folder_of(const DirectoryEntry& entry) { return inode_of(entry.directory->get()); }

void remove_whole(const std::string& path) {
  const auto one = [](const char* file, const struct stat*, int, FTW*) { return ::remove(file); };
  nftw(path.c_str(), one, 16, FTW_DEPTH | FTW_PHYS);
}

bool is_empty_folder(const char* path) {
  DIR* folder = ::opendir(path);
  if (!folder) return false;
  int names = 0;
  while (::readdir(folder)) ++names;
  ::closedir(folder);
  return names <= 2;
}

int swap_names(const DirectoryEntry& one, const DirectoryEntry& other) {
  return ::renameat2(AT_FDCWD, one.path().c_str(), AT_FDCWD, other.path().c_str(), RENAME_EXCHANGE);
}

std::string describe_loss(const FileLoss& loss) {
  return " lost " + std::to_string(loss.bytes) + " bytes" +
         (loss.zeros       ? kZerosNote
          : loss.truncated ? " (its truncation survived)"
          : loss.torn      ? kTornNote
                           : "");
}

bool spares(const std::vector<HarmedFiles>& spared, const std::string& file, FileHarm harm) {
  return std::ranges::any_of(spared, [&](const HarmedFiles& files) {
    return files.harm == harm && ::fnmatch(files.pattern.c_str(), file.c_str(), 0) == 0;
  });
}

}  // namespace

Unsynced::Unsynced(std::string graveyard, size_t dirty_max) : graveyard_(std::move(graveyard)), dirty_max_(dirty_max) {
  remove_whole(graveyard_);
  ::mkdir(graveyard_.c_str(), 0700);
}

Unsynced::~Unsynced() { remove_whole(graveyard_); }

// The first change since it was durable: what it is now is how it was then.
UnsyncedFile& Unsynced::file_of(int fd) {
  const ino_t inode = inode_of(fd);
  if (const auto found = files_.find(inode); found != files_.end()) return found->second;
  return files_.emplace(inode, Fd(::open(proc_path(fd).c_str(), O_RDWR | O_CLOEXEC))).first->second;
}

void Unsynced::write_back_if_full() {
  uncounted_ = 0;
  const auto blocks = [](const auto& file) { return file.second.blocks(); };
  size_t dirty = 0;
  for (const auto& file : files_) dirty += blocks(file) * kDiskBlock;
  while (dirty > dirty_max_) {
    const auto largest = std::ranges::max_element(files_, {}, blocks);
    dirty -= std::min(dirty, blocks(*largest) * kDiskBlock);
    file_synced(largest->first, SyncScope::kData);
  }
}

void Unsynced::second_passed() {
  std::vector<ino_t> expired;
  for (auto& [inode, file] : files_)
    if (file.grow_older() > kUnsyncedSecondsMax) expired.push_back(inode);
  for (const ino_t inode : expired) file_synced(inode, SyncScope::kData);
  recent_seconds_.push_back(now_);
  if (recent_seconds_.size() <= kUnsyncedSecondsMax) return;
  commit_journal(recent_seconds_.front());
  recent_seconds_.pop_front();
}

bool Unsynced::has_changed(int fd) const {
  const auto last = last_changes_.find(inode_of(fd));
  return files_.contains(inode_of(fd)) ||
         (last != last_changes_.end() && last->second.any > journal_end_);
}

// An overwrite changes only the time of modification, which fdatasync does not wait for.
void Unsynced::will_write(int fd, off_t at, size_t size, WritePath path) {
  if ((uncounted_ += std::max<size_t>(size, kDiskBlock)) > dirty_max_ / 16) write_back_if_full();
  LastChange& last = last_changes_[inode_of(fd)];
  last.any = ++now_;
  if (file_of(fd).will_write(at, size, path, now_)) last.data = now_;
}

void Unsynced::will_resize(int fd, off_t size) {
  LastChange& last = last_changes_[inode_of(fd)];
  last.any = ++now_;
  if (size != stat_of_fd(fd).st_size) last.data = now_;
  UnsyncedFile& file = file_of(fd);
  if (const JournalPosition due = file.will_resize(size, now_); due > 0) {
    file.commit(due);
    commit_journal(due);
  }
}

void Unsynced::write_back(ino_t inode, off_t from, off_t to) {
  if (const auto found = files_.find(inode); found != files_.end())
    found->second.write_back(from, to, ++now_);
}

void Unsynced::commit_for(ino_t inode, SyncScope scope) {
  if (const auto file = files_.find(inode); file != files_.end()) file->second.commit(now_);
  const auto last = last_changes_.find(inode);
  if (last == last_changes_.end()) return;
  commit_journal(scope == SyncScope::kData ? last->second.data : last->second.any);
}

void Unsynced::commit_journal(JournalPosition through) {
  journal_end_ = std::max(journal_end_, through);
  if (!strict_) commit(through);
}

void Unsynced::synced(int fd, SyncScope scope) {
  file_synced(inode_of(fd), scope);
  if (strict_) return;
  for (auto& [inode, file] : files_) file.device_flushed(now_);
}

void Unsynced::file_synced(ino_t inode, SyncScope scope) {
  commit_for(inode, scope);
  const auto found = files_.find(inode);
  if (found == files_.end()) return;
  found->second.synced();
  if (found->second.is_durable()) files_.erase(found);
}

void Unsynced::range_synced(int fd, off_t from, off_t to) {
  commit_for(inode_of(fd), SyncScope::kData);
  const auto found = files_.find(inode_of(fd));
  if (found == files_.end()) return;
  found->second.range_synced(from, to);
  if (found->second.is_durable()) files_.erase(found);
}

void Unsynced::metadata_synced(int fd) { commit_for(inode_of(fd), SyncScope::kDataAndMetadata); }

void Unsynced::sync_failed(int fd, off_t from, off_t to) {
  if (const auto found = files_.find(inode_of(fd)); found != files_.end()) found->second.sync_failed(from, to);
}

void Unsynced::retry_failed() {
  for (auto& [inode, file] : files_) file.retry_failed();
}

void Unsynced::evict(ino_t inode, off_t from, off_t to) {
  if (const auto found = files_.find(inode); found != files_.end()) found->second.evict(from, to);
}

void Unsynced::all_synced() {
  commit(now_);
  for (auto& [inode, file] : files_) file.synced();
  std::erase_if(files_, [](const auto& file) { return file.second.is_durable(); });
}

std::string Unsynced::new_grave() { return graveyard_ + "/" + std::to_string(++graves_); }

std::string Unsynced::bury(const std::string& path) {
  std::string grave = new_grave();
  return ::rename(path.c_str(), grave.c_str()) == 0 ? grave : "";
}

nlink_t Unsynced::buried_links(ino_t inode) const {
  const auto found = buried_.find(inode);
  return found == buried_.end() ? 0 : found->second;
}

// The change is one of its folders, and of the files that have gained or lost a name.
void Unsynced::add(Entry entry) {
  entry.position = ++now_;
  for (const DirectoryEntry* name : {&entry.name, &entry.from}) {
    if (!name->directory) continue;
    last_changes_[folder_of(*name)].any = now_;
    last_changes_[stat_of_path(name->path()).st_ino].any = now_;
  }
  if (!entry.grave.empty()) {
    const ino_t inode = stat_of_path(entry.grave).st_ino;
    last_changes_[inode].any = now_;
    ++buried_[inode];
  }
  entries_.push_back(std::move(entry));
}

int Unsynced::unlink(const DirectoryEntry& entry) {
  if (S_ISDIR(stat_of_path(entry.path()).st_mode)) return -EISDIR;
  const std::string grave = bury(entry.path());
  if (grave.empty()) return -errno;
  add({Entry::kRemoved, entry, {}, grave, {folder_of(entry)}});
  return 0;
}

int Unsynced::rmdir(const DirectoryEntry& entry) {
  struct stat info {};
  if (::lstat(entry.path().c_str(), &info) != 0) return -errno;
  if (!S_ISDIR(info.st_mode)) return -ENOTDIR;
  if (!is_empty_folder(entry.path().c_str())) return -ENOTEMPTY;
  const std::string grave = bury(entry.path());
  if (grave.empty()) return -errno;
  add({Entry::kRemoved, entry, {}, grave, {folder_of(entry)}});
  return 0;
}

int Unsynced::rename(const DirectoryEntry& from, const DirectoryEntry& to) {
  const std::string source = from.path(), target = to.path();
  struct stat old {}, replaced {};
  if (::lstat(source.c_str(), &old) != 0) return -errno;
  const bool replaces = ::lstat(target.c_str(), &replaced) == 0;
  if (replaces && old.st_ino == replaced.st_ino) return 0;
  if (replaces && S_ISDIR(replaced.st_mode) != S_ISDIR(old.st_mode))
    return S_ISDIR(old.st_mode) ? -ENOTDIR : -EISDIR;
  if (replaces && S_ISDIR(replaced.st_mode) && !is_empty_folder(target.c_str())) return -ENOTEMPTY;
  std::string grave;
  if (replaces && (grave = bury(target)).empty()) return -errno;
  if (::rename(source.c_str(), target.c_str()) != 0) {
    const int why = errno;
    if (replaces) ::rename(grave.c_str(), target.c_str());
    return -why;
  }
  const ino_t left = folder_of(from), reached = folder_of(to);
  if (!strict_ || left == reached || S_ISDIR(old.st_mode)) {
    add({Entry::kRenamed, to, from, grave, {reached}});
    return 0;
  }
  // Two entries of two folders; the old name does not go for good before the new one is durable.
  const std::string twin = new_grave();
  if (::link(target.c_str(), twin.c_str()) == 0) add({Entry::kRemoved, from, {}, twin, {left, reached}});
  add({Entry::kCreated, to, {}, grave, {reached}});
  return 0;
}

int Unsynced::exchange(const DirectoryEntry& one, const DirectoryEntry& other) {
  if (swap_names(one, other) != 0) return -errno;
  add({Entry::kExchanged, other, one, "", {folder_of(one), folder_of(other)}});
  return 0;
}

void Unsynced::linked(const DirectoryEntry& entry) {
  add({Entry::kCreated, entry, {}, "", {folder_of(entry)}});
}

void Unsynced::created(const DirectoryEntry& entry) {
  linked(entry);
  last_changes_[stat_of_path(entry.path()).st_ino].data = now_;
}

std::vector<JournalPosition> Unsynced::uncommitted() const {
  std::vector<JournalPosition> positions;
  for (const Entry& entry : entries_) positions.push_back(entry.position);
  for (const auto& [inode, file] : files_)
    for (const JournalPosition position : file.steps()) positions.push_back(position);
  std::sort(positions.begin(), positions.end());
  return positions;
}

// The journal reaches the disk.
void Unsynced::commit(JournalPosition through) {
  for (; !entries_.empty() && entries_.front().position <= through; entries_.pop_front())
    forget(entries_.front());
  for (auto& [inode, file] : files_) file.commit(through);
  std::erase_if(last_changes_, [&](const auto& last) { return last.second.any <= through; });
}

void Unsynced::folder_synced(int fd) {
  commit_for(inode_of(fd), SyncScope::kDataAndMetadata);
  if (!strict_) return;
  struct stat info {};
  std::set<ino_t> settled{inode_of(fd)};
  while (!settled.empty()) {
    const ino_t folder = *settled.begin();
    settled.erase(settled.begin());
    for (auto at = entries_.begin(); at != entries_.end();) {
      const bool one = at->folders.erase(folder) > 0;
      if (!one || !at->folders.empty()) {
        ++at;
        continue;
      }
      // A folder that is gone for good takes with it what was done in it.
      if (!at->grave.empty() && ::lstat(at->grave.c_str(), &info) == 0 && S_ISDIR(info.st_mode))
        settled.insert(info.st_ino);
      forget(*at);
      at = entries_.erase(at);
    }
  }
}

// Nobody can come back to it; who has it open still reads it.
void Unsynced::forget(const Entry& entry) {
  if (entry.grave.empty()) return;
  const struct stat info = stat_of_path(entry.grave);
  if (info.st_nlink == 1) files_.erase(info.st_ino);
  if (const auto buried = buried_.find(info.st_ino); buried != buried_.end() && --buried->second == 0)
    buried_.erase(buried);
  remove_whole(entry.grave);
}

void Unsynced::undo(const Entry& entry) {
  // What has the name by now is newer, and durable.
  const auto give_back = [](const std::string& file, const std::string& name) {
    struct stat info {};
    if (::lstat(name.c_str(), &info) != 0) ::rename(file.c_str(), name.c_str());
  };
  if (entry.kind == Entry::kCreated) remove_whole(entry.name.path());
  if (entry.kind == Entry::kRenamed) give_back(entry.name.path(), entry.from.path());
  if (entry.kind == Entry::kExchanged) swap_names(entry.name, entry.from);
  if (entry.grave.empty()) return;
  give_back(entry.grave, entry.name.path());
  remove_whole(entry.grave);
}

// Strict POSIX rules keep no order.
JournalPosition Unsynced::first_lost() const {
  const auto positions = uncommitted();
  return strict_ || positions.empty() ? kEndOfJournal : positions.front();
}

std::map<ino_t, FileRemains> Unsynced::remains() const {
  std::map<ino_t, FileRemains> all;
  for (const auto& [inode, file] : files_) all.emplace(inode, file.remains(first_lost()));
  return all;
}

// As if the kernel had written them back in time. What a failed sync has dropped would be a gap.
void Unsynced::save(const std::vector<HarmedFiles>& spared) {
  std::vector<ino_t> saved;
  for (auto& [inode, file] : files_) {
    const std::string name = label_of(file.fd());
    const bool spares_gaps = spares(spared, name, FileHarm::kZeros) || spares(spared, name, FileHarm::kTorn);
    if (!spares(spared, name, FileHarm::kLost) && !(spares_gaps && file.has_failed_blocks())) continue;
    file.retry_failed();
    saved.push_back(inode);
  }
  for (const ino_t inode : saved) file_synced(inode, SyncScope::kDataAndMetadata);
  JournalPosition through = 0;
  for (const Entry& entry : entries_)
    if (spares(spared, entry.name.label(), FileHarm::kLost)) through = entry.position;
  journal_end_ = std::max(journal_end_, through);
  commit(through);
}

LostAtPowerOff Unsynced::lose(std::optional<uint64_t> seed, const std::vector<HarmedFiles>& spared) {
  if (!spared.empty()) save(spared);
  Rng rng(seed.value_or(0));
  // A name is dangerous when it is undone, and a truncation when it survives.
  const auto ends = uncommitted();
  const bool truncates =
      std::ranges::any_of(files_, [](const auto& file) { return file.second.has_truncation(); });
  if (seed && !ends.empty() && rng.chance(truncates ? 3 : 2, 4)) {
    const JournalPosition end = ends[rng.below(ends.size())];
    for (auto& [inode, file] : files_) {
      // A journal that has a step has all that came before it.
      for (const JournalPosition position : file.steps())
        if (position <= end) journal_end_ = std::max(journal_end_, position);
      file.commit(end);
    }
    if (!strict_) commit(end);
  }
  LostAtPowerOff lost;
  constexpr int64_t kUnknownAge = INT64_MAX;
  int64_t oldest = 0;  // in calls of second_passed()
  const auto undone = uncommitted();
  const JournalPosition first = first_lost();
  for (auto& [inode, file] : files_) {
    const std::string name = label_of(file.fd());
    const int64_t age = file.is_age_known() ? file.age() : kUnknownAge;
    const FileLoss loss =
        file.lose(seed && !spares(spared, name, FileHarm::kTorn) ? &rng : nullptr, first,
                  spares(spared, name, FileHarm::kZeros) ? Zeros::kAvoided : Zeros::kPossible);
    if (loss.newest > 0) journal_end_ = std::max(journal_end_, loss.newest - 1);
    lost.bytes += loss.bytes;
    lost.files += loss.bytes > 0;
    lost.torn += loss.torn;
    if (loss.bytes > 0) oldest = std::max(oldest, age);
    if (loss.bytes > 0 && !name.empty())
      lost.changes.insert(loss.zeros ? lost.changes.begin() : lost.changes.end(),
                          name + describe_loss(loss));
  }
  for (const JournalPosition position : undone) lost.posix_only += position <= journal_end_;
  files_.clear();
  for (auto at = entries_.rbegin(); at != entries_.rend(); ++at) {
    const std::string change = at->kind == Entry::kCreated   ? "creation of "
                               : at->kind == Entry::kRemoved ? "removal of "
                                                             : "rename of " + at->from.label() + " to ";
    lost.changes.push_back(change + at->name.label() + " undone");
    lost.moved_directory |= at->kind == Entry::kExchanged || S_ISDIR(stat_of_path(at->name.path()).st_mode);
    undo(*at);
    oldest = std::max<int64_t>(oldest, recent_seconds_.end() - std::ranges::lower_bound(recent_seconds_, at->position));
    ++lost.entries;
  }
  if (oldest != kUnknownAge) lost.age = oldest + 1;
  entries_.clear();
  last_changes_.clear();
  buried_.clear();
  return lost;
}

}  // namespace assay::agent
