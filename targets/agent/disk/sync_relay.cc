#include "targets/agent/disk/sync_relay.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstring>

#include "targets/agent/disk/file_system.h"
#include "targets/agent/process/child.h"

namespace assay::agent {
namespace {

#if defined(__aarch64__)
constexpr uint32_t kOwnArchitecture = AUDIT_ARCH_AARCH64;
#else
constexpr uint32_t kOwnArchitecture = AUDIT_ARCH_X86_64;
#endif

// The helper has the filter too. It marks its own syncfs with this unused second argument.
constexpr uint32_t kFromRelay = 0x61737379;

Fd install_sync_filter() {
  constexpr uint16_t kLoad = BPF_LD | BPF_W | BPF_ABS, kIfEqual = BPF_JMP | BPF_JEQ | BPF_K;
  sock_filter steps[] = {
      BPF_STMT(kLoad, offsetof(seccomp_data, arch)),
      BPF_JUMP(kIfEqual, kOwnArchitecture, 0, 6),
      BPF_STMT(kLoad, offsetof(seccomp_data, nr)),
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

// In doubt it is: that can hide a loss, but never invents one.
bool is_for_mount(const seccomp_notif& call, int mount) {
  if (call.data.nr == SYS_sync) return true;
  const std::string file = "/proc/" + std::to_string(call.pid) + "/fd/" +
                           std::to_string(static_cast<int>(call.data.args[0]));
  struct stat theirs {
  }, ours{};
  return ::stat(file.c_str(), &theirs) != 0 || ::fstat(mount, &ours) != 0 ||
         theirs.st_dev == ours.st_dev;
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
    if (!is_for_mount(call, mount.get())) {
      response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
    } else if (::syscall(SYS_syncfs, mount.get(), kFromRelay) != 0 ||  // writes mapped pages
               ::ioctl(mount.get(), kSyncAllRequest) != 0) {
      response.error = -errno;
    }
    ::ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
  }
}

}  // namespace

Result<void> SyncRelay::start(const std::string& folder) {
  if (pid_ > 0) return {};
  if (!listener_) listener_ = install_sync_filter();
  if (!listener_) return environment_error(std::string("seccomp: ") + std::strerror(errno));
  const auto pid = spawn(
      {.in = listener_.get(), .body = [folder] { return relay_syncs(STDIN_FILENO, folder); }});
  if (!pid) return pid.error();
  pid_ = *pid;
  return {};
}

void SyncRelay::stop() {
  if (pid_ <= 0) return;
  ::kill(pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
  pid_ = -1;
}

}  // namespace assay::agent
