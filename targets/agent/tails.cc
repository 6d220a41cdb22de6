#include "targets/agent/tails.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "targets/agent/log_files.h"
#include "targets/agent/protocol.h"
#include "targets/api/log_pattern.h"

namespace assay::agent {
namespace {

// For what inotify does not tell: files that appear, network file systems, no inotify at all.
constexpr Nanos kLookAgain = milliseconds(200);

}  // namespace

Tails::Tails(PollLoop& loop, std::function<void(nlohmann::json)> emit, std::function<bool(bool)> room)
    : loop_(loop), emit_(std::move(emit)), room_(std::move(room)) {
  inotify_ = inotify_init1(IN_CLOEXEC | IN_NONBLOCK);
  if (inotify_ >= 0) {
    loop_.watch(inotify_, POLLIN, [this] {
      alignas(inotify_event) char buffer[4'096];
      while (read(inotify_, buffer, sizeof buffer) > 0) {
      }
      pump();
    });
  }
  look_again();
}

Tails::~Tails() {
  if (inotify_ < 0) return;
  loop_.unwatch(inotify_);
  close(inotify_);
}

void Tails::look_again() {
  loop_.after(kLookAgain, [this] {
    pump();
    look_again();
  });
}

void Tails::add(const std::string& name, const std::string& path, int64_t offset) {
  remove(name);
  Tail& tail = tails_[name];
  tail.path = path;
  tail.files[path].offset = offset;
  pump(name, tail);
}

void Tails::remove(const std::string& name) {
  const auto it = tails_.find(name);
  if (it == tails_.end()) return;
  for (const auto& [path, file] : it->second.files)
    if (file.watch >= 0) inotify_rm_watch(inotify_, file.watch);
  tails_.erase(it);
}

void Tails::renew(const std::string& name) {
  const auto it = tails_.find(name);
  if (it == tails_.end()) return;
  Tail& tail = it->second;
  tail.has_records = true;
  finish(name, tail);
  if (unlink(tail.path.c_str()) == 0) tail.files.clear();
  allow_long_lines(name);
}

void Tails::allow_long_lines(const std::string& name) {
  if (const auto it = tails_.find(name); it != tails_.end()) it->second.line_bytes_max = kMaxOutputBytes;
}

void Tails::set_trap(std::string pattern, std::function<bool()> hold) {
  trap_ = std::move(pattern);
  hold_ = std::move(hold);
}

void Tails::catch_up() {
  is_urgent_ = true;
  pump();
  is_urgent_ = false;
}

void Tails::pump() {
  for (auto& [name, tail] : tails_) pump(name, tail);
}

void Tails::finish() {
  for (auto& [name, tail] : tails_) finish(name, tail);
}

void Tails::finish(const std::string& name, Tail& tail) {
  pump(name, tail);
  bool unread = false;
  for (auto& [path, file] : tail.files) {
    const bool is_torn = file.inode != 0 && (file.size == 0 || !file.partial.empty());
    unread |= file.offset < file.size || (tail.has_records && is_torn);
    if (!file.partial.empty()) send(name, tail, file);
  }
  if (!unread && (tail.found || tail.has_records)) return;
  nlohmann::json event = {{"event", "log"}, {"tail", name}, {"seq", ++tail.seq}, {"line", ""}};
  event[unread ? "unread" : "missing"] = unread ? nlohmann::json(true) : nlohmann::json(neighbors_of(tail.path));
  emit_(std::move(event));
}

void Tails::pump(const std::string& name, Tail& tail) {
  std::map<std::string, File> rotated;
  for (auto& [path, file] : tail.files)
    if (const std::string moved = rotated_to(path, file.inode); !moved.empty()) rotated[moved] = std::exchange(file, {});
  for (auto& [path, file] : rotated) read_file(name, tail, path, tail.files[path] = std::move(file));
  for (const std::string& path : files_matching(tail.path)) {
    if (path != name && tails_.contains(path)) {
      tail.found = true;
    } else {
      tail.files[path];
    }
  }
  for (auto& [path, file] : tail.files) read_file(name, tail, path, file);
}

void Tails::read_file(const std::string& name, Tail& tail, const std::string& path, File& file) {
  const int fd = open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (fd < 0) return;
  if (struct stat kind{}; fstat(fd, &kind) != 0 || !S_ISREG(kind.st_mode)) {
    close(fd);  // a device may never end
    return;
  }
  if (file.watch < 0 && inotify_ >= 0) {
    file.watch = inotify_add_watch(inotify_, path.c_str(), IN_MODIFY);
  }
  struct stat info {};
  if (fstat(fd, &info) == 0 && info.st_size < file.offset) {
    file.offset = 0;
    file.partial.clear();
  }
  tail.found = true;
  file.inode = info.st_ino;
  file.size = info.st_size;
  char buffer[65'536];
  while (room_(is_urgent_)) {
    const ssize_t n = pread(fd, buffer, sizeof buffer, file.offset);
    if (n <= 0) break;
    file.offset += n;
    take(name, tail, file, {buffer, static_cast<size_t>(n)});
  }
  close(fd);
}

void Tails::take(const std::string& name, Tail& tail, File& file, std::string_view bytes) {
  while (!bytes.empty()) {
    // One process has truncated the file, and another writes on at its old offset.
    if (file.partial.empty()) bytes.remove_prefix(std::min(bytes.find_first_not_of('\0'), bytes.size()));
    const size_t end = bytes.find('\n');
    const std::string_view piece = bytes.substr(0, end);
    const size_t kept = std::min(piece.size(), tail.line_bytes_max - file.partial.size());
    file.partial += piece.substr(0, kept);
    file.too_long |= kept < piece.size();
    if (file.too_long && tail.line_bytes_max == kMaxLogLineBytes) {
      // In pieces that overlap, because a finding may be anywhere in it.
      std::string overlap = file.partial.substr(kMaxLogLineBytes - 256);
      send(name, tail, file);
      file.partial = std::move(overlap);
      bytes.remove_prefix(kept);
      continue;
    }
    if (end == std::string_view::npos) return;
    send(name, tail, file);
    bytes.remove_prefix(end + 1);
  }
}

void Tails::send(const std::string& name, Tail& tail, File& file) {
  nlohmann::json event = {
      {"event", "log"}, {"tail", name}, {"seq", ++tail.seq}, {"line", file.partial}};
  if (!trap_.empty() && matches_pattern(masked_line(file.partial), trap_)) {
    trap_.clear();
    event["held"] = hold_();
  }
  if (file.too_long) event["cut"] = true;
  file.partial.clear();
  file.too_long = false;
  emit_(std::move(event));
}

}  // namespace assay::agent
