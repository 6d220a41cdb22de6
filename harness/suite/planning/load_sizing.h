// LoadSizing: measures what the store costs at the profile's load, and lowers the load of later
// runs if the suite would not fit the machine or its time. Pure.
#pragma once

#include "harness/suite/executing/attempt.h"

namespace assay {

class LoadSizing {
 public:
  struct Options {
    double cores = 1;
    int jobs = 1;  // at most
    Nanos budget;
    Nanos work;  // the expected durations of all test cases
  };
  explicit LoadSizing(Options options) : options_(options) {}

  // `cost` is what lower() has said of the run.
  void measure(const RunAttempt& attempt, Nanos expected, double cost = 1);
  // Returns the share of its CPU time that the run will still take, or 0 if that is unknown. Until
  // a run has been measured, the store counts as a typical one.
  double lower(TestSpec& spec) const;
  // What the runs get on average, if they start as the machine's load allows.
  double usable_cores() const;

 private:
  double affordable_share() const;

  Options options_;
  double cpu_seconds_ = 0, run_seconds_ = 0, expected_seconds_ = 0, operations_ = 0;
  double full_cpu_seconds_ = 0;  // that the same runs would have taken at the profile's load
};

}  // namespace assay
