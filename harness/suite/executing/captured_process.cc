#include "harness/suite/executing/captured_process.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "checkers/base/formatting.h"
#include "targets/agent/process/child.h"
#include "targets/agent/process/send_signal.h"
#include "targets/digest/program_hash.h"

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
  CapturedProcess child;
  int ends[2] = {-1, -1};
  child.error_fd_ = ::memfd_create("stderr", MFD_CLOEXEC);
  const Result<pid_t> pid =
      child.error_fd_ < 0 || ::pipe2(ends, O_CLOEXEC) != 0
          ? environment_error(fmt::format("cannot start {}: {}", argv[0], std::strerror(errno)))
          : agent::spawn({.argv = std::move(argv),
                          // Annotations would corrupt the JSON, and the reports of
                          // single runs would bury that of the suite.
                          .env = {{"GITHUB_ACTIONS", ""},
                                  {"GITHUB_STEP_SUMMARY", ""},
                                  known_program_hashes()},
                          .out = ends[1],
                          .err = child.error_fd_,
                          .program = program,
                          .same_job = true});
  ::close(ends[1]);
  if (!pid) {
    ::close(ends[0]);
    ::close(child.error_fd_);
    return pid.error();
  }
  child.pid_ = *pid;
  child.output_fd_ = ends[0];
  return child;
}

bool CapturedProcess::read_some() {
  char block[1 << 16];
  const ssize_t size = ::read(output_fd_, block, sizeof block);
  if (size > 0) output_.append(block, static_cast<size_t>(size));
  return size > 0 || (size < 0 && errno == EINTR);
}

void CapturedProcess::terminate() const { send_signal(pid_, SIGTERM); }

CapturedProcess::Exit CapturedProcess::finish() {
  while (read_some()) {
  }
  int status = 0;
  rusage usage{};
  while (::wait4(pid_, &status, 0, &usage) < 0 && errno == EINTR) {
  }
  Exit exit{WIFEXITED(status) ? WEXITSTATUS(status) : -1, std::move(output_),
            last_line_in(error_fd_)};
  for (const timeval& time : {usage.ru_utime, usage.ru_stime})
    exit.cpu += seconds(time.tv_sec) + microseconds(time.tv_usec);
  ::close(output_fd_);
  ::close(error_fd_);
  return exit;
}

}  // namespace assay
