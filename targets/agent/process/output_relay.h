// Carries a server's output to its log file through a pipe, as container runtimes do. If the output
// were the file itself, a script's `>/dev/stderr` would truncate it.
#pragma once

#include <map>
#include <string>

#include "checkers/history/error.h"
#include "targets/agent/fd.h"
#include "targets/agent/poll_loop.h"

namespace assay::agent {

class OutputRelay {
 public:
  explicit OutputRelay(PollLoop& loop) : loop_(loop) {}
  ~OutputRelay() { flush(); }
  OutputRelay(const OutputRelay&) = delete;
  OutputRelay& operator=(const OutputRelay&) = delete;

  // The end to write to. It is relayed until all its copies are closed.
  Result<Fd> open(const std::string& log_path);
  // Appends what has been written so far.
  void flush();

 private:
  struct Stream {
    Fd pipe, file;
  };
  void relay(int pipe);

  PollLoop& loop_;
  std::map<int, Stream> streams_;  // by pipe
};

}  // namespace assay::agent
