// FailureTally: what the repetitions of a spec have shown of one failure. Control runs, `shrink`,
// `rerun --reproduce` and calibration all count with it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "results/assessment/evidence.h"

namespace assay {

inline constexpr std::string_view kAnyFailure;  // in place of a fingerprint

bool shows_failure(const RunEvidence& run, std::string_view fingerprint);

struct FailureTally {
  int64_t runs = 0;
  int64_t same = 0;
  int64_t other = 0;             // failed only in another way
  int64_t undecided = 0;         // neither failed nor valid
  int64_t harness_failures = 0;  // among those
  std::string example;           // the folder of the last run that showed it

  void add(const RunEvidence& run, std::string_view fingerprint);
};

}  // namespace assay
