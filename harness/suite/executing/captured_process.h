// A child process whose output is captured. It gets SIGTERM if this process dies.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "checkers/base/error.h"
#include "checkers/base/time.h"

namespace assay {

class CapturedProcess {
 public:
  struct Exit {
    int code = -1;  // -1: killed by a signal
    std::string output;
    std::string last_error_line;
    Nanos cpu = {};  // with its descendants
  };

  static Result<CapturedProcess> start(const std::string& program, std::vector<std::string> argv);

  int output_fd() const { return output_fd_; }  // for poll()
  bool read_some();                             // false at the end of the output
  void terminate() const;
  // Reads the remaining output, reaps the process and closes the descriptors. Call exactly once.
  Exit finish();

 private:
  pid_t pid_ = -1;
  int output_fd_ = -1;
  int error_fd_ = -1;  // a file in memory, so that the child never blocks on it
  std::string output_;
};

}  // namespace assay
