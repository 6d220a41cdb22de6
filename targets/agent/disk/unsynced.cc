#include "targets/agent/disk/unsynced.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

namespace assay::agent {
namespace {

constexpr off_t kBlock = 4096;
constexpr off_t kSector = 512;  // what a disk writes whole or not at all

ino_t inode_of(int fd) {
  struct stat info {};
  return fstat(fd, &info) == 0 ? info.st_ino : 0;
}
off_t size_of(int fd) {
  struct stat info {};
  return fstat(fd, &info) == 0 ? info.st_size : 0;
}
ino_t folder_of(const std::string& path) {
  const size_t slash = path.rfind('/');
  struct stat info {};
  return stat(slash == std::string::npos ? "." : path.substr(0, slash).c_str(), &info) == 0 ? info.st_ino : 0;
}

// Relative to the working directory; empty if the file has no name there.
std::string name_in_folder(int fd) {
  struct stat info {};
  if (fstat(fd, &info) != 0 || info.st_nlink == 0) return "";
  std::error_code ignored;
  const std::string name = std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(fd), ignored)
                               .lexically_relative(std::filesystem::read_symlink("/proc/self/cwd", ignored));
  return name.starts_with("../") ? "" : name;
}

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

// splitmix64: draws that are the same everywhere.
uint64_t mix(uint64_t& state) {
  uint64_t z = state += 0x9e3779b97f4a7c15;
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
  z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
  return z ^ (z >> 31);
}

// How long a file is that was growing: as before, as now, or up to a sector in between.
off_t draw_size(off_t durable, off_t now, uint64_t& draw) {
  if (now <= durable) return durable;
  const auto between = static_cast<uint64_t>((now - 1) / kSector - durable / kSector);
  const uint64_t drawn = mix(draw) % (between + 2);
  if (drawn == 0) return durable;
  return drawn > between ? now : (durable / kSector + static_cast<off_t>(drawn)) * kSector;
}

}  // namespace

Unsynced::Unsynced(std::string graveyard) : graveyard_(std::move(graveyard)) {
  remove_whole(graveyard_);
  ::mkdir(graveyard_.c_str(), 0700);
}

Unsynced::~Unsynced() {
  for (auto& [inode, file] : files_) ::close(file.fd);
  remove_whole(graveyard_);
}

// The first change since it was durable: what it is now is how it was then.
Unsynced::File& Unsynced::file_of(int fd) {
  auto [at, fresh] = files_.try_emplace(inode_of(fd));
  if (!fresh) return at->second;
  char path[64];
  snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
  at->second.fd = ::open(path, O_RDWR | O_CLOEXEC);
  at->second.durable_size = at->second.shortest = size_of(fd);
  return at->second;
}

void Unsynced::will_change(File& file, off_t from, off_t to) {
  for (off_t at = from / kBlock * kBlock; at < to; at += kBlock) {
    const auto [found, fresh] = file.blocks.try_emplace(at);
    Block& block = found->second;
    block.dirty = true;
    if (!fresh || at >= file.durable_size) continue;
    block.durable.resize(static_cast<size_t>(std::min(kBlock, file.durable_size - at)));
    const ssize_t n = ::pread(file.fd, block.durable.data(), block.durable.size(), at);
    block.durable.resize(static_cast<size_t>(std::max<ssize_t>(n, 0)));
  }
}

void Unsynced::will_write(int fd, off_t at, size_t size) {
  will_change(file_of(fd), at, at + static_cast<off_t>(size));
}

void Unsynced::will_resize(int fd, off_t size) {
  File& file = file_of(fd);
  if (size < file.durable_size) will_change(file, size, file.durable_size);
  file.shortest = std::min(file.shortest, size);
}

void Unsynced::synced(int fd) {
  if (!strict_) settle();
  const auto found = files_.find(inode_of(fd));
  if (found == files_.end()) return;
  File& file = found->second;
  off_t size = size_of(fd);
  std::erase_if(file.blocks, [&](const auto& one) { return one.second.dirty || one.first >= size; });
  if (file.blocks.empty()) {
    ::close(file.fd);
    files_.erase(found);
    return;
  }
  // Of what an earlier sync has dropped the disk has what it had, less what was cut off since.
  for (auto& [at, block] : file.blocks) {
    const auto uncut = static_cast<size_t>(std::max<off_t>(file.shortest - at, 0));
    if (uncut < block.durable.size()) block.durable.resize(uncut);
  }
  // At the end of the file it has not made it longer either.
  for (auto last = file.blocks.rbegin();
       last != file.blocks.rend() && last->first + kBlock >= size; ++last)
    size = last->first + static_cast<off_t>(last->second.durable.size());
  file.durable_size = file.shortest = size;
}

void Unsynced::sync_failed(int fd) {
  const auto found = files_.find(inode_of(fd));
  if (found == files_.end()) return;
  for (auto& [at, block] : found->second.blocks) block.dirty = false;
}

std::string Unsynced::new_grave() { return graveyard_ + "/" + std::to_string(++graves_); }

std::string Unsynced::bury(const char* path) {
  std::string grave = new_grave();
  return ::rename(path, grave.c_str()) == 0 ? grave : "";
}

int Unsynced::unlink(const char* path) {
  struct stat info {};
  if (::lstat(path, &info) != 0) return -errno;
  if (S_ISDIR(info.st_mode)) return -EISDIR;
  const std::string grave = bury(path);
  if (grave.empty()) return -errno;
  entries_.push_back({Entry::kRemoved, path, "", grave, {folder_of(path)}});
  return 0;
}

int Unsynced::rmdir(const char* path) {
  struct stat info {};
  if (::lstat(path, &info) != 0) return -errno;
  if (!S_ISDIR(info.st_mode)) return -ENOTDIR;
  if (!is_empty_folder(path)) return -ENOTEMPTY;
  const std::string grave = bury(path);
  if (grave.empty()) return -errno;
  entries_.push_back({Entry::kRemoved, path, "", grave, {folder_of(path)}});
  return 0;
}

int Unsynced::rename(const char* from, const char* to) {
  struct stat old {}, replaced {};
  if (::lstat(from, &old) != 0) return -errno;
  const bool replaces = ::lstat(to, &replaced) == 0;
  if (replaces && old.st_ino == replaced.st_ino) return 0;
  if (replaces && S_ISDIR(replaced.st_mode) != S_ISDIR(old.st_mode))
    return S_ISDIR(old.st_mode) ? -ENOTDIR : -EISDIR;
  if (replaces && S_ISDIR(replaced.st_mode) && !is_empty_folder(to)) return -ENOTEMPTY;
  std::string grave;
  if (replaces && (grave = bury(to)).empty()) return -errno;
  if (::rename(from, to) != 0) {
    const int why = errno;
    if (replaces) ::rename(grave.c_str(), to);
    return -why;
  }
  const ino_t left = folder_of(from), reached = folder_of(to);
  if (!strict_ || left == reached || S_ISDIR(old.st_mode)) {
    entries_.push_back({Entry::kRenamed, to, from, grave, {reached}});
    return 0;
  }
  // Two entries of two folders; the old name does not go for good before the new one is durable.
  const std::string twin = new_grave();
  if (::link(to, twin.c_str()) == 0)
    entries_.push_back({Entry::kRemoved, from, "", twin, {left, reached}});
  entries_.push_back({Entry::kCreated, to, "", grave, {reached}});
  return 0;
}

void Unsynced::created(const char* path, int fd) {
  if (fd >= 0) file_of(fd).durable_size = 0;
  entries_.push_back({Entry::kCreated, path, "", "", {folder_of(path)}});
}

// The journal reaches the disk.
void Unsynced::settle() {
  for (const Entry& entry : entries_) forget(entry);
  entries_.clear();
}

void Unsynced::folder_synced(const char* path) {
  if (!strict_) return settle();
  struct stat info {};
  if (::stat(path, &info) != 0) return;
  std::set<ino_t> settled{info.st_ino};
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
  struct stat info {};
  if (::lstat(entry.grave.c_str(), &info) == 0 && info.st_nlink == 1) {
    const auto at = files_.find(info.st_ino);
    if (at != files_.end()) {
      ::close(at->second.fd);
      files_.erase(at);
    }
  }
  remove_whole(entry.grave);
}

void Unsynced::undo(const Entry& entry) {
  // What has the name by now is newer, and durable.
  const auto give_back = [](const std::string& file, const std::string& name) {
    struct stat info {};
    if (::lstat(name.c_str(), &info) != 0) ::rename(file.c_str(), name.c_str());
  };
  if (entry.kind == Entry::kCreated) remove_whole(entry.path);
  if (entry.kind == Entry::kRenamed) give_back(entry.path, entry.from);
  if (!entry.grave.empty()) give_back(entry.grave, entry.path);
}

// Back to what the disk has. Says how many bytes went.
uint64_t Unsynced::lose(File& file, uint64_t draw, bool torn, bool& kept) {
  const off_t now = size_of(file.fd);
  // What was written after a cut lies elsewhere on the disk, and nothing there leads to it yet.
  if (file.shortest < file.durable_size) torn = false;
  const off_t size = torn ? draw_size(file.durable_size, now, draw) : file.durable_size;
  const bool grew = size > file.durable_size;
  kept = grew;
  if (::ftruncate(file.fd, size) != 0) return 0;
  auto bytes = static_cast<uint64_t>(std::max<off_t>(now - size, 0));
  for (const auto& [at, block] : file.blocks) {
    for (off_t sector = at; sector < std::min(at + kBlock, size); sector += kSector) {
      const bool may_stay = torn && block.dirty;
      if (may_stay && grew && sector + kSector > file.durable_size) continue;
      const auto offset = static_cast<size_t>(sector - at);
      std::string there(static_cast<size_t>(std::min(kSector, size - sector)), 0);
      std::string durable =
          offset < block.durable.size() ? block.durable.substr(offset, there.size()) : "";
      durable.resize(there.size());
      if (::pread(file.fd, there.data(), there.size(), sector) >= 0 && there == durable) continue;
      if (may_stay && mix(draw) % 2 == 0) {
        kept = true;
      } else if (::pwrite(file.fd, durable.data(), durable.size(), sector) > 0) {
        bytes += durable.size();
      }
    }
  }
  return bytes;
}

LostAtPowerOff Unsynced::lose(uint64_t seed, bool torn) {
  LostAtPowerOff lost;
  for (auto& [inode, file] : files_) {
    bool kept = false;
    const uint64_t bytes = lose(file, seed ^ (static_cast<uint64_t>(inode) << 20), torn, kept);
    lost.bytes += bytes;
    lost.files += bytes > 0;
    lost.torn += kept;
    if (const std::string name = name_in_folder(file.fd); bytes > 0 && !name.empty())
      lost.changes.push_back(name + " lost " + std::to_string(bytes) + (kept ? " bytes (torn write)" : " bytes"));
    ::close(file.fd);
  }
  files_.clear();
  for (auto at = entries_.rbegin(); at != entries_.rend(); ++at) {
    undo(*at);
    ++lost.entries;
    const std::string change = at->kind == Entry::kCreated   ? "creation of "
                               : at->kind == Entry::kRemoved ? "removal of "
                                                             : "rename of " + at->from + " to ";
    lost.changes.push_back(change + at->path + " undone");
  }
  entries_.clear();
  return lost;
}

}  // namespace assay::agent
