#include "targets/agent/process/shared_memory.h"

#include <sched.h>
#include <sys/mount.h>
#include <sys/shm.h>
#include <sys/stat.h>

#include <filesystem>
#include <sstream>

#include "targets/agent/files.h"
#include "targets/agent/process/mounts.h"
#include "targets/agent/process/proc_fs.h"

namespace assay::agent {
namespace {

namespace fs = std::filesystem;

constexpr const char* kShm = "/dev/shm";
constexpr const char* kOwnShmName = "assay-shm";
constexpr size_t kShmEntriesMax = 256;  // each takes a descriptor and a mount

}  // namespace

void mount_own_shared_memory() {
  if (::mount(nullptr, kShm, nullptr, MS_PRIVATE, nullptr) != 0) return;
  std::map<std::string, Fd> entries;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(kShm, ignored)) {
    if (entries.size() == kShmEntriesMax) return;
    entries[entry.path()] = clone_tree(entry.path());
  }
  if (!mount_memory(kShm, "mode=1777", kOwnShmName)) return;
  for (const auto& [path, tree] : entries) attach_tree(tree, path);  // it may be gone by now
}

void SharedMemory::isolate(Clients clients) {
  own_segments_ = ::unshare(CLONE_NEWIPC) == 0;
  if (clients == Clients::kElsewhere && ::unshare(CLONE_NEWNS) == 0) mount_own_shared_memory();
  own_files_ = text_in("/proc/self/mounts").find(std::string(kOwnShmName) + " " + kShm + " ") !=
               std::string::npos;
  initial_ = existing();
}

SharedMemory::Objects SharedMemory::existing() const {
  Objects found;
  std::error_code ignored;
  if (!own_files_)
    for (const auto& entry : fs::directory_iterator(kShm, ignored))
      if (struct stat file{}; ::lstat(entry.path().c_str(), &file) == 0 && S_ISREG(file.st_mode))
        found.files[file.st_ino] = entry.path();
  std::istringstream table(own_segments_ ? "" : text_in("/proc/sysvipc/shm"));
  std::string skipped;
  for (int64_t key = 0, id = 0; std::getline(table, skipped) && table >> key >> id;)
    found.segments.insert(static_cast<int>(id));
  return found;
}

void SharedMemory::observe() {
  Objects fresh = existing();
  for (const Objects* known : {&initial_, &observed_}) {
    std::erase_if(fresh.files, [&](const auto& file) { return known->files.contains(file.first); });
    std::erase_if(fresh.segments, [&](int id) { return known->segments.contains(id); });
  }
  if (fresh.files.empty() && fresh.segments.empty()) return;
  for (const pid_t process : family_of_group(::getpid())) {
    std::istringstream maps(text_in("/proc/" + std::to_string(process) + "/maps"));
    for (std::string line; std::getline(maps, line);) {
      // By inode: a semaphore is mapped under a temporary name, and a segment's inode is its id.
      std::string skipped, path;
      ino_t inode = 0;
      std::istringstream(line) >> skipped >> skipped >> skipped >> skipped >> inode >> path;
      if (path.starts_with(kShm) && fresh.files.contains(inode))
        observed_.files[inode] = fresh.files[inode];
      if (path.starts_with("/SYSV") && fresh.segments.contains(static_cast<int>(inode)))
        observed_.segments.insert(static_cast<int>(inode));
    }
  }
}

void SharedMemory::remove_observed() const {
  for (const auto& [inode, path] : existing().files)
    if (observed_.files.contains(inode)) ::unlink(path.c_str());
  for (const int id : observed_.segments)
    if (shmid_ds segment{}; ::shmctl(id, IPC_STAT, &segment) == 0 && segment.shm_nattch == 0)
      ::shmctl(id, IPC_RMID, nullptr);
}

}  // namespace assay::agent
