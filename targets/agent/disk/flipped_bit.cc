#include "targets/agent/disk/flipped_bit.h"

#include <fnmatch.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "checkers/history/rng.h"

namespace assay::agent {
namespace {

constexpr size_t kRememberedWrites = 128;  // recent ones are those that a restart reads

ino_t inode_number(int fd) {
  struct stat info {};
  return fstat(fd, &info) == 0 ? info.st_ino : 0;
}

std::map<ino_t, std::string> paths_under(const std::string& folder) {
  std::map<ino_t, std::string> files;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error)) {
    struct stat info {};
    if (lstat(at->path().c_str(), &info) == 0)
      files[info.st_ino] = at->path().lexically_relative(folder);
  }
  return files;
}

}  // namespace

void FlippedBit::written(int fd, off_t at, size_t size) {
  if (size == 0) return;
  const ino_t inode = inode_number(fd);
  const Write made{at, at + static_cast<off_t>(size)};
  if (damage_ && damage_->inode == inode && damage_->offset >= at && damage_->offset < made.end)
    damage_.reset();
  std::deque<Write>& writes = files_[inode].writes;
  std::erase_if(writes, [&](const Write& old) { return old.begin < made.end && at < old.end; });
  writes.push_back(made);
  if (writes.size() > kRememberedWrites) writes.pop_front();
}

void FlippedBit::synced(int fd) {
  const auto found = files_.find(inode_number(fd));
  if (found == files_.end() || found->second.writes.back().syncs > 0) return;
  for (Write& write : found->second.writes) ++write.syncs;
  found->second.last_sync = ++syncs_;
}

void FlippedBit::sync_failed(int fd) { files_.erase(inode_number(fd)); }

void FlippedBit::resized(int fd, off_t size) {
  const ino_t inode = inode_number(fd);
  if (damage_ && damage_->inode == inode && damage_->offset >= size) damage_.reset();
  files_.erase(inode);
}

std::optional<FlippedBit::Place> FlippedBit::flip(const std::string& folder,
                                                  const std::string& pattern, uint64_t seed) {
  auto paths = paths_under(folder);
  std::erase_if(paths, [&](const auto& file) {
    return fnmatch(pattern.c_str(), file.second.c_str(), FNM_PATHNAME) != 0;
  });
  const std::pair<const ino_t, File>* newest = nullptr;
  for (const auto& file : files_)
    if (paths.contains(file.first) && file.second.writes.front().is_settled() &&
        (newest == nullptr || file.second.last_sync > newest->second.last_sync))
      newest = &file;
  if (newest == nullptr) return std::nullopt;
  Rng rng(seed);
  const std::deque<Write>& writes = newest->second.writes;
  const Write& write = writes[rng.below(std::ranges::count_if(writes, &Write::is_settled))];
  damage_ = {newest->first, rng.between(write.begin, write.end - 1), 1U << rng.below(8)};
  reads_ = 0;
  return Place{paths.at(newest->first), damage_->offset};
}

std::vector<std::string> FlippedBit::candidates(const std::string& folder) const {
  std::vector<std::string> paths;
  for (const auto& [inode, path] : paths_under(folder))
    if (const auto file = files_.find(inode);
        file != files_.end() && file->second.writes.front().is_settled())
      paths.push_back(path);
  std::ranges::sort(paths);
  return paths;
}

void FlippedBit::apply(int fd, off_t at, std::span<char> bytes) {
  if (!damage_ || damage_->offset < at || damage_->offset >= at + std::ssize(bytes) ||
      inode_number(fd) != damage_->inode)
    return;
  char& byte = bytes[damage_->offset - at];
  byte = static_cast<char>(static_cast<unsigned char>(byte) ^ damage_->mask);
  ++reads_;
}

}  // namespace assay::agent
