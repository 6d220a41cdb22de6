#include "targets/agent/process/child.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <optional>

#include "targets/agent/fd.h"
#include "targets/agent/process/account.h"
#include "targets/agent/process/send_signal.h"

namespace assay::agent {
namespace {

Error system_error(const std::string& what, int error = errno) {
  return environment_error(what + ": " + strerror(error));
}

// Nothing to read, and nowhere to write to, also in a chroot without /dev.
int open_nothing() {
  const int fd = open("/dev/null", O_RDWR | O_CLOEXEC);
  return fd >= 0 ? fd : memfd_create("nothing", MFD_CLOEXEC);
}

void close_from(int first) {
  if (close_range(static_cast<unsigned>(first), ~0u, 0) == 0) return;
  const long limit = std::min(sysconf(_SC_OPEN_MAX), 65'536L);
  for (int fd = first; fd < limit; ++fd) close(fd);
}

void reset_signals(bool only_sigterm) {
  for (int number = 1; number < NSIG; ++number)
    if (!only_sigterm || number == SIGTERM) signal(number, SIG_DFL);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
}

struct Prepared {
  const ChildSpec& spec;
  std::string program;
  std::vector<char*> argv, env;
  int nothing, report;  // descriptors above 2
  pid_t parent;
  std::optional<Account> account;
};

// Runs in the child. Says on `report` (closed by a successful exec) why it could not go on.
[[noreturn]] void become(const Prepared& child) {
  constexpr int kReport = 3, kExtra = 4;
  const auto give_up = [&](int report) {
    const int error = errno;
    if (write(report, &error, sizeof error) < 0) _exit(126);
    _exit(127);
  };
  if (!child.spec.same_job) setsid();
  if (const auto& account = child.account) {  // clears PDEATHSIG
    const FileView& view = child.spec.view;
    if (!reveal_to(*account, view.folder, view.files) || !switch_to(*account)) give_up(child.report);
  }
  reset_signals(child.spec.same_job);
  prctl(PR_SET_PDEATHSIG, child.spec.same_job ? SIGTERM : SIGKILL);
  if (getppid() != child.parent) _exit(127);  // it ended before the line above
  if (child.spec.prepare && !child.spec.prepare()) give_up(child.report);
  const int wanted[] = {child.spec.in, child.spec.out, child.spec.err};
  for (int fd = 0; fd < 3; ++fd) {
    if (dup2(wanted[fd] < 0 ? child.nothing : wanted[fd], fd) < 0) give_up(child.report);
  }
  const int extra = child.spec.extra < 0 ? -1 : fcntl(child.spec.extra, F_DUPFD, kExtra + 1);
  if (child.report != kReport && dup3(child.report, kReport, O_CLOEXEC) < 0) give_up(child.report);
  if (extra >= 0 && dup2(extra, kExtra) < 0) give_up(kReport);
  close_from((extra < 0 ? kReport : kExtra) + 1);
  if (!child.spec.cwd.empty() && chdir(child.spec.cwd.c_str()) != 0) give_up(kReport);
  if (child.spec.body) {
    close(kReport);
    _exit(child.spec.body());
  }
  if (child.spec.execute) {
    const std::string report = std::string(sizeof(int), '\0') + child.spec.execute().message;
    _exit(write(kReport, report.data(), std::min<size_t>(report.size(), PIPE_BUF)) < 0 ? 126 : 127);
  }
  execve(child.program.c_str(), child.argv.data(), child.env.data());
  give_up(kReport);
  _exit(127);
}

bool is_program(const std::string& path) {
  struct stat info {};
  return stat(path.c_str(), &info) == 0 && S_ISREG(info.st_mode) && access(path.c_str(), X_OK) == 0;
}

struct Pipe {
  int read_end = -1, write_end = -1;
  bool open() {
    int fds[2];
    if (pipe2(fds, O_CLOEXEC) != 0) return false;
    read_end = fds[0];
    write_end = fds[1];
    return true;
  }
  void close_read() { close_end(read_end); }
  void close_write() { close_end(write_end); }
  ~Pipe() {
    close_read();
    close_write();
  }

 private:
  static void close_end(int& fd) {
    if (fd >= 0) close(fd);
    fd = -1;
  }
};

std::string first_line(const std::string& text) { return text.substr(0, text.find('\n')); }

}  // namespace

Result<pid_t> spawn(const ChildSpec& spec) {
  Prepared child{spec};
  std::vector<std::string> env = merged_environment(spec.env);
  const bool has_program = !spec.body && !spec.execute;
  const bool has_words = has_program && !spec.argv.empty() && spec.argv[0].find(' ') != std::string::npos;
  const std::string hint = has_words ? " (each word of a command is an element of its array)" : "";
  if (has_program) {
    if (spec.argv.empty() || spec.argv[0].empty()) return environment_error("no program specified");
    const bool is_path = spec.argv[0].find('/') != std::string::npos;
    child.program = !spec.program.empty() ? spec.program : is_path ? spec.argv[0] : find_tool(spec.argv[0]);
    const char* own_path = spec.env.contains("PATH") ? R"( (Assay's own: give the full path, because "env" is only passed on))" : "";
    if (child.program.empty())
      return environment_error("cannot run " + spec.argv[0] + ": not found in PATH" + own_path + hint);
  }
  if (!spec.user.empty()) {
    auto account = find_account(spec.user);
    if (!account) return account.error();
    child.account = std::move(*account);
  }
  child.argv = c_strings(spec.argv);
  child.env = c_strings(env);
  child.parent = getpid();
  Pipe report;
  if (!report.open()) return system_error("cannot create a pipe");
  child.report = report.write_end;
  child.nothing = open_nothing();
  const pid_t pid = fork();
  if (pid == 0) become(child);
  const int fork_error = errno;
  close(child.nothing);
  if (pid < 0) return system_error("cannot fork", fork_error);
  report.close_write();
  char said[PIPE_BUF];  // an errno, and after it the message of `execute`
  ssize_t n;
  while ((n = read(report.read_end, said, sizeof said)) < 0 && errno == EINTR) {
  }
  if (n == 0) return pid;
  while (waitpid(pid, nullptr, 0) < 0 && errno == EINTR) {
  }
  int error = 0;
  if (n > ssize_t{sizeof error}) return environment_error({said + sizeof error, said + n});
  if (n > 0) memcpy(&error, said, sizeof error);
  const std::string what =
      (has_program ? child.program : "child") + (spec.user.empty() ? "" : " as " + spec.user);
  Error failure = system_error("cannot run " + what + (spec.cwd.empty() ? "" : " in " + spec.cwd), error);
  if (error == ENOENT) failure.message += hint;
  return failure;
}

std::vector<std::string> merged_environment(const std::map<std::string, std::string>& added) {
  std::vector<std::string> merged;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string text = *entry;
    if (!added.contains(text.substr(0, text.find('=')))) merged.push_back(text);
  }
  for (const auto& [name, value] : added) merged.push_back(name + "=" + value);
  return merged;
}

std::vector<char*> c_strings(const std::vector<std::string>& strings) {
  std::vector<char*> out;
  for (const std::string& text : strings) out.push_back(const_cast<char*>(text.c_str()));
  out.push_back(nullptr);
  return out;
}

ExitStatus exit_status(int wait_status) {
  if (WIFSIGNALED(wait_status)) return {0, WTERMSIG(wait_status)};
  return {WEXITSTATUS(wait_status), 0};
}

std::string describe(const ExitStatus& exit) {
  if (exit.signal == 0) return "exited with " + std::to_string(exit.code);
  const char* name = sigdescr_np(exit.signal);
  return "killed by signal " + std::to_string(exit.signal) +
         (name ? std::string(" (") + name + ")" : "");
}

std::string find_tool(const std::string& name, const std::string& first) {
  const char* path = getenv("PATH");
  const std::string folders =
      first + ":" + (path != nullptr ? path : "") + ":/usr/sbin:/sbin:/usr/bin:/bin";
  for (size_t start = 0, end = 0; end != std::string::npos; start = end + 1) {
    end = folders.find(':', start);
    const std::string folder = folders.substr(start, end - start);
    const std::string file = folder + "/" + name;
    if (!folder.empty() && is_program(file)) return file;
  }
  return {};
}

int text_file(const std::string& text) {
  const int fd = memfd_create("text", MFD_CLOEXEC);
  if (fd < 0) return -1;
  size_t done = 0;
  while (done < text.size()) {
    const ssize_t n = write(fd, text.data() + done, text.size() - done);
    if (n <= 0) {
      close(fd);
      return -1;
    }
    done += static_cast<size_t>(n);
  }
  lseek(fd, 0, SEEK_SET);
  return fd;
}

Result<ToolOutput> run_tool(const std::vector<std::string>& argv, const std::string& input,
                            int patience_ms) {
  const Fd in(input.empty() ? -1 : text_file(input));
  if (!input.empty() && !in) return system_error("cannot create a file");
  return run_child({.argv = argv, .in = in.get()}, argv.empty() ? "" : argv[0], patience_ms);
}

Result<ToolOutput> run_child(ChildSpec spec, const std::string& name, int patience_ms) {
  using Clock = std::chrono::steady_clock;
  const auto deadline = Clock::now() + std::chrono::milliseconds(patience_ms);
  Pipe out, err;
  if (!out.open() || !err.open()) return system_error("cannot create a pipe");
  spec.out = out.write_end;
  spec.err = err.write_end;
  const Result<pid_t> pid = spawn(spec);
  out.close_write();
  err.close_write();
  if (!pid) return pid.error();
  ToolOutput output;
  bool late = false;
  pollfd fds[] = {{out.read_end, POLLIN, 0}, {err.read_end, POLLIN, 0}};
  while (fds[0].fd >= 0 || fds[1].fd >= 0) {
    const auto left =
        std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now());
    const int ready = poll(fds, 2, static_cast<int>(std::max<int64_t>(0, left.count())));
    if (ready < 0 && errno == EINTR) continue;
    if ((late = ready <= 0)) break;
    for (int i = 0; i < 2; ++i) {
      if (fds[i].fd < 0 || fds[i].revents == 0) continue;
      char buffer[16'384];
      const ssize_t n = read(fds[i].fd, buffer, sizeof buffer);
      if (n > 0) (i == 0 ? output.out : output.err).append(buffer, static_cast<size_t>(n));
      if (n == 0 || (n < 0 && errno != EINTR)) fds[i].fd = -1;
    }
  }
  if (late) send_signal(*pid, SIGKILL, SignalScope::kGroup);
  int status = 0;
  while (waitpid(*pid, &status, 0) < 0 && errno == EINTR) {
  }
  if (late)
    return environment_error(name + " did not exit within " + std::to_string(patience_ms) +
                             " ms");
  output.exit = exit_status(status);
  if (output.exit == ExitStatus{}) return output;
  const std::string complaint = first_line(output.err.empty() ? output.out : output.err);
  return environment_error(name + " " + describe(output.exit) +
                           (complaint.empty() ? "" : ": " + complaint));
}

}  // namespace assay::agent
