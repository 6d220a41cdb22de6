#include "targets/agent/disk/file_damage.h"

#include <fcntl.h>
#include <fnmatch.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "targets/agent/disk/backing_file.h"
#include "targets/agent/disk/unsynced_file.h"

namespace assay::agent {
namespace {

constexpr size_t kRememberedWrites = 128;  // recent ones are those that a restart reads
constexpr int kSyncsInLog = 2;

// The most recently written first.
std::vector<std::string> regular_files() {
  std::vector<std::pair<std::filesystem::file_time_type, std::string>> files;
  std::error_code error, ignored;
  for (std::filesystem::recursive_directory_iterator at(".", error), end; !error && at != end;
       at.increment(error))
    if (is_regular_file(at->symlink_status(ignored)))
      files.emplace_back(at->last_write_time(ignored), at->path().lexically_relative("."));
  std::ranges::sort(files, std::greater());
  std::vector<std::string> paths;
  paths.reserve(files.size());
  for (auto& [time, path] : files) paths.push_back(std::move(path));
  return paths;
}

off_t block_end(off_t at) { return (at / kDiskBlock + 1) * kDiskBlock; }

bool changes_bytes(Damage kind) { return kind != Damage::kTruncate && kind != Damage::kMissing; }

}  // namespace

void FileDamage::will_write(int fd, off_t at, size_t size) {
  if (size == 0) return;
  const ino_t inode = stat_of_fd(fd).st_ino;
  Write made{at, at + static_cast<off_t>(size)};
  if (harm_ && harm_->inode == inode && made.end > harm_->offset &&
      (harm_->kind == Damage::kTruncate || at < harm_->offset + std::ssize(harm_->bytes)))
    harm_.reset();
  const auto kept = static_cast<size_t>(std::min(made.end, block_end(at)) - at);
  made.replaced = read_range(fd, at, kept);
  made.replaced.resize(kept);
  std::deque<Write>& writes = files_[inode];
  std::erase_if(writes, [&](const Write& old) { return old.begin < made.end && at < old.end; });
  writes.push_back(std::move(made));
  if (writes.size() > kRememberedWrites) writes.pop_front();
}

void FileDamage::will_resize(int fd, off_t size) {
  const ino_t inode = stat_of_fd(fd).st_ino;
  if (harm_ && harm_->inode == inode && (harm_->offset >= size || !changes_bytes(harm_->kind)))
    harm_.reset();
  // A store may trim the unused end of a segment as it begins the next.
  const auto is_cut = [&](const Write& write) { return write.end > size; };
  if (const auto file = files_.find(inode);
      file != files_.end() && std::ranges::any_of(file->second, is_cut))
    files_.erase(file);
}

void FileDamage::synced(int fd) {
  const auto found = files_.find(stat_of_fd(fd).st_ino);
  if (found == files_.end() || found->second.back().syncs > 0) return;
  for (Write& write : found->second) ++write.syncs;
}

void FileDamage::sync_failed(int fd) { files_.erase(stat_of_fd(fd).st_ino); }

void FileDamage::read(int fd, off_t at, std::span<char> bytes) {
  if (!harm_ || stat_of_fd(fd).st_ino != harm_->inode) return;
  if (!changes_bytes(harm_->kind)) {
    noticed_ |= at + std::ssize(bytes) >= harm_->offset;
    return;
  }
  const off_t from = std::max(at, harm_->offset);
  const off_t to = std::min(at + std::ssize(bytes), harm_->offset + std::ssize(harm_->bytes));
  if (from >= to) return;
  harm_->bytes.copy(&bytes[from - at], to - from, from - harm_->offset);
  noticed_ = true;
}

void FileDamage::searched(int directory) {
  noticed_ |= harm_ && harm_->inode == stat_of_fd(directory).st_ino;
}

std::vector<FileDamage::Write> FileDamage::writes_to_damage(ino_t inode,
                                                            const DamageRequest& request) const {
  std::vector<Write> writes;
  if (const auto file = files_.find(inode); file != files_.end())
    for (const Write& write : file->second)
      if (write.syncs >= (request.log ? kSyncsInLog : 1)) writes.push_back(write);
  return writes;
}

std::vector<std::string> FileDamage::logs() const {
  std::vector<std::string> paths = regular_files();
  std::erase_if(paths, [&](const std::string& path) {
    return writes_to_damage(stat_of_path(path).st_ino, {.log = true}).empty();
  });
  std::ranges::sort(paths);
  return paths;
}

// False if the damage would change nothing.
bool FileDamage::choose_bytes(Harm& harm, const Write& write, bool log, Rng& rng) {
  const int fd = harm.file.get();
  harm.offset = rng.between(write.begin, write.end - 1);
  switch (harm.kind) {
    case Damage::kFlip:
      harm.bytes = read_range(fd, harm.offset, 1);
      for (char& byte : harm.bytes) byte = static_cast<char>(byte ^ (1 << rng.below(8)));
      break;
    case Damage::kZero:
      harm.offset = block_end(harm.offset) - kDiskBlock;
      harm.bytes.resize(std::min(log ? write.end : stat_of_fd(fd).st_size, block_end(harm.offset)) -
                        harm.offset);
      break;
    case Damage::kStale:
      harm.offset = write.begin;
      harm.bytes = write.replaced;
      break;
    case Damage::kTruncate:
      // A store need not read an empty file, and nothing would show that it met the damage.
      harm.offset = std::max<off_t>(harm.offset, 1);
      return harm.offset < stat_of_fd(fd).st_size;
    case Damage::kMissing:
      return true;
  }
  return harm.bytes != read_range(fd, harm.offset, harm.bytes.size());
}

std::optional<FileDamage::Harm> FileDamage::choose(const DamageRequest& request) const {
  Rng rng(request.seed);
  // The heal would bring a missing old segment back after the store has compacted past it.
  const bool wants_older = request.older && request.kind != Damage::kMissing;
  std::optional<Harm> newest;
  int matches = 0;
  for (const std::string& path : regular_files()) {
    if (fnmatch(request.files.c_str(), path.c_str(), FNM_PATHNAME) != 0) continue;
    ++matches;
    const struct stat info = stat_of_path(path);
    std::vector<Write> writes = writes_to_damage(info.st_ino, request);
    if (!request.log && request.kind != Damage::kStale && info.st_size > 0)
      writes = {{0, info.st_size}};
    rng.shuffle(writes);
    for (const Write& write : writes) {
      Harm harm{request.kind, path, Fd(::open(path.c_str(), O_RDWR | O_CLOEXEC)), info.st_ino};
      if (!harm.file || !choose_bytes(harm, write, request.log, rng)) continue;
      if (!wants_older || matches > 1) return harm;
      newest = std::move(harm);
      break;
    }
  }
  return newest;
}

std::optional<std::string> FileDamage::apply(const DamageRequest& request) {
  undo();
  noticed_ = false;
  std::optional<Harm> harm = choose(request);
  if (!harm) return std::nullopt;
  const int fd = harm->file.get();
  const std::string place = "at byte " + std::to_string(harm->offset) + " of " + harm->path;
  const std::string amount = std::to_string(harm->bytes.size()) + " bytes ";
  std::string done;
  switch (harm->kind) {
    case Damage::kFlip:
      done = "flipped a bit " + place;
      break;
    case Damage::kZero:
      done = "zeroed " + amount + place;
      break;
    case Damage::kStale:
      done = "reverted " + amount + place;
      break;
    case Damage::kTruncate:
      harm->bytes = read_range(fd, harm->offset, stat_of_fd(fd).st_size - harm->offset);
      if (::ftruncate(fd, harm->offset) != 0) return std::nullopt;
      done = "truncated " + place;
      break;
    case Damage::kMissing:
      harm->inode = stat_of_path(std::filesystem::path("./" + harm->path).parent_path()).st_ino;
      if (::rename(harm->path.c_str(), hideout_.c_str()) != 0) return std::nullopt;
      done = "removed " + harm->path;
      break;
  }
  harm_ = std::move(harm);
  return done;
}

void FileDamage::undo() {
  if (!harm_) return;
  if (harm_->kind == Damage::kTruncate)
    std::ignore =
        ::pwrite(harm_->file.get(), harm_->bytes.data(), harm_->bytes.size(), harm_->offset);
  if (harm_->kind == Damage::kMissing) {
    std::ignore =
        ::link(hideout_.c_str(), harm_->path.c_str());  // fails if the name is in use again
    ::unlink(hideout_.c_str());
  }
  harm_.reset();
}

}  // namespace assay::agent
