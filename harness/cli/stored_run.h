// The run that a command's argument stands for, and its spec on this machine.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/plan/spec.h"
#include "harness/suite/recording/recurrence.h"
#include "results/assessment/findings.h"
#include "results/stored/store.h"

namespace assay {

struct StoredRun {
  RunFolder folder;
  std::string fingerprint;  // for which it was chosen; empty if it was named itself
  FailureTally rate = {};   // of that fingerprint, as `shrink` measured it

  std::optional<std::string> suite_folder() const;  // of the certificate that it belongs to
  // The finding with the given fingerprint, or by default the chosen or the first one.
  Result<RunFinding> finding(const std::string& given) const;
};

// A run as for RunFolder::open(). The folder of a certificate stands for its failure with
// `fingerprint` or else its first new one, and that of `assay shrink` for its result.
Result<StoredRun> open_stored_run(const std::string& given, const std::string& fingerprint = "");

using SpecChanges = std::vector<std::pair<std::string, std::string>>;  // option of `run`, value

Result<TestSpec> spec_to_repeat(const RunFolder& folder, const SpecChanges& changes);
Result<Jobs> jobs_to_repeat(const TestSpec& spec, int wanted);  // 0: by the machine's load

}  // namespace assay
