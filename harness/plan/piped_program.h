// A workload program as a child process, which starts at the first request. Main thread only.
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

}  // namespace assay
