// Carries a server's output to its log file through a pipe, as container runtimes do. If the output
// were the file itself, a script's `>/dev/stderr` would truncate it.
#pragma once

#include <map>
#include <string>

#include "checkers/base/error.h"
#include "targets/agent/fd.h"
#include "targets/agent/poll_loop.h"
#include "targets/agent/process/child.h"

namespace assay::agent {

class OutputRelay {
 public:
  explicit OutputRelay(PollLoop& loop) : loop_(loop) {}
  ~OutputRelay() { flush(); }
  OutputRelay(const OutputRelay&) = delete;
  OutputRelay& operator=(const OutputRelay&) = delete;

  // The end to write to. It is relayed until all its copies are closed.
  Result<Fd> open(const std::string& log_path);
  // If a variable of the child names `log_path`, and a file of `command` reads that variable, it
  // gets a terminal that is relayed there. C's streams flush each line to a terminal, so a kill
  // loses none. A Go program keeps the file: it does not buffer, and gives up if it cannot
  // truncate.
  bool give_terminal(const std::string& log_path, const std::vector<std::string>& command,
                     ChildSpec& child);
  // Appends what has been written so far.
  void flush();

 private:
  struct Stream {
    Fd pipe, file;
  };
  void relay(int pipe);
  Fd open_terminal(const std::string& log_path);

  PollLoop& loop_;
  std::map<int, Stream> streams_;        // by pipe
  std::map<std::string, Fd> terminals_;  // by log; invalid if it needs none
};

}  // namespace assay::agent
