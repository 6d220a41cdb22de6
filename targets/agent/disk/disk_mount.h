// DiskMount: the agent's end of the disk program (disk_program.h): starts it, asks it, ends it. One
// for the faults of a node's disk together.
//
// One thread, whose child the program is. Every call blocks, mostly for a moment.
#pragma once

#include <sys/types.h>

#include <string>

#include "checkers/base/error.h"

namespace assay::agent {

class DiskMount {
 public:
  // `patience_ms`: how long an answer may take.
  explicit DiskMount(std::string name, int patience_ms = 4'000);
  ~DiskMount();
  DiskMount(const DiskMount&) = delete;
  DiskMount& operator=(const DiskMount&) = delete;

  // Says why there can be none here. Those of an earlier agent are removed (*leftover: there were).
  Result<void> probe(bool* leftover) const;

  Result<void> mount(const std::string& folder, int tracer = -1);  // the first one counts
  // The words after "ok".
  Result<std::string> ask(const std::string& command);
  void unmount();

  pid_t program() const { return pid_; }  // -1: none
  // The program has ended, though nobody asked it to, and was waited for.
  void ended();

 private:
  Result<std::string> hear();
  bool is_mounted() const;

  const std::string name_;
  const int patience_ms_;
  std::string folder_;
  pid_t pid_ = -1;
  int to_ = -1, from_ = -1;
  std::string heard_;  // and not yet read
  int unanswered_ = 0;
};

}  // namespace assay::agent
