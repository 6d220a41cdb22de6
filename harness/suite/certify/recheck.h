// Checks the stored run of a record again.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/suite/suite.h"
#include "results/assessment/certificate.h"

namespace assay {

// The commands of workload programs, by workload. The empty name stands for all others.
using ModelCommands = std::map<std::string, std::vector<std::string>>;

struct RecheckedRun {
  Verdict verdict;
  std::optional<History> history;  // none: it was pruned, and the verdict is the stored one
  // `verdict`, but with the stored result of each checker that a limit may have cut short, then or
  // now. How far a checker gets depends on the machine.
  std::optional<Verdict> within_limits;
  bool lacks_program = false;  // so the result of its workload program is the stored one
};

// An error if the history is unreadable or has another hash, or if a model's program fails.
// `folder` is the certificate's.
Result<RecheckedRun> recheck_run(const std::string& folder, const CertificateCell& record,
                                 const ModelCommands& models = {});

}  // namespace assay
