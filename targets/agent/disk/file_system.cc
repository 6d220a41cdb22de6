#define FUSE_USE_VERSION 35
#include "targets/agent/disk/file_system.h"

#include <dirent.h>
#include <fcntl.h>
#include <fuse_lowlevel.h>
#include <linux/fs.h>
#include <linux/fuse.h>
#include <sys/mount.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>

#include <cerrno>
#include <cstring>
#include <map>
#include <set>
#include <vector>

#include "targets/agent/disk/faulty_disk.h"

namespace assay::agent {

struct FileSystem::State {
  using FileId = std::pair<dev_t, ino_t>;
  struct Inode {
    std::shared_ptr<const Fd> fd;  // O_PATH
    FileId id;
    uint64_t lookups = 0;
  };

  FaultyDisk& disk;
  std::map<fuse_ino_t, Inode> inodes;
  std::map<FileId, fuse_ino_t> numbers;
  fuse_ino_t last_number = FUSE_ROOT_ID;
  std::map<int, std::vector<dirent>> listings;  // of open directories
  // The kernel follows a synchronous write with an fsync of the whole file by the same thread,
  // which would make other writes durable too. These are due: descriptor and thread.
  std::set<std::pair<int, pid_t>> implied_syncs;
  std::string folder;
  fuse_session* session = nullptr;
  fuse_buf buffer{};
};

namespace {

using FuseState = FileSystem::State;

// libfuse before 3.17 does not know this request. Its body is that of FUSE_CREATE, with this name.
constexpr uint32_t kTmpfileOpcode = 51;
constexpr std::string_view kTmpfileName = "/";

FuseState& state_of(fuse_req_t request) {
  return *static_cast<FuseState*>(fuse_req_userdata(request));
}
FaultyDisk& disk_in(fuse_req_t request) { return state_of(request).disk; }
int fd_at(fuse_req_t request, fuse_ino_t node) {
  return state_of(request).inodes.at(node).fd->get();
}
int handle_of(const fuse_file_info* file) { return static_cast<int>(file->fh); }
DirectoryEntry entry_at(fuse_req_t request, fuse_ino_t parent, const char* name) {
  return {state_of(request).inodes.at(parent).fd, name};
}

int status_of(ssize_t result) { return result < 0 ? -errno : 0; }
void reply(fuse_req_t request, int status) { fuse_reply_err(request, -status); }

struct stat visible_stat(fuse_req_t request, int fd) {
  struct stat info = stat_of_fd(fd);
  const nlink_t buried = disk_in(request).unsynced.buried_links(info.st_ino);
  info.st_nlink =
      S_ISDIR(info.st_mode) && buried > 0 ? 0 : info.st_nlink - std::min(buried, info.st_nlink);
  return info;
}

// Zero for a file, because faults change files behind the kernel's back.
double cache_seconds(const struct stat& info) {
  return S_ISDIR(info.st_mode) ? to_seconds(kDirectoryCacheTime) : 0;
}

fuse_entry_param remember(fuse_req_t request, Fd fd) {
  FuseState& state = state_of(request);
  fuse_entry_param entry{};
  entry.attr = visible_stat(request, fd.get());
  entry.entry_timeout = entry.attr_timeout = cache_seconds(entry.attr);
  const FuseState::FileId id(entry.attr.st_dev, entry.attr.st_ino);
  const auto [number, fresh] = state.numbers.try_emplace(id, state.last_number + 1);
  if (fresh) state.inodes[++state.last_number] = {std::make_shared<Fd>(std::move(fd)), id};
  entry.ino = number->second;
  ++state.inodes.at(entry.ino).lookups;
  return entry;
}

void reply_entry(fuse_req_t request, const DirectoryEntry& name) {
  Fd fd(::openat(name.directory->get(), name.name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  if (!fd) {
    const int status = -errno;
    if (auto& damage = disk_in(request).damage) damage->searched(name.directory->get());
    return reply(request, status);
  }
  const fuse_entry_param entry = remember(request, std::move(fd));
  fuse_reply_entry(request, &entry);
}

void on_lookup(fuse_req_t request, fuse_ino_t parent, const char* name) {
  reply_entry(request, entry_at(request, parent, name));
}

void on_forget(fuse_req_t request, fuse_ino_t node, uint64_t lookups) {
  FuseState& state = state_of(request);
  const auto inode = state.inodes.find(node);
  if (node != FUSE_ROOT_ID && (inode->second.lookups -= lookups) == 0) {
    state.numbers.erase(inode->second.id);
    state.inodes.erase(inode);
  }
  fuse_reply_none(request);
}

void on_getattr(fuse_req_t request, fuse_ino_t node, fuse_file_info* /*file*/) {
  const struct stat info = visible_stat(request, fd_at(request, node));
  fuse_reply_attr(request, &info, cache_seconds(info));
}

int set_attributes(FaultyDisk& disk, int fd, const struct stat& to, int which) {
  const std::string path = proc_path(fd);
  const auto has = [which](int flags) { return (which & flags) != 0; };
  if (has(FUSE_SET_ATTR_MODE) && ::chmod(path.c_str(), to.st_mode) != 0) return -errno;
  if (has(FUSE_SET_ATTR_UID | FUSE_SET_ATTR_GID) &&
      ::fchownat(fd, "", has(FUSE_SET_ATTR_UID) ? to.st_uid : -1,
                 has(FUSE_SET_ATTR_GID) ? to.st_gid : -1, AT_EMPTY_PATH) != 0)
    return -errno;
  if (has(FUSE_SET_ATTR_SIZE)) {
    const Fd file(::open(path.c_str(), O_RDWR | O_CLOEXEC));
    if (const int status = file ? disk.resize(file.get(), to.st_size) : -errno; status < 0)
      return status;
  }
  if (!has(FUSE_SET_ATTR_ATIME | FUSE_SET_ATTR_MTIME)) return 0;
  const auto time = [&](int given, int now, timespec value) {
    return has(now) ? timespec{0, UTIME_NOW} : has(given) ? value : timespec{0, UTIME_OMIT};
  };
  const timespec times[] = {time(FUSE_SET_ATTR_ATIME, FUSE_SET_ATTR_ATIME_NOW, to.st_atim),
                            time(FUSE_SET_ATTR_MTIME, FUSE_SET_ATTR_MTIME_NOW, to.st_mtim)};
  return status_of(::utimensat(AT_FDCWD, path.c_str(), times, 0));
}

void on_setattr(fuse_req_t request, fuse_ino_t node, struct stat* to, int which,
                fuse_file_info* file) {
  const int status = set_attributes(disk_in(request), fd_at(request, node), *to, which);
  status < 0 ? reply(request, status) : on_getattr(request, node, file);
}

void on_readlink(fuse_req_t request, fuse_ino_t node) {
  std::string target(PATH_MAX + 1, 0);
  if (::readlinkat(fd_at(request, node), "", target.data(), PATH_MAX) < 0)
    return reply(request, -errno);
  fuse_reply_readlink(request, target.c_str());
}

// This program is root, and creates for the caller.
int create_for_caller(fuse_req_t request, const DirectoryEntry& entry,
                      const std::function<int(const char* path)>& make) {
  const fuse_ctx& caller = *fuse_req_ctx(request);
  const std::string path = entry.path();
  return disk_in(request).create(entry, [&] {
    return make(path.c_str()) < 0 ? -1 : ::lchown(path.c_str(), caller.uid, caller.gid);
  });
}

void reply_created(fuse_req_t request, fuse_ino_t parent, const char* name,
                   const std::function<int(const char* path)>& make) {
  const DirectoryEntry entry = entry_at(request, parent, name);
  const int status = create_for_caller(request, entry, make);
  status < 0 ? reply(request, status) : reply_entry(request, entry);
}

void on_mknod(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode, dev_t device) {
  reply_created(request, parent, name,
                [&](const char* path) { return ::mknod(path, mode, device); });
}
void on_mkdir(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode) {
  reply_created(request, parent, name, [&](const char* path) { return ::mkdir(path, mode); });
}
void on_symlink(fuse_req_t request, const char* target, fuse_ino_t parent, const char* name) {
  reply_created(request, parent, name, [&](const char* path) { return ::symlink(target, path); });
}
void on_link(fuse_req_t request, fuse_ino_t node, fuse_ino_t parent, const char* name) {
  const DirectoryEntry entry = entry_at(request, parent, name);
  const int status = disk_in(request).link(fd_at(request, node), entry);
  status < 0 ? reply(request, status) : reply_entry(request, entry);
}
void on_unlink(fuse_req_t request, fuse_ino_t parent, const char* name) {
  reply(request, disk_in(request).unlink(entry_at(request, parent, name)));
}
void on_rmdir(fuse_req_t request, fuse_ino_t parent, const char* name) {
  reply(request, disk_in(request).rmdir(entry_at(request, parent, name)));
}
void on_rename(fuse_req_t request, fuse_ino_t parent, const char* name, fuse_ino_t new_parent,
               const char* new_name, unsigned flags) {
  reply(request, disk_in(request).rename(entry_at(request, parent, name),
                                         entry_at(request, new_parent, new_name), flags));
}

// A writer's descriptor also reads, because what it overwrites is kept.
void on_open(fuse_req_t request, fuse_ino_t node, fuse_file_info* file) {
  const bool writes = (file->flags & (O_ACCMODE | O_TRUNC)) != O_RDONLY;
  Fd fd(::open(proc_path(fd_at(request, node)).c_str(), (writes ? O_RDWR : O_RDONLY) | O_CLOEXEC));
  if (!fd) return reply(request, -errno);
  if ((file->flags & O_TRUNC) != 0)
    if (const int status = disk_in(request).resize(fd.get(), 0); status < 0)
      return reply(request, status);
  file->fh = fd.get();
  FaultyDisk& disk = disk_in(request);  // the reply frees the request
  if (fuse_reply_open(request, file) == 0) disk.errors.opened(fd.release());
}

void on_create(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode,
               fuse_file_info* file) {
  Fd fd;
  int status = 0;
  if (name == kTmpfileName) {
    const fuse_ctx& caller = *fuse_req_ctx(request);
    fd = Fd(::openat(fd_at(request, parent), ".", O_TMPFILE | O_RDWR | O_CLOEXEC, mode));
    status = fd ? status_of(::fchown(fd.get(), caller.uid, caller.gid)) : -errno;
  } else {
    status = create_for_caller(request, entry_at(request, parent, name), [&](const char* path) {
      fd = Fd(::open(path, O_CREAT | O_EXCL | O_RDWR | O_CLOEXEC, mode));
      return fd.get();
    });
  }
  if (status < 0) return reply(request, status);
  Fd node(::open(proc_path(fd.get()).c_str(), O_PATH | O_CLOEXEC));
  if (!node) return reply(request, -errno);
  const fuse_entry_param entry = remember(request, std::move(node));
  file->fh = fd.get();
  FaultyDisk& disk = disk_in(request);
  if (fuse_reply_create(request, &entry, file) == 0) disk.errors.opened(fd.release());
}

void on_read(fuse_req_t request, fuse_ino_t /*node*/, size_t size, off_t at, fuse_file_info* file) {
  std::vector<char> bytes(size);
  const int read = disk_in(request).read(handle_of(file), at, bytes, (file->flags & O_DIRECT) != 0,
                                         fuse_req_ctx(request)->pid);
  if (read < 0) return reply(request, read);
  fuse_reply_buf(request, bytes.data(), read);
}

void on_write(fuse_req_t request, fuse_ino_t /*node*/, const char* bytes, size_t size, off_t at,
              fuse_file_info* file) {
  const WriteKind kind{
      .synchronous = (file->flags & O_DSYNC) != 0,
      .write_back = file->writepage != 0,
      .path = (file->flags & O_DIRECT) != 0 ? WritePath::kDirect : WritePath::kCached};
  // As on ext4. The alignment of the caller's buffer cannot be seen here.
  if (kind.path == WritePath::kDirect && (at % kDiskSector != 0 || size % kDiskSector != 0))
    return reply(request, -EINVAL);
  const int written = disk_in(request).write(handle_of(file), at, {bytes, size}, kind);
  if (written < 0) return reply(request, written);
  // No fsync follows an asynchronous direct write, so the next one may be the store's own.
  const pid_t thread = fuse_req_ctx(request)->pid;
  if (kind.synchronous && kind.path == WritePath::kCached && thread != 0) {
    state_of(request).implied_syncs.emplace(handle_of(file), thread);
  } else if (kind.synchronous && disk_in(request).errors.take_for_file(handle_of(file))) {
    return reply(request, -EIO);
  }
  fuse_reply_write(request, written);
}

void on_fsync(fuse_req_t request, fuse_ino_t /*node*/, int data_only, fuse_file_info* file) {
  const pid_t thread = fuse_req_ctx(request)->pid;
  const bool implied = state_of(request).implied_syncs.erase({handle_of(file), thread}) > 0;
  const SyncScope scope = data_only != 0 ? SyncScope::kData : SyncScope::kDataAndMetadata;
  FaultyDisk& disk = disk_in(request);
  if (!implied) return reply(request, disk.sync(handle_of(file), scope, thread));
  // Reported here, because the kernel turns an error in a later part of a write into a short count.
  if (disk.errors.take_for_file(handle_of(file))) return reply(request, -EIO);
  if (scope == SyncScope::kDataAndMetadata) disk.unsynced.metadata_synced(handle_of(file));
  reply(request, 0);
}

void on_fallocate(fuse_req_t request, fuse_ino_t /*node*/, int mode, off_t at, off_t size,
                  fuse_file_info* file) {
  reply(request, disk_in(request).allocate(handle_of(file), mode, at, size));
}

void on_release(fuse_req_t request, fuse_ino_t /*node*/, fuse_file_info* file) {
  FuseState& state = state_of(request);
  const Fd fd(handle_of(file));
  state.disk.failure.closed(fd.get());
  state.disk.errors.closed(fd.get());
  state.listings.erase(fd.get());
  std::erase_if(state.implied_syncs, [&](const auto& sync) { return sync.first == fd.get(); });
  reply(request, 0);
}

std::vector<dirent> list_directory(int fd) {
  std::vector<dirent> entries;
  DIR* directory = ::opendir(proc_path(fd).c_str());
  if (directory == nullptr) return entries;
  while (const dirent* entry = ::readdir(directory))
    std::memcpy(&entries.emplace_back(), entry, std::min<size_t>(entry->d_reclen, sizeof *entry));
  ::closedir(directory);
  return entries;
}

void on_readdir(fuse_req_t request, fuse_ino_t /*node*/, size_t size, off_t at,
                fuse_file_info* file) {
  std::vector<dirent>& entries = state_of(request).listings[handle_of(file)];
  if (at == 0) entries = list_directory(handle_of(file));
  if (auto& damage = disk_in(request).damage) damage->searched(handle_of(file));
  std::vector<char> packed(size);
  size_t used = 0;
  for (; at < std::ssize(entries); ++at) {
    struct stat info {};
    info.st_ino = entries[at].d_ino;
    info.st_mode = DTTOIF(entries[at].d_type);
    const size_t needed = fuse_add_direntry(request, packed.data() + used, size - used,
                                            entries[at].d_name, &info, at + 1);
    if (needed > size - used) break;
    used += needed;
  }
  fuse_reply_buf(request, packed.data(), used);
}

void on_fsyncdir(fuse_req_t request, fuse_ino_t /*node*/, int /*data_only*/, fuse_file_info* file) {
  reply(request, disk_in(request).sync_directory(handle_of(file)));
}

void on_ioctl(fuse_req_t request, fuse_ino_t /*node*/, unsigned command, void* /*argument*/,
              fuse_file_info* file, unsigned /*flags*/, const void* in, size_t in_size,
              size_t /*out_size*/) {
  if (command == FS_IOC_GETFLAGS) {
    constexpr unsigned kFlagsOnExt4 = FS_EXTENT_FL;
    fuse_reply_ioctl(request, 0, &kFlagsOnExt4, sizeof kFlagsOnExt4);
    return;
  }
  int status = 0;
  FileRange range{};
  if (in_size == sizeof range) std::memcpy(&range, in, sizeof range);
  if (command == kEvictRequest) {
    disk_in(request).unsynced.evict(range.inode, range.from, range.to);
  } else if (command == kWriteBackRequest) {
    disk_in(request).unsynced.write_back(range.inode, range.from, range.to);
  } else if (command == kSyncFileSystemRequest) {
    status = disk_in(request).sync_file_system(handle_of(file));
  } else {
    status = command == kSyncAllRequest ? disk_in(request).sync_all() : -ENOTTY;
  }
  if (status < 0) return reply(request, status);
  fuse_reply_ioctl(request, 0, nullptr, 0);
}

void on_statfs(fuse_req_t request, fuse_ino_t /*node*/) {
  struct statvfs info {};
  if (::statvfs(".", &info) != 0) return reply(request, -errno);
  if (const auto room = disk_in(request).quota.room())
    info.f_bavail = info.f_bfree = *room / info.f_frsize;
  fuse_reply_statfs(request, &info);
}

// A size of zero asks how much there is.
void reply_attribute(fuse_req_t request, size_t size,
                     const std::function<ssize_t(char* into)>& read) {
  std::vector<char> bytes(size);
  const ssize_t length = read(bytes.data());
  if (length < 0) return reply(request, -errno);
  size == 0 ? fuse_reply_xattr(request, length) : fuse_reply_buf(request, bytes.data(), length);
}

void on_getxattr(fuse_req_t request, fuse_ino_t node, const char* name, size_t size) {
  const std::string path = proc_path(fd_at(request, node));
  reply_attribute(request, size,
                  [&](char* into) { return ::getxattr(path.c_str(), name, into, size); });
}
void on_listxattr(fuse_req_t request, fuse_ino_t node, size_t size) {
  const std::string path = proc_path(fd_at(request, node));
  reply_attribute(request, size, [&](char* into) { return ::listxattr(path.c_str(), into, size); });
}
void on_setxattr(fuse_req_t request, fuse_ino_t node, const char* name, const char* value,
                 size_t size, int flags) {
  const std::string path = proc_path(fd_at(request, node));
  reply(request, status_of(::setxattr(path.c_str(), name, value, size, flags)));
}
void on_removexattr(fuse_req_t request, fuse_ino_t node, const char* name) {
  const std::string path = proc_path(fd_at(request, node));
  reply(request, status_of(::removexattr(path.c_str(), name)));
}

constexpr fuse_lowlevel_ops kOperations = {
    .lookup = on_lookup,
    .forget = on_forget,
    .getattr = on_getattr,
    .setattr = on_setattr,
    .readlink = on_readlink,
    .mknod = on_mknod,
    .mkdir = on_mkdir,
    .unlink = on_unlink,
    .rmdir = on_rmdir,
    .symlink = on_symlink,
    .rename = on_rename,
    .link = on_link,
    .open = on_open,
    .read = on_read,
    .write = on_write,
    .release = on_release,
    .fsync = on_fsync,
    .opendir = on_open,
    .readdir = on_readdir,
    .releasedir = on_release,
    .fsyncdir = on_fsyncdir,
    .statfs = on_statfs,
    .setxattr = on_setxattr,
    .getxattr = on_getxattr,
    .listxattr = on_listxattr,
    .removexattr = on_removexattr,
    .create = on_create,
    .ioctl = on_ioctl,
    .fallocate = on_fallocate,
};

}  // namespace

FileSystem::FileSystem(FaultyDisk& disk) : state_(new State{disk}) {
  state_->inodes[FUSE_ROOT_ID].fd = std::make_shared<Fd>(::open(".", O_PATH | O_CLOEXEC));
}

FileSystem::~FileSystem() {
  if (!state_->folder.empty()) ::umount2(state_->folder.c_str(), MNT_DETACH);
  if (state_->session != nullptr) fuse_session_destroy(state_->session);
  ::free(state_->buffer.mem);
}

Result<void> FileSystem::mount(const std::string& folder, const std::string& name) {
  std::string program = "assay-disk";
  std::string options = "-ofsname=" + name + ",allow_other,default_permissions";
  char* words[] = {program.data(), options.data(), nullptr};
  fuse_args arguments = FUSE_ARGS_INIT(2, words);
  state_->session = fuse_session_new(&arguments, &kOperations, sizeof kOperations, state_.get());
  fuse_opt_free_args(&arguments);
  if (state_->session == nullptr || fuse_session_mount(state_->session, folder.c_str()) != 0)
    return environment_error("cannot mount on " + folder + ": " + std::strerror(errno));
  state_->folder = folder;
  // The kernel withdraws the request of a process that is killed, also after poll has seen it.
  ::fcntl(fd(), F_SETFL, O_NONBLOCK);
  return {};
}

int FileSystem::fd() const { return fuse_session_fd(state_->session); }

bool FileSystem::serve() {
  const int size = fuse_session_receive_buf(state_->session, &state_->buffer);
  if (size <= 0) return size == -EINTR || size == -EAGAIN;
  auto& header = *static_cast<fuse_in_header*>(state_->buffer.mem);
  if (header.opcode == kTmpfileOpcode) header.opcode = FUSE_CREATE;
  fuse_session_process_buf(state_->session, &state_->buffer);
  return true;
}

}  // namespace assay::agent
