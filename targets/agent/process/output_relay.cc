#include "targets/agent/process/output_relay.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <termios.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "targets/agent/files.h"

namespace assay::agent {
namespace {

// A server must not wait for its log while the agent is busy with a fault.
constexpr int kRelayBytes = 1 << 20;

}  // namespace

static void give_to_owner_of_folder(const Fd& file, const std::string& log_path) {
  if (struct stat folder{};
      file && ::stat(std::filesystem::path(log_path).parent_path().c_str(), &folder) == 0)
    std::ignore = ::fchown(file.get(), folder.st_uid, folder.st_gid);
}

static Fd open_log_to_append(const std::string& log_path) {
  constexpr int kAppend = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC;
  Fd file(::open(log_path.c_str(), kAppend | O_EXCL, 0644));
  give_to_owner_of_folder(file, log_path);  // the server's account may want to write it by name too
  return file ? std::move(file) : Fd(::open(log_path.c_str(), kAppend, 0644));
}

static bool needs_terminal(const std::string& path, std::string_view variable) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0 || !S_ISREG(info.st_mode)) return false;
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  void* bytes = ::mmap(nullptr, info.st_size, PROT_READ, MAP_PRIVATE, file.get(), 0);
  if (bytes == MAP_FAILED) return false;
  const auto has = [&](std::string_view text) {
    return ::memmem(bytes, info.st_size, text.data(), text.size()) != nullptr;
  };
  const bool needs = has(variable) && !has(" Go buildinf:");
  ::munmap(bytes, info.st_size);
  return needs;
}

Fd OutputRelay::open_terminal(const std::string& log_path) {
  Fd master(::posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC | O_NONBLOCK));
  if (!master || ::unlockpt(master.get()) != 0) return Fd();
  Fd terminal(::ioctl(master.get(), TIOCGPTPEER, O_RDWR | O_NOCTTY | O_CLOEXEC));
  termios mode{};
  if (!terminal || ::ttyname(terminal.get()) == nullptr || ::tcgetattr(terminal.get(), &mode) != 0)
    return Fd();
  ::cfmakeraw(&mode);
  ::tcsetattr(terminal.get(), TCSANOW, &mode);
  give_to_owner_of_folder(terminal, log_path);
  const int end = master.get();
  streams_.emplace(end, Stream{std::move(master), open_log_to_append(log_path)});
  loop_.watch(end, POLLIN, [this, end] { relay(end); });
  return terminal;
}

bool OutputRelay::give_terminal(const std::string& log_path,
                                const std::vector<std::string>& command, ChildSpec& child) {
  const auto variable =
      std::ranges::find_if(child.env, [&](const auto& one) { return one.second == log_path; });
  if (log_path.empty() || variable == child.env.end()) return false;
  const auto reads_it = [&](const std::string& word) {
    return needs_terminal(word.find('/') == std::string::npos
                              ? find_tool(word)
                              : (std::filesystem::path(child.cwd) / word).string(),
                          variable->first);
  };
  const auto [terminal, is_first] = terminals_.try_emplace(log_path);
  if (is_first && std::ranges::any_of(command, reads_it))
    terminal->second = open_terminal(log_path);
  const char* name = terminal->second ? ::ttyname(terminal->second.get()) : nullptr;
  if (name != nullptr) variable->second = name;
  return name != nullptr;
}

Result<Fd> OutputRelay::open(const std::string& log_path) {
  Fd file = open_log_to_append(log_path);
  if (!file) return errno_error("cannot open " + log_path);
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return errno_error("cannot create a pipe");
  const int pipe = ends[0];
  ::fcntl(pipe, F_SETFL, O_NONBLOCK);
  ::fcntl(pipe, F_SETPIPE_SZ, kRelayBytes);
  ::fchmod(pipe, 0666);  // for /dev/stderr after a change of user
  streams_.emplace(pipe, Stream{Fd(pipe), std::move(file)});
  loop_.watch(pipe, POLLIN, [this, pipe] { relay(pipe); });
  return Fd(ends[1]);
}

void OutputRelay::flush() {
  for (auto next = streams_.begin(); next != streams_.end();) relay((next++)->first);
}

void OutputRelay::relay(int pipe) {
  char block[1 << 16];
  for (ssize_t total = 0, count = 0; total < kRelayBytes; total += count) {
    count = ::read(pipe, block, sizeof block);
    if (count == 0) {
      loop_.unwatch(pipe);
      streams_.erase(pipe);
    }
    if (count <= 0) return;
    std::ignore =
        ::write(streams_.at(pipe).file.get(), block, count);  // the agent watches the free space
  }
}

}  // namespace assay::agent
