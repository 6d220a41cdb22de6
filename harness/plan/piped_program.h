// A workload program as a child process, which starts at the first request. One thread must make
// all requests, and the process dies with that thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "checkers/base/time.h"
#include "checkers/program/workload_program.h"

namespace assay {

struct PipedProgramOptions {
  Nanos timeout = seconds(10);  // of a small request; a large one may take six times as long
  std::function<void(std::string_view line)> on_output;  // what it prints; called from any thread
};

std::shared_ptr<WorkloadProgram> piped_program(std::vector<std::string> argv,
                                               PipedProgramOptions options = {});

bool names_model_program(const std::string& model);  // and not a built-in model
// The command for the file of a --model: an executable, a Python script or a jar.
Result<std::vector<std::string>> model_command(const std::string& path);

}  // namespace assay
