#include "targets/agent/disk/sync_relay.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstring>

#include "targets/agent/disk/backing_file.h"
#include "targets/agent/disk/callers.h"
#include "targets/agent/disk/file_system.h"
#include "targets/agent/disk/unsynced_file.h"
#include "targets/agent/process/child.h"
#include "targets/agent/process/send_signal.h"

namespace assay::agent {
namespace {

#if defined(__aarch64__)
constexpr uint32_t kOwnArchitecture = AUDIT_ARCH_AARCH64;
#else
constexpr uint32_t kOwnArchitecture = AUDIT_ARCH_X86_64;
#endif

// The helper has the filter too. It marks its own syncfs with this unused second argument.
constexpr uint32_t kFromRelay = 0x61737379;

constexpr uint32_t kWriteAndWait = SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;

Fd install_sync_filter() {
  constexpr uint16_t kLoad = BPF_LD | BPF_W | BPF_ABS, kIfEqual = BPF_JMP | BPF_JEQ | BPF_K;
  sock_filter steps[] = {
      BPF_STMT(kLoad, offsetof(seccomp_data, arch)),
      BPF_JUMP(kIfEqual, kOwnArchitecture, 0, 13),
      BPF_STMT(kLoad, offsetof(seccomp_data, nr)),
      BPF_JUMP(kIfEqual, SYS_sync_file_range, 0, 3),
      BPF_STMT(kLoad, offsetof(seccomp_data, args[3])),
      BPF_STMT(BPF_ALU | BPF_AND | BPF_K, kWriteAndWait),
      BPF_JUMP(kIfEqual, kWriteAndWait, 7, 8),
      BPF_JUMP(kIfEqual, SYS_fadvise64, 0, 2),
      BPF_STMT(kLoad, offsetof(seccomp_data, args[3])),
      BPF_JUMP(kIfEqual, POSIX_FADV_DONTNEED, 4, 5),
      BPF_JUMP(kIfEqual, SYS_sync, 3, 0),
      BPF_JUMP(kIfEqual, SYS_syncfs, 0, 3),
      BPF_STMT(kLoad, offsetof(seccomp_data, args[1])),
      BPF_JUMP(kIfEqual, kFromRelay, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  const sock_fprog filter{std::size(steps), steps};
  const auto install = [&](unsigned long flags) {
    flags |= SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
    return Fd(static_cast<int>(::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter)));
  };
  // Since Linux 5.19. Otherwise a signal can interrupt the wait, which a real sync never allows.
  Fd listener = install(SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV);
  return listener ? std::move(listener) : install(0);
}

Error seccomp_refused(int error) {
  return environment_error(
      std::string("the simulated disk needs seccomp to see all of a store's syncs: ") +
      std::strerror(error));
}

// The file of a call whose first argument is a descriptor; zeros if it is unknown.
struct stat file_of_call(const seccomp_notif& call) {
  const std::string path = "/proc/" + std::to_string(call.pid) + "/fd/" +
                           std::to_string(static_cast<int>(call.data.args[0]));
  return stat_of_fd(Fd(::open(path.c_str(), O_PATH | O_CLOEXEC)).get());
}

// In doubt it is: that can hide a loss, but never invents one.
bool is_for_mount(const seccomp_notif& call, int mount) {
  if (call.data.nr == SYS_sync) return true;
  const dev_t theirs = file_of_call(call).st_dev, ours = stat_of_fd(mount).st_dev;
  return theirs == 0 || ours == 0 || theirs == ours;
}

// A page that the range covers only in part is written back, but not evicted.
void relay_range(const seccomp_notif& call, int mount) {
  const struct stat file = file_of_call(call);
  const auto from = static_cast<off_t>(call.data.args[1]);
  const auto length = static_cast<off_t>(call.data.args[2]);
  if (file.st_dev != stat_of_fd(mount).st_dev || from < 0 || length < 0) return;
  const bool to_end = length == 0 || length >= file.st_size - from;
  const bool evicts = call.data.nr == SYS_fadvise64;
  FileRange range{file.st_ino, from, to_end ? file.st_size : from + length};
  if (evicts && !to_end) range.to -= range.to % kDiskBlock;
  ::ioctl(mount, evicts ? kEvictRequest : kWriteBackRequest, &range);
}

// Errors are reported per open file description, so syncfs needs the caller's own. Where that
// cannot be borrowed, only the first syncfs after a failure reports it.
int relay_sync(const seccomp_notif& call, int mount) {
  if (call.data.nr == SYS_sync) return ::ioctl(mount, kSyncAllRequest);
  const pid_t caller = descent_of(static_cast<pid_t>(call.pid)).process;
  const Fd process(static_cast<int>(::syscall(SYS_pidfd_open, caller, 0)));
  const Fd theirs(
      static_cast<int>(::syscall(SYS_pidfd_getfd, process.get(), call.data.args[0], 0)));
  if (process && !theirs && errno == EBADF) return -1;
  const struct stat file = stat_of_fd(theirs.get());
  const bool is_served =
      file.st_dev == stat_of_fd(mount).st_dev && (S_ISREG(file.st_mode) || S_ISDIR(file.st_mode));
  return ::ioctl(is_served ? theirs.get() : mount, kSyncFileSystemRequest);
}

int relay_syncs(int listener, const std::string& folder) {
  for (;;) {
    seccomp_notif call{};
    if (::ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) {
      if (errno == EINTR || errno == ENOENT) continue;  // ENOENT: the caller has gone
      return 1;
    }
    seccomp_notif_resp response{.id = call.id};
    const Fd mount(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (call.data.nr == SYS_fadvise64 || call.data.nr == SYS_sync_file_range) {
      relay_range(call, mount.get());
      response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;  // for the kernel's own copy
    } else if (!is_for_mount(call, mount.get())) {
      response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
    } else if (::syscall(SYS_syncfs, mount.get(), kFromRelay) != 0 ||  // writes mapped pages
               relay_sync(call, mount.get()) != 0) {
      response.error = -errno;
    }
    ::ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
  }
}

}  // namespace

// In a child, which takes the filter with it.
Result<void> SyncRelay::probe() {
  const pid_t child = ::fork();
  if (child == 0) ::_exit(install_sync_filter() ? 0 : errno);
  int status = 0;
  if (child < 0 || ::waitpid(child, &status, 0) < 0) return seccomp_refused(errno);
  if (status == 0) return {};
  return seccomp_refused(WIFEXITED(status) ? WEXITSTATUS(status) : EPERM);
}

Result<void> SyncRelay::start(const std::string& folder) {
  if (pid_ > 0) return {};
  if (!listener_) listener_ = install_sync_filter();
  if (!listener_) return seccomp_refused(errno);
  const auto pid = spawn(
      {.in = listener_.get(), .body = [folder] { return relay_syncs(STDIN_FILENO, folder); }});
  if (!pid) return pid.error();
  pid_ = *pid;
  return {};
}

void SyncRelay::stop() {
  if (pid_ <= 0) return;
  send_signal(pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
  pid_ = -1;
}

}  // namespace assay::agent
