// Turns the command line of `assay compare` into a sequence of runs. Starts nothing.
#pragma once

#include "harness/suite/suite.h"
#include "targets/api/target.h"

namespace assay {

struct CompareOptions {
  std::vector<std::string> targets;   // [NAME=]TARGET or [NAME=]FOLDER
  std::vector<std::string> settings;  // NAME.OPTION=VALUE
  std::vector<std::string> requirements;
  std::map<std::string, std::string> run_options;  // option of `run` -> value
  std::optional<std::string> profile;
  std::optional<int> repetitions;
  std::string out = "results/comparisons";
  uint64_t seed = 0;    // unless run_options has one
  std::string bin_dir;  // likewise
};

struct Contender {
  std::string name;
  std::string folder;  // of finished runs; empty: `request` is to be run
  std::string store;   // the prefix of the target's own options
  std::vector<SettingInfo> store_options;
  CertifyRequest request;
};
Result<std::vector<Contender>> find_contenders(const CompareOptions& options);

struct ComparisonPlan {
  struct Run {
    size_t contender = 0;
    std::string scenario;
    TestCase test_case;
  };
  // All targets run a scenario back to back, and another one goes first in each repetition.
  std::vector<Run> runs;
  std::vector<std::vector<std::string>> skipped;  // by contender: "partition: why"
};
Result<ComparisonPlan> plan_comparison(const std::vector<Contender>& contenders);

}  // namespace assay
