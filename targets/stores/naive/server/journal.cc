#include "targets/stores/naive/server/journal.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "checkers/base/descriptor.h"
#include "targets/stores/raft/server/frame.h"
#include "targets/stores/raft/server/log_line.h"
#include "targets/stores/raft/server/server.h"

namespace assay::naive {
namespace {

constexpr size_t kRecordBytesMax = 64 << 20;

[[noreturn]] void fail(const char* what) {
  raft::log_line(std::string("fatal: cannot ") + what + " the journal: " + std::strerror(errno));
  ::_exit(static_cast<int>(raft::ServerExit::kDiskFailed));
}

}  // namespace

std::unique_ptr<Journal> Journal::open(const std::string& path, std::vector<std::string>& records,
                                       std::string& error) {
  const int fd = ::open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
  if (fd < 0) {
    error = "cannot open " + path + ": " + std::strerror(errno);
    return nullptr;
  }
  std::string bytes;
  if (!read_all(fd, bytes)) fail("read");
  std::string_view rest = bytes;
  while (true) {
    const raft::Frame frame = raft::first_frame(rest, kRecordBytesMax);
    if (frame.state != raft::Frame::State::kWhole) break;
    records.emplace_back(frame.payload);
    rest.remove_prefix(frame.bytes);
  }
  const uint64_t whole = bytes.size() - rest.size();
  if (!rest.empty()) {
    raft::log_line("the last " + std::to_string(rest.size()) +
                   " bytes of the journal were not a complete record and were truncated");
    if (::ftruncate(fd, static_cast<off_t>(whole)) != 0) fail("cut");
  }
  return std::unique_ptr<Journal>(new Journal(fd, whole));
}

Journal::~Journal() { ::close(fd_); }

void Journal::append(std::string_view record) {
  std::string frame;
  raft::append_frame(frame, record);
  bytes_ += frame.size();
  if (!write_all(fd_, frame)) fail("write");
  dirty_ = true;
}

void Journal::sync() {
  if (!dirty_) return;
  if (::fdatasync(fd_) != 0) fail("sync");
  dirty_ = false;
}

}  // namespace assay::naive
