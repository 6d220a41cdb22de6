// What passes between the driver and a Slurm task: the batch script and the result file.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/base/time.h"
#include "harness/suite/executing/captured_process.h"

namespace assay {

struct SlurmCommand {
  std::vector<std::string> argv;
  Nanos time_limit;
};

struct SlurmResult {
  CapturedProcess::Exit exit;
  bool signalled = false;  // the task got SIGTERM: preempted, cancelled or out of time
  Nanos took;
};

// Task I runs commands[I], creates `folder`/I.result atomically, and exits 0 if it could do so.
std::string slurm_batch_script(const std::vector<SlurmCommand>& commands,
                               const std::string& folder);

// Nothing while the file is absent.
std::optional<SlurmResult> read_slurm_result(const std::string& path);

}  // namespace assay
