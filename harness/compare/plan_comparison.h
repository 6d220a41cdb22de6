// Turns the command line of `assay compare` into a sequence of runs. Starts nothing.
#pragma once

#include "harness/suite/suite.h"
#include "results/measure/comparison.h"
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
  uint64_t seed = 0;                 // unless run_options has one
  std::string bin_dir;               // likewise
  int repetitions_max = 24;          // while a requirement is open
  std::optional<std::string> rates;  // of the curve: "500,2000", "30%,60%" or "none"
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
    RunRole role = RunRole::kScenario;
  };
  // All targets run a scenario back to back, and another one goes first in each repetition.
  std::vector<Run> runs;
  std::vector<std::vector<std::string>> skipped;  // by contender: "partition: why"
};
Result<ComparisonPlan> plan_comparison(const std::vector<Contender>& contenders);
// One more repetition of some scenarios; `round` counts from 0.
Result<ComparisonPlan> plan_repetition(const std::vector<Contender>& contenders, int round,
                                       const std::set<std::string>& scenarios);

struct OfferedRate {
  int64_t amount = 0;
  bool is_percent = false;  // of the store's throughput
};
Result<std::vector<OfferedRate>> curve_rates(const CompareOptions& options);
// Each contender's first healthy scenario, at each rate. A throughput of 0 is not known.
ComparisonPlan plan_curve(const ComparisonPlan& first, const std::vector<OfferedRate>& rates,
                          const std::vector<double>& throughputs);

}  // namespace assay
