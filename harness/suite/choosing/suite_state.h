// What every source of runs decides by.
#pragma once

#include "harness/suite/choosing/suite_records.h"
#include "harness/suite/planning/test_plan.h"

namespace assay {

struct TimeLeft {
  Nanos planned = kNever;  // of the suite's own time; only the checklist goes on after it
  Nanos limit = kNever;    // until --max-time stops all runs
};

struct SuiteState {
  const TestPlan& plan;
  const Records& records;
  TimeLeft time;

  // For a run that the suite can do without. Estimates are rough, so both leave a margin.
  bool has_time_for(const PlannedRun& run) const {
    return records.expected(run) * 13 / 10 <= std::min(time.planned, time.limit);
  }
  // For one that leaves the certificate incomplete if it is stopped.
  bool ends_before_limit(const PlannedRun& run) const {
    return records.expected(run) * 2 <= time.limit;
  }
};

}  // namespace assay
