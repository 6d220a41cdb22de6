#include "targets/agent/disk/disk_fault.h"

#include <filesystem>

#include "targets/agent/disk/disk_program.h"
#include "targets/agent/disk/kept_copy.h"
#include "targets/agent/trace/tracer_link.h"

namespace assay::agent {
namespace {

std::shared_ptr<NodeDisk> disk_of(const FaultContext& context) {
  static std::map<std::string, std::weak_ptr<NodeDisk>> disks;
  const std::string name = disk_mount_name(context.run, context.node);
  auto disk = disks[name].lock();
  if (!disk) disks[name] = disk = std::make_shared<NodeDisk>(name);
  return disk;
}

bool holds_a_file(const std::string& folder) {
  std::error_code error, ignored;
  for (std::filesystem::recursive_directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error))
    if (is_regular_file(at->symlink_status(ignored))) return true;
  return false;
}

}  // namespace

DiskFault::DiskFault(const FaultContext& context) : context_(context), disk_(disk_of(context)) {}

std::string DiskFault::setting(const Settings& settings, const char* name, const char* fallback) {
  const auto found = settings.find(name);
  return found == settings.end() || found->second.empty() ? fallback : found->second;
}

uint64_t DiskFault::number_in(const std::string& answer, const std::string& name) {
  const size_t at = answer.find(name + "=");
  return at == std::string::npos ? 0 : strtoull(&answer[at + name.size() + 1], nullptr, 10);
}

Result<void> DiskFault::probe(bool* leftover) {
  if (disk_->real.remove_leftovers()) *leftover = true;
  if (auto fuse = disk_->fuse.probe(leftover); !fuse) return fuse;
  if (!discards_unsynced()) return {};
  const Result<void> relay = SyncRelay::probe();
  return relay || has_real_file_system() ? Result<void>() : relay;
}

Result<void> DiskFault::mount(const Settings& settings) {
  disk_->folder = setting(settings, "folder", context_.data_folder.c_str());
  disk_->scratch = setting(settings, "scratch", "");
  if (const std::string type = setting(settings, "filesystem", "fuse"); type != "fuse")
    return disk_->real.mount(disk_->folder, type);
  if (auto mounted = disk_->fuse.mount(disk_->folder, context_.tracer.hold_socket()); !mounted)
    return mounted;
  if (const auto relayed = disk_->relay.start(disk_->folder); !relayed && discards_unsynced())
    return environment_error(relayed.error().message + "; add --set power-loss.filesystem=ext4");
  const std::string command = first_command(settings);
  if (command.empty()) return {};
  const auto told = ask(command);
  return told ? Result<void>() : told.error();
}

void DiskFault::prepare(const Settings& settings, Done<Environment> done) {
  const auto mounted = mount(settings);
  prepared_ = true;
  mounted ? done(Environment{}) : done(mounted.error());
}

bool DiskFault::owns(pid_t child) const {
  return prepared_ && (child == disk_->fuse.program() || child == disk_->relay.program());
}

void DiskFault::program_ended(pid_t child, const ExitStatus& exit) {
  child == disk_->fuse.program() ? disk_->fuse.ended() : disk_->relay.ended();
  context_.lost(kind(), "FUSE helper: " + describe(exit));
}

// The relay goes last: it may be waiting for the disk program.
Result<void> DiskFault::remove() {
  disk_->real.unmount();
  disk_->fuse.unmount();
  disk_->relay.stop();
  return {};
}

std::string DiskFault::next_seed(const Settings& settings) {
  uint64_t seed = strtoull(setting(settings, "seed", "1").c_str(), nullptr, 10) * 1000 + ++draws_;
  for (const char c : setting(settings, "run_seed", "") + context_.node)
    seed = seed * 31 + static_cast<unsigned char>(c);
  return std::to_string(seed);
}

void DiskFault::watch_for_strays() {
  if (prepared_ && !disk_->strays && !disk_->scratch.empty())
    disk_->strays.emplace(disk_->folder, disk_->scratch);
}

void DiskFault::look_for_strays(const std::string& daemon) {
  disk_->used = disk_->used || holds_a_file(disk_->folder);
  constexpr size_t kOutsideMax = 8;
  if (const auto& strays = disk_->strays)
    for (const std::string& path : strays->find(context_.daemons.tree(daemon)))
      if (disk_->outside.size() < kOutsideMax) disk_->outside.insert(path);
}

// The disk program's own folder lies below its mount, where reading has no effect on a fault.
std::string DiskFault::files() const {
  return disk_->real.is_mounted() ? disk_->folder
                                  : "/proc/" + std::to_string(disk_->fuse.program()) + "/cwd/";
}

void DiskFault::keep_files() const {
  keep_copy(files(), std::filesystem::path(disk_->folder).parent_path() / kKeptCopyFolder);
}

Result<FaultSeen> DiskFault::discard_unsynced(const Settings& settings) {
  if (skipped()) return FaultSeen{.installed = true, .evidence = "nothing was dropped"};
  FaultSeen seen{.installed = true, .bit = true};
  DiskLoss& loss = seen.disk.emplace();
  if (const auto& strays = disk_->strays)
    for (const std::string& path : disk_->outside) loss.outside.push_back(strays->label(path));
  if (disk_->real.is_mounted()) {
    if (const auto restored = disk_->real.restore_power(); !restored) return restored.error();
    seen.evidence = "power lost: the file system was shut down without a flush, and mounted again";
  } else {
    const auto lost = ask("lose " + next_seed(settings) + " " + setting(settings, "spare", ""));
    if (!lost) return lost.error();
    loss.modelled = true;
    if (const size_t list = lost->find(": "); list != std::string::npos)
      loss.changes = lost->substr(list + 2);
    loss.posix_only = static_cast<int64_t>(number_in(*lost, "posix_only"));
    const uint64_t age = number_in(*lost, "age");
    seen.evidence =
        "power lost: " + std::to_string(number_in(*lost, "bytes")) + " bytes of " +
        std::to_string(number_in(*lost, "files")) + " files and " +
        std::to_string(number_in(*lost, "entries")) +
        " directory entries were unsynced and discarded" +
        (loss.changes.empty() || age == 0 ? "" : ", all under " + std::to_string(age) + " s old") +
        lost->substr(std::min(lost->find(':'), lost->size()));
    if (number_in(*lost, "unheld") > 0)
      seen.evidence += " (writes could not overlap syncs: ptrace was refused)";
  }
  if (!loss.modelled || !loss.changes.empty()) keep_files();
  // A store that keeps its files elsewhere was merely killed, which proves nothing about its syncs.
  const std::string only = "{folder}/data, the only directory that loses power";
  if (!disk_->used) {
    seen.bit = false;
    seen.evidence = "the store has no file in " + only;
  } else if (!disk_->outside.empty()) {
    seen.bit = false;
    seen.evidence = "the store writes outside " + only + ": move " + *disk_->outside.begin() +
                    " there, or list it in \"scratch\" if it holds no data";
  } else if (settings.contains("unwritten")) {
    seen.bit = false;
    seen.evidence = "the load has written nothing in " + only;
  }
  return seen;
}

}  // namespace assay::agent
