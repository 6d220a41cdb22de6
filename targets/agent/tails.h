// Tails: log files that are followed; each new line becomes an event as soon as it is written.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <string>

#include "checkers/base/error.h"
#include "targets/agent/poll_loop.h"
#include "targets/agent/protocol.h"

namespace assay::agent {

class Tails {
 public:
  // `room` says whether more lines may be sent now; while it says no, nothing is read.
  Tails(PollLoop& loop, std::function<void(nlohmann::json)> emit, std::function<bool(bool is_urgent)> room);
  ~Tails();
  Tails(const Tails&) = delete;
  Tails& operator=(const Tails&) = delete;

  // The file may appear later. It starts anew when it gets shorter, and is followed when it is
  // rotated. The path may be a glob pattern. A second add of a name replaces the first.
  void add(const std::string& name, const std::string& path, int64_t offset);
  void remove(const std::string& name);
  // Sends the rest of the tail's file and deletes it, for a writer that would truncate it. Its
  // lines are records that the driver parses, so they may be much longer.
  void renew(const std::string& name);
  void allow_long_lines(const std::string& name);  // without deleting it

  // Calls `hold` at the next line that matches, before it is sent. Replaces the earlier trap.
  void set_trap(std::string pattern, std::function<bool()> hold);

  // Urgently, so that the last lines of a process are not taken for those of the next.
  void catch_up();
  void pump();    // sends what is there
  void finish();  // and a last line that has no newline, and what it could not send

 private:
  struct File {
    int64_t offset = 0, size = 0;
    uint64_t inode = 0;  // 0: not seen yet
    int watch = -1;      // of inotify
    std::string partial;
    bool too_long = false;
  };
  struct Tail {
    std::string path;
    std::map<std::string, File> files;
    uint64_t seq = 0;
    size_t line_bytes_max = kMaxLogLineBytes;
    bool found = false;
    bool has_records = false;  // its writer begins with one, and ends each with a newline
  };

  void pump(const std::string& name, Tail& tail);
  void read_file(const std::string& name, Tail& tail, const std::string& path, File& file);
  void take(const std::string& name, Tail& tail, File& file, std::string_view bytes);
  void send(const std::string& name, Tail& tail, File& file);
  void finish(const std::string& name, Tail& tail);
  void look_again();

  PollLoop& loop_;
  std::function<void(nlohmann::json)> emit_;
  std::function<bool(bool is_urgent)> room_;
  bool is_urgent_ = false;
  std::string trap_;
  std::function<bool()> hold_;
  int inotify_ = -1;
  std::map<std::string, Tail> tails_;
};

}  // namespace assay::agent
