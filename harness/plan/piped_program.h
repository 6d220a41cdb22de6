// A workload program as a child process, which starts at the first request. One thread must make
// all requests, and the process dies with that thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "checkers/history/time.h"
#include "checkers/program/workload_program.h"

namespace assay {

// `timeout` is for one answer; that to a whole key's history may take six times as long.
std::shared_ptr<WorkloadProgram> piped_program(std::vector<std::string> argv,
                                               Nanos timeout = seconds(10));

// The command for the file of a --model: an executable, or a Python script.
Result<std::vector<std::string>> model_command(const std::string& path);

}  // namespace assay
