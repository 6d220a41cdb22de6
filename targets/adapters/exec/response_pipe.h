// A pipe on which a client or a workload program may respond instead of its standard output, where
// any library can print (docs/reference/protocol.md).
#pragma once

#include <sys/stat.h>

#include <string>
#include <string_view>

#include "targets/agent/process/child.h"

namespace assay::exec {

// The variable names the pipe, because a wrapper may close the descriptor, and its number be
// reused.
inline void offer_response_pipe(int write_end, agent::ChildSpec& child) {
  struct stat pipe {};
  if (::fstat(write_end, &pipe) != 0) return;
  child.extra = write_end;
  child.env["ASSAY_RESPONSES"] = "pipe:[" + std::to_string(pipe.st_ino) + "]";
}

// Where a program responds. Before its first response, other lines are only output.
enum class ResponseChannel : uint8_t { kNotKnown, kStandardOutput, kPipe };

}  // namespace assay::exec
