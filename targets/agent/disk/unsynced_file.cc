#include "targets/agent/disk/unsynced_file.h"

#include <algorithm>
#include <functional>

#include "targets/agent/disk/backing_file.h"

namespace assay::agent {
namespace {

// Bounds on the memory for a file that is never synced. Some intermediate states are left out.
constexpr size_t kVersionsMax = 8, kSizesMax = 64, kEpochsMax = 16;

off_t draw_size(const std::vector<off_t>& sizes, Rng& rng) {
  switch (rng.below(3)) {
    case 0:
      return sizes.front();
    case 1:
      return sizes[rng.below(sizes.size())];
    default:
      const off_t page = rng.between(sizes.front(), sizes.back()) / kDiskBlock * kDiskBlock;
      return page > sizes.front() ? page : sizes.back();
  }
}

// A block of zeros is taken for a hole or a preallocated extent, which look the same.
bool is_hole(std::string_view block) { return block.find_first_not_of('\0') == block.npos; }

std::string padded(std::string bytes, size_t size) {
  bytes.resize(size);
  return bytes;
}

std::string draw_sectors(const std::vector<std::string>& versions, size_t size, Rng& rng) {
  std::string block;
  while (block.size() < size)
    block += padded(versions[rng.below(versions.size())], size).substr(block.size(), kDiskSector);
  return block;
}

uint64_t bytes_in_other_sectors(std::string_view one, std::string_view other) {
  uint64_t bytes = 0;
  for (size_t at = 0; at < one.size(); at += kDiskSector)
    if (const auto sector = one.substr(at, kDiskSector); sector != other.substr(at, kDiskSector))
      bytes += sector.size();
  return bytes;
}

}  // namespace

UnsyncedFile::UnsyncedFile(Fd fd)
    : fd_(std::move(fd)), epochs_{Epoch{.sizes = {{stat_of_fd(fd_.get()).st_size, 0}}}} {}

std::vector<UnsyncedFile::Version>::iterator UnsyncedFile::Block::on_device() {
  return std::find_if(versions.begin(), versions.end() - 1,
                      [](const Version& one) { return one.replaced_on_device == kEndOfJournal; });
}

// True if a block was a hole.
bool UnsyncedFile::save_blocks(off_t from, off_t to, JournalPosition now, Change change) {
  const off_t size = stat_of_fd(fd()).st_size;
  bool was_empty = false;
  for (off_t at = from / kDiskBlock * kDiskBlock; at < to; at += kDiskBlock) {
    Block& block = blocks_[at];
    const bool is_needed = change == Change::kTruncation ||
                           (change == Change::kWrite && block.state == BlockState::kOnDevice);
    block.state = BlockState::kDirty;
    if (!is_needed && block.versions.size() >= kVersionsMax &&
        block.versions.back().replaced > epochs_.back().began)
      continue;
    block.versions.push_back({at < size ? read_range(fd(), at, kDiskBlock) : "", now});
    was_empty |= is_hole(block.versions.back().bytes);
  }
  return was_empty;
}

bool UnsyncedFile::will_write(off_t at, size_t size, WritePath path, JournalPosition now) {
  const off_t end = at + static_cast<off_t>(size);
  const bool grows = end > stat_of_fd(fd()).st_size;
  const bool fills_hole =
      save_blocks(at, end, now, path == WritePath::kDirect ? Change::kDirectWrite : Change::kWrite);
  if (Epoch& epoch = epochs_.back(); end > epoch.last_size()) {
    if (epoch.sizes.size() == kSizesMax) epoch.sizes.erase(epoch.last_size());
    epoch.sizes.emplace(end, now);
  }
  if (path == WritePath::kDirect) write_back(at, end, now);
  return grows || fills_hole;
}

JournalPosition UnsyncedFile::will_resize(off_t size, JournalPosition now) {
  const off_t before = stat_of_fd(fd()).st_size;
  if (size < before) save_blocks(size, before, now, Change::kTruncation);
  if (size != before) epochs_.push_back({now, {{size, now}}, size < before});
  return epochs_.size() > kEpochsMax ? epochs_[1].began : 0;
}

void UnsyncedFile::write_back(off_t from, off_t to, JournalPosition now) {
  const off_t size = epochs_.back().last_size();
  off_t end = 0;
  for (auto one = blocks_.upper_bound(from - kDiskBlock);
       one != blocks_.end() && one->first < std::min(to, size); ++one) {
    auto& [at, block] = *one;
    if (block.state != BlockState::kDirty) continue;
    block.state = BlockState::kOnDevice;
    for (Version& version : block.versions)
      version.replaced_on_device = std::min(version.replaced_on_device, now);
    end = std::min(at + kDiskBlock, size);
  }
  if (end > 0) write_backs_.push_back({now, from, end});
}

void UnsyncedFile::commit(JournalPosition through) {
  commit_resizes(through);
  const auto is_gone = [&](const Version& one) { return one.replaced_on_device <= through; };
  for (; !write_backs_.empty() && write_backs_.front().position <= through;
       write_backs_.pop_front()) {
    const auto [position, from, to] = write_backs_.front();
    if (position > epochs_.front().began) keep_size(to);
    for (auto block = blocks_.upper_bound(from - kDiskBlock);
         block != blocks_.end() && block->first < to;) {
      std::erase_if(block->second.versions, is_gone);
      block = block->second.versions.empty() ? blocks_.erase(block) : std::next(block);
    }
  }
}

void UnsyncedFile::device_flushed(JournalPosition now) {
  if (epochs_.size() > 1) return;  // a resize may have freed the blocks
  const auto is_gone = [&](const Version& one) { return one.replaced_on_device <= now; };
  for (auto one = write_backs_.rbegin(); one != write_backs_.rend() && one->position > flushed_;
       ++one) {
    for (auto block = blocks_.upper_bound(one->from - kDiskBlock);
         block != blocks_.end() && block->first < one->to;) {
      std::vector<Version>& versions = block->second.versions;
      const bool is_allocated = !is_hole(versions.front().bytes);
      if (is_allocated && one->to <= epochs_.front().first_size()) std::erase_if(versions, is_gone);
      block = versions.empty() ? blocks_.erase(block) : std::next(block);
    }
  }
  flushed_ = now;
}

void UnsyncedFile::commit_resizes(JournalPosition through) {
  while (epochs_.size() > 1 && epochs_[1].began <= through) {
    epochs_.pop_front();
    const off_t cut = epochs_.front().first_size();
    const auto is_older = [&](const Version& one) { return one.replaced <= epochs_.front().began; };
    for (auto block = blocks_.lower_bound(cut - kDiskBlock + 1); block != blocks_.end();) {
      std::vector<Version>& versions = block->second.versions;
      const off_t left = cut - block->first;
      if (left <= 0) std::erase_if(versions, is_older);
      for (Version& version : versions)
        if (is_older(version) && std::ssize(version.bytes) > left) version.bytes.resize(left);
      block = versions.empty() ? blocks_.erase(block) : std::next(block);
    }
  }
}

void UnsyncedFile::synced() {
  const off_t size = stat_of_fd(fd()).st_size;
  std::erase_if(blocks_, [&](const auto& one) {
    return one.second.state != BlockState::kDropped || one.first >= size;
  });
  for (auto& [at, block] : blocks_) block.versions.erase(block.versions.begin(), block.on_device());
  epochs_ = {Epoch{.sizes = {{size, 0}}}};
  age_ = 0;
  has_mapped_pages_ = false;
}

void UnsyncedFile::range_synced(off_t from, off_t to) {
  blocks_.erase(blocks_.lower_bound(from - kDiskBlock + 1), blocks_.lower_bound(to));
  keep_size(std::min((to + kDiskBlock - 1) / kDiskBlock * kDiskBlock, epochs_.back().last_size()));
}

void UnsyncedFile::keep_size(off_t at_least) {
  auto& sizes = epochs_.front().sizes;
  if (at_least > sizes.begin()->first) sizes.erase(sizes.begin(), sizes.emplace(at_least, 0).first);
}

void UnsyncedFile::sync_failed(off_t from, off_t to) {
  for (auto& [at, block] : blocks_)
    if (at + kDiskBlock > from && at < to && block.state == BlockState::kDirty)
      block.state = BlockState::kDropped;
}

void UnsyncedFile::retry_failed() {
  for (auto& [at, block] : blocks_)
    if (block.state == BlockState::kDropped) block.state = BlockState::kDirty;
}

void UnsyncedFile::evict(off_t from, off_t to) {
  const off_t size = stat_of_fd(fd()).st_size;
  for (auto one = blocks_.lower_bound(from);
       one != blocks_.end() && one->first < std::min(to, size); ++one) {
    auto& [at, block] = *one;
    if (block.state != BlockState::kDropped) continue;
    Version stored = *block.on_device();
    // A truncation holds while the machine runs, committed or not.
    for (const Epoch& epoch : epochs_)
      if (epoch.began >= stored.replaced)
        stored.bytes.resize(std::clamp<off_t>(epoch.first_size() - at, 0, kDiskBlock));
    stored.bytes.resize(std::min(kDiskBlock, size - at));
    if (::pwrite(fd(), stored.bytes.data(), stored.bytes.size(), at) > 0)
      block.versions.erase(block.on_device() + 1, block.versions.end());
  }
}

bool UnsyncedFile::is_durable() const {
  return blocks_.empty() && epochs_.size() == 1 && epochs_.front().sizes.size() == 1;
}

bool UnsyncedFile::has_failed_blocks() const {
  return std::ranges::any_of(
      blocks_, [](const auto& one) { return one.second.state == BlockState::kDropped; });
}

std::vector<JournalPosition> UnsyncedFile::steps() const {
  std::vector<JournalPosition> positions;
  for (size_t i = 1; i < epochs_.size(); ++i) positions.push_back(epochs_[i].began);
  for (const WriteBack& one : write_backs_) positions.push_back(one.position);
  return positions;
}

bool UnsyncedFile::has_truncation() const {
  return std::any_of(epochs_.begin() + 1, epochs_.end(), std::mem_fn(&Epoch::truncates));
}

FileRemains UnsyncedFile::remains(JournalPosition lost) const {
  FileRemains remains;
  for (const auto& [size, written] : epochs_.front().sizes)
    if (remains.sizes.empty() || written < lost) remains.sizes.push_back(size);
  for (const auto& one : blocks_) {
    const auto& [at, block] = one;
    if (at >= remains.sizes.back()) break;
    const auto freed = std::find_if(epochs_.begin() + 1, epochs_.end(), [&](const Epoch& epoch) {
      return epoch.first_size() <= one.first;
    });
    std::vector<std::string>& versions = remains.versions[at];
    for (const Version& version : block.versions)
      if (freed == epochs_.end() || version.replaced <= freed->began)
        versions.push_back(version.bytes);
    if (freed == epochs_.end()) versions.push_back(read_range(fd(), at, kDiskBlock));
    if (block.state == BlockState::kDropped || versions.empty()) versions.resize(1);
    // Only the journal allocates or frees a block.
    for (size_t i = 1; i < versions.size(); ++i)
      if (block.versions[i - 1].replaced > lost && is_hole(versions[i - 1]) != is_hole(versions[i]))
        versions.resize(i);
  }
  return remains;
}

FileLoss UnsyncedFile::lose(Rng* rng, JournalPosition lost, Zeros zeros) {
  const FileRemains possible = remains(lost);
  const off_t size = rng != nullptr ? draw_size(possible.sizes, *rng) : possible.sizes.front();
  FileLoss loss{.bytes = static_cast<uint64_t>(std::max<off_t>(stat_of_fd(fd()).st_size - size, 0)),
                .torn = size > possible.sizes.front(),
                .truncated = epochs_.front().truncates,
                .newest = epochs_.front().sizes.lower_bound(size)->second};
  if (::ftruncate(fd(), size) != 0) return {};
  bool only_oldest = rng == nullptr;
  const bool leaves_gaps = rng != nullptr && rng->chance(1, 4);  // pages mostly go out in order
  for (const auto& [at, versions] : possible.versions) {
    if (at >= size) break;
    const auto length = static_cast<size_t>(std::min(kDiskBlock, size - at));
    std::string block = versions.front();
    if (!only_oldest && block.size() >= length && !is_hole(block)) {
      block = draw_sectors(versions, length, *rng);
    } else if (!only_oldest) {
      block = zeros == Zeros::kAvoided ? versions.back() : versions[rng->below(versions.size())];
      only_oldest = block.size() < length && !leaves_gaps;
    }
    if (is_hole(versions.front()) && !is_hole(block))
      loss.newest = std::max(loss.newest, blocks_.at(at).versions.front().replaced);
    const bool is_short = block.size() < length;
    block.resize(length);
    loss.torn |= block != padded(versions.front(), length);
    const uint64_t bytes =
        bytes_in_other_sectors(block, padded(read_range(fd(), at, length), length));
    if (bytes > 0 && ::pwrite(fd(), block.data(), length, at) > 0) loss.bytes += bytes;
    loss.zeros |= is_short && bytes > 0;
  }
  return loss;
}

}  // namespace assay::agent
