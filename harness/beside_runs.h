// The run folders of the workloads beside that of a run (--beside), and the result of them all.
#pragma once

#include <ctime>
#include <functional>

#include "harness/conclude.h"

namespace assay {

// One workload of a run that has ended.
struct EndedWorkload {
  const Plan* plan = nullptr;
  const RunFolder* folder = nullptr;
  Recorded recorded;
  RunInfo info;
  Judged judged = {};
};

class BesideRuns {
 public:
  static Result<BesideRuns> create(const Plan& plan, const std::string& test_case, std::time_t now);

  const std::vector<RunFolder>& folders() const { return folders_; }
  Result<void> write_specs(const Plan& plan, const RunInfo& of_first);
  // The first workload and the others, not yet judged. They refer to this.
  std::vector<EndedWorkload> with(EndedWorkload first) const;

 private:
  std::vector<RunFolder> folders_;
  std::vector<RunInfo> infos_;
};

// The worst workload stands for the run: in the report, the JSON, the exit code and `latest`.
ExitCode conclude_all(std::vector<EndedWorkload> all, Console& console);

}  // namespace assay
