// `assay rerun`: repeats a stored run, or looks for its failure on this build.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/cli/stored_run.h"
#include "harness/cli/verbs.h"

namespace assay {

struct RerunArgs {
  std::string run;
  std::optional<int> times;
  SpecChanges changes;
  std::string out;  // empty: the default
  int jobs = 0;     // likewise
  bool reproduce = false;
  std::string fingerprint, known_failures;  // of --reproduce
  Voice voice;
  std::vector<std::string> arguments;  // as they were typed
};
int rerun_verb(const RerunArgs& args);
int reproduce_verb(const RerunArgs& args);

}  // namespace assay
