#include "targets/agent/disk/disk_mount.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <sstream>

#include "targets/agent/process/child.h"
#include "targets/agent/disk/disk_program.h"
#include "targets/agent/fd.h"
#include "targets/agent/files.h"
#include "targets/agent/process/send_signal.h"

namespace assay::agent {
namespace {

constexpr const char* kMounts = "/proc/self/mounts";

// In a namespace that ends with the child, and on /proc, which is a mount point also in a chroot.
int mount_fuse_in_child() {
  const Fd device(open("/dev/fuse", O_RDWR | O_CLOEXEC));
  const std::string options =
      "fd=" + std::to_string(device.get()) + ",rootmode=40000,user_id=0,group_id=0,allow_other";
  if (device && unshare(CLONE_NEWNS) == 0 && mount(nullptr, "/proc", nullptr, MS_PRIVATE, nullptr) == 0 &&
      mount("assay-probe", "/proc", "fuse", MS_NOSUID | MS_NODEV, options.c_str()) == 0)
    return 0;
  return errno;
}

Result<void> try_fuse_mount() {
  if (!Fd(open("/dev/fuse", O_RDWR | O_CLOEXEC))) {
    const char* remedy = errno == EACCES
                             ? "run as root, or make /dev/fuse accessible (usually mode 666)"
                             : "run `modprobe fuse`, or pass the device to the container";
    return environment_error(errno_error("/dev/fuse").message + "; " + remedy);
  }
  const auto child = spawn({.body = mount_fuse_in_child});
  if (!child) return child.error();
  int status = 0;
  if (waitpid(*child, &status, 0) == *child && status == 0) return {};
  errno = WEXITSTATUS(status);
  return errno_error("mounting requires the namespace sandbox, or root with CAP_SYS_ADMIN");
}

}  // namespace

DiskMount::DiskMount(std::string name, int patience_ms)
    : name_(std::move(name)), patience_ms_(patience_ms) {}
DiskMount::~DiskMount() { unmount(); }

Result<void> DiskMount::probe(bool* leftover) const {
  std::istringstream mounts(text_in(kMounts));
  for (std::string what, where, rest; mounts >> what >> where && std::getline(mounts, rest);)
    if (what == name_) {
      *leftover = true;
      umount2(where.c_str(), MNT_DETACH);
    }
  static const Result<void> mountable = try_fuse_mount();
  return mountable;
}

Result<void> DiskMount::mount(const std::string& folder, int tracer) {
  if (pid_ > 0) return {};
  int to[2], from[2];
  if (pipe2(to, O_CLOEXEC) != 0 || pipe2(from, O_CLOEXEC) != 0)
    return environment_error(std::string("cannot create a pipe: ") + strerror(errno));
  ChildSpec spec{.in = to[0], .out = from[1], .err = tracer};
  spec.body = [folder, name = name_] {
    const int socket = dup(STDERR_FILENO);
    dup2(STDIN_FILENO, STDERR_FILENO);  // not writable, so libfuse's messages go nowhere
    return run_disk_program(folder, name, STDIN_FILENO, STDOUT_FILENO, socket);
  };
  const auto pid = spawn(spec);
  close(to[0]);
  close(from[1]);
  if (!pid) {
    close(to[1]);
    close(from[0]);
    return pid.error();
  }
  to_ = to[1];
  from_ = from[0];
  pid_ = *pid;
  folder_ = folder;
  heard_.clear();
  unanswered_ = 1;  // it speaks first
  const auto mounted = hear();
  if (!mounted) unmount();
  return mounted ? Result<void>() : mounted.error();
}

Result<std::string> DiskMount::ask(const std::string& command) {
  if (pid_ <= 0)
    return environment_error("the data folder was not prepared for disk faults");
  const std::string line = command + "\n";
  if (write(to_, line.data(), line.size()) != static_cast<ssize_t>(line.size()))
    return environment_error("the FUSE helper has exited");
  ++unanswered_;
  return hear();
}

void DiskMount::unmount() {
  if (pid_ <= 0) return;
  close(to_);  // then it unmounts, and ends
  to_ = -1;
  const auto runs = [this] { return waitpid(pid_, nullptr, WNOHANG) == 0; };
  bool late = true;
  for (int i = 0; i < 400 && (late = runs()); ++i) usleep(5'000);
  if (late) send_signal(pid_, SIGKILL);
  ended();
}

void DiskMount::ended() {
  if (is_mounted()) umount2(folder_.c_str(), MNT_DETACH);
  if (to_ >= 0) close(to_);
  close(from_);
  pid_ = to_ = from_ = -1;
}

bool DiskMount::is_mounted() const {
  return ("\n" + text_in(kMounts)).find("\n" + name_ + " ") != std::string::npos;
}

// The answer to the last command: those that came too late for theirs are passed over.
Result<std::string> DiskMount::hear() {
  for (;;) {
    for (size_t end; (end = heard_.find('\n')) != std::string::npos;) {
      const std::string line = heard_.substr(0, end);
      heard_.erase(0, end + 1);
      if (--unanswered_ > 0) continue;
      const std::string words = line.substr(std::min<size_t>(3, line.size()));
      return line.starts_with("ok") ? Result<std::string>(words) : environment_error(words);
    }
    pollfd ready{from_, POLLIN, 0};
    char block[4096];
    if (poll(&ready, 1, patience_ms_) <= 0)
      return environment_error("the FUSE helper is not responding");
    const ssize_t n = read(from_, block, sizeof block);
    if (n <= 0) return environment_error("the FUSE helper has exited");
    heard_.append(block, static_cast<size_t>(n));
  }
}

}  // namespace assay::agent
