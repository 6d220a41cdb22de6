#include "harness/suite/captured_process.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "checkers/history/formatting.h"
#include "harness/exit_code.h"

namespace assay {
namespace {

std::string last_line_in(int fd) {
  constexpr off_t kTail = 4096;
  char tail[kTail];
  const off_t from = std::max<off_t>(0, ::lseek(fd, 0, SEEK_END) - kTail);
  const ssize_t size = ::pread(fd, tail, kTail, from);
  std::string_view text(tail, static_cast<size_t>(std::max<ssize_t>(0, size)));
  while (text.ends_with('\n')) text.remove_suffix(1);
  return std::string(text.substr(text.rfind('\n') + 1));  // npos + 1 is 0
}

}  // namespace

Result<CapturedProcess> CapturedProcess::start(const std::string& program,
                                               std::vector<std::string> argv) {
  std::vector<char*> pointers(argv.size() + 1, nullptr);
  for (size_t i = 0; i < argv.size(); ++i) pointers[i] = argv[i].data();

  CapturedProcess child;
  int ends[2] = {-1, -1};
  const pid_t parent = ::getpid();
  child.error_fd_ = ::memfd_create("stderr", MFD_CLOEXEC);
  if (child.error_fd_ >= 0 && ::pipe2(ends, O_CLOEXEC) == 0) child.pid_ = ::fork();
  if (child.pid_ == 0) {
    std::signal(SIGTERM, SIG_DFL);  // the parent's handler would swallow an early terminate()
    ::prctl(PR_SET_PDEATHSIG, SIGTERM);
    if (::getppid() != parent) ::_exit(kExitHarness);
    ::dup2(ends[1], STDOUT_FILENO);
    ::dup2(child.error_fd_, STDERR_FILENO);
    ::unsetenv("GITHUB_ACTIONS");  // workflow annotations would corrupt the captured JSON
    ::execv(program.c_str(), pointers.data());
    ::_exit(kExitHarness);
  }
  const int error = errno;
  ::close(ends[1]);
  child.output_fd_ = ends[0];
  if (child.pid_ > 0) return child;
  ::close(child.output_fd_);
  ::close(child.error_fd_);
  return environment_error(fmt::format("cannot start {}: {}", argv.front(), std::strerror(error)));
}

bool CapturedProcess::read_some() {
  char block[1 << 16];
  const ssize_t size = ::read(output_fd_, block, sizeof block);
  if (size > 0) output_.append(block, static_cast<size_t>(size));
  return size > 0 || (size < 0 && errno == EINTR);
}

void CapturedProcess::terminate() const { ::kill(pid_, SIGTERM); }

CapturedProcess::Exit CapturedProcess::finish() {
  while (read_some()) {
  }
  int status = 0;
  while (::waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
  }
  Exit exit{WIFEXITED(status) ? WEXITSTATUS(status) : -1, std::move(output_),
            last_line_in(error_fd_)};
  ::close(output_fd_);
  ::close(error_fd_);
  return exit;
}

}  // namespace assay
