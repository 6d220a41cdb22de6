// What earlier nights covered and found. It steers a suite, and is never evidence.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/console.h"
#include "harness/suite/suite.h"
#include "results/assessment/certificate.h"

namespace assay {

struct NightState {
  struct Failure {
    std::string fingerprint;
    TestSpec spec;  // without the target, its location and the settings of its night
  };
  CoveredSpaces coverage;
  std::vector<Failure> failures;  // the most recently seen first

  std::map<std::string, int64_t> test_cases() const;  // id -> nights that ran it

  // `given` are the settings of the command line, which each night brings itself.
  void remember(const std::string& fingerprint, TestSpec spec,
                const std::map<std::string, std::string>& given);
  // Takes in the night whose certificate is in `folder`.
  std::map<std::string, NightlyCoverage> add(const Certificate& night, const std::string& folder);
  // The shard's test cases that repeat the failures. Those that cannot run get a note.
  std::vector<PlannedRun> repeats(const CertifyRequest& request, const KnownFailures& known,
                                  Console& console) const;
};

struct Schema;
const Schema& night_state_schema();

// Empty for an empty path. A missing or damaged file gets a warning, and a damaged one is kept as
// PATH.damaged.
NightState read_night_state(const std::string& path, Console& console);
// Reads, changes and writes it under a lock on PATH.lock, because other jobs may share the file.
Result<void> update_night_state(const std::string& path,
                                const std::function<void(NightState&)>& change, Console& console);

}  // namespace assay
