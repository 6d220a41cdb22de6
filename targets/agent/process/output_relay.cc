#include "targets/agent/process/output_relay.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>

#include <filesystem>

#include "targets/agent/files.h"

namespace assay::agent {
namespace {

// A server must not wait for its log while the agent is busy with a fault.
constexpr int kRelayBytes = 1 << 20;

}  // namespace

Result<Fd> OutputRelay::open(const std::string& log_path) {
  constexpr int kAppend = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC;
  Fd file(::open(log_path.c_str(), kAppend | O_EXCL, 0644));
  // The server's account may want to write it by name too.
  if (struct stat folder{};
      file && ::stat(std::filesystem::path(log_path).parent_path().c_str(), &folder) == 0)
    std::ignore = ::fchown(file.get(), folder.st_uid, folder.st_gid);
  if (!file) file = Fd(::open(log_path.c_str(), kAppend, 0644));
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
