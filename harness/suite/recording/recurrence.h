// Whether a stored failure is still there: repeats its spec until the failure shows, or until its
// absence means something.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "harness/suite/executing/runner.h"
#include "results/assessment/tally.h"
#include "results/files/known_failures.h"

namespace assay {

FailureTally rate_from_value(const Value& value);  // of the schema failure-rate

// That a failure which is still there shows in none of so many runs. The measured rate is itself
// uncertain, so this averages over its posterior from a uniform prior.
double chance_of_missing(const FailureTally& measured, int64_t runs);

struct RecurrenceOptions {
  TestSpec spec;
  std::string fingerprint;
  KnownFailures known;           // a run with any other failure does not count
  std::set<std::string> faults;  // the kinds that must take effect for a run to count
  FailureTally measured;         // on builds that have the failure
  std::optional<int> times;      // exactly so many runs, which measures the rate
  Jobs jobs;
};

enum class Presence : uint8_t { kGone, kThere, kUndecided };

struct Recurrence {
  Presence presence = Presence::kUndecided;
  FailureTally counted;
  FailureTally sample;  // those of them that say something about the rate
  int64_t uncounted = 0;
  std::string why_uncounted;  // of the last one
};

// An error means that a run could not be started.
Result<Recurrence> look_for_failure(const RecurrenceOptions& options, Executor& executor,
                                    Console& console);

// "not seen in 14 runs; it showed in 4 of 10 before, so ..."
std::string recurrence_text(const Recurrence& result, const FailureTally& measured);

}  // namespace assay
