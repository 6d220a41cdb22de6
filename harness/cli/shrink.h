// `assay shrink`: reduces a stored failure to a small spec.
#pragma once

#include <string>

#include "harness/cli/stored_run.h"
#include "harness/cli/verbs.h"

namespace assay {

struct ShrinkArgs {
  std::string run;
  std::string fingerprint;  // empty: the run's first
  SpecChanges changes;
  std::string state;       // a file; empty: none
  std::string time_limit;  // empty: by the length of the run
  std::string out = "results/shrinks";
  std::optional<BackendKind> backend;  // unset: that of the run
  int jobs = 0;                        // 0: by the machine's load
  Voice voice;
};
int shrink_verb(const ShrinkArgs& args);

}  // namespace assay
