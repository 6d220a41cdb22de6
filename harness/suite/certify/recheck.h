// Checks the stored run of a record again.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/suite/suite.h"
#include "results/certificate.h"

namespace assay {

struct RecheckedRun {
  Verdict verdict;
  std::optional<History> history;  // none: it was pruned, and the verdict is the stored one
};

// An error if the history is unreadable or has another hash. `folder` is the certificate's.
Result<RecheckedRun> recheck_run(const std::string& folder, const CertificateCell& record);

// Gives the records of an earlier release today's evidence, from their stored runs. One whose run
// cannot be read keeps its violations and is evidence for nothing.
void restore_evidence(const std::string& folder, const Suite& suite,
                      std::vector<CertificateCell>& records);

}  // namespace assay
