#include "targets/backends/sim/machine_disk.h"

#include <fnmatch.h>

#include <algorithm>

#include "checkers/base/formatting.h"

namespace assay::sim {
namespace {

using Kind = raft::DiskOp::Kind;

constexpr TimeRange kCachedCall{microseconds(5), microseconds(40)};

bool is_sync(const raft::DiskOp& op) {
  return op.kind == Kind::kSync || op.kind == Kind::kSyncDirectory;
}
bool is_snapshot(const std::string& file) { return file.starts_with("snap-"); }

}  // namespace

MachineDisk::MachineDisk(const World& world, Rng rng, InProcess in_process)
    : world_(world),
      rng_(rng),
      loss_random_(rng_.next(), "loss"),
      in_process_(std::move(in_process)) {
  files_.set_scheduler([this](const raft::DiskOp& op) { schedule(op); });
}

uint64_t MachineDisk::bytes() {
  uint64_t total = 0;
  for (const auto& [name, file] : files_.files()) total += file.bytes.size();
  return total;
}

void MachineDisk::schedule(const raft::DiskOp& op) {
  const bool routine =
      (op.kind == Kind::kAppend || op.kind == Kind::kSync) && !is_snapshot(op.file);
  if (before_rare_ && !routine && rare_to_skip_-- == 0)
    world_.loop.post(std::exchange(before_rare_, nullptr));
  const Nanos delay = is_sync(op) ? sync_delay_ : Nanos{};
  if (delay > Nanos{} && delayed_syncs_++ == 0) world_.loop.post(on_first_delay_);
  in_process_(delay + draw(rng_, is_sync(op) ? world_.settings.sync : kCachedCall),
              [this] { work(); });
}

void MachineDisk::delay_syncs(Nanos by, std::function<void()> on_first) {
  sync_delay_ = by;
  delayed_syncs_ = 0;
  on_first_delay_ = std::move(on_first);
}

void MachineDisk::work() {
  const raft::DiskOp& op = files_.next();
  if (is_sync(op) && syncs_hang_) return;
  const char* error = nullptr;
  if (is_sync(op)) error = error_of(DiskCall::kSync, 0);
  if (op.kind == Kind::kAppend) error = error_of(DiskCall::kWrite, op.bytes.size());
  // Linux marks the pages of a failed sync clean, so they may be evicted.
  if (error != nullptr && op.kind == Kind::kSync && rng_.chance(1, 2))
    raft::SimDisk::lose_unsynced(files_.files().at(op.file), loss_random_);
  files_.do_next(error != nullptr, error);
}

const char* MachineDisk::error_of(DiskCall call, size_t bytes) {
  for (auto& [kind, errors] : errors_) {
    if (errors.call != call || (errors.count > 0 && !errors.full)) continue;
    errors.left -= errors.full ? static_cast<int64_t>(bytes) : 1;
    if (errors.left >= 0) continue;
    if (errors.count++ == 0) world_.loop.post(errors.on_first);
    return errors.full ? "No space left on device" : "Input/output error";
  }
  return nullptr;
}

std::string MachineDisk::lose_power() {
  syncs_hang_ = false;
  uint64_t unsynced = 0;
  for (const auto& [name, file] : files_.files()) unsynced += file.bytes.size() - file.synced;
  const size_t names = files_.lose_power(loss_random_);
  return fmt::format("power lost with {} bytes unsynced; {} file names were lost", unsynced, names);
}

void MachineDisk::before_rare_operation(std::function<void()> fn) {
  before_rare_ = std::move(fn);
  rare_to_skip_ = rng_.below(12);
}

void MachineDisk::begin_errors(const NodeFault& fault, std::function<void()> on_first_error) {
  Errors& errors = errors_[fault.kind] = {.full = fault.kind == "disk-full",
                                          .on_first = std::move(on_first_error)};
  if (errors.full) {
    errors.left = std::stoll(fault.settings.at("room"));
    return;
  }
  const std::string& call = fault.settings.at("call");
  errors.call = call == "fsync"   ? DiskCall::kSync
                : call == "write" ? DiskCall::kWrite
                                  : DiskCall::kRead;
  errors.left = std::stoll(fault.settings.at("nth")) - 1;
}

int64_t MachineDisk::errors(const std::string& kind) const {
  const auto found = errors_.find(kind);
  return found == errors_.end() ? 0 : found->second.count;
}

void MachineDisk::end_errors(const std::string& kind) { errors_.erase(kind); }

std::string MachineDisk::corrupt() {
  auto& files = files_.files();
  for (auto it = files.rbegin(); it != files.rend(); ++it) {
    auto& [name, file] = *it;
    if (file.synced_earlier == 0 || fnmatch(log_files_.c_str(), name.c_str(), 0) != 0) continue;
    const size_t offset = rng_.below(file.synced_earlier);
    char& byte = file.bytes.at(offset);
    const char original = std::exchange(byte, static_cast<char>(byte ^ (1 << rng_.below(8))));
    damage_.push_back({name, offset, original, byte});
    return fmt::format("flipped a bit at byte {} of {}", offset, name);
  }
  return "";
}

bool MachineDisk::has_damaged_file() {
  return std::ranges::any_of(
      damage_, [&](const Damage& damage) { return files_.files().contains(damage.file); });
}

void MachineDisk::repair() {
  for (; !damage_.empty(); damage_.pop_back()) {
    const Damage& damage = damage_.back();
    const auto file = files_.files().find(damage.file);
    if (file == files_.files().end()) continue;
    std::string& bytes = file->second.bytes;
    if (damage.offset < bytes.size() && bytes[damage.offset] == damage.damaged)
      bytes[damage.offset] = damage.original;
  }
}

}  // namespace assay::sim
