// Changes a few keys of the fill through every operation that the store declares. Before the faults
// that leaves old data of each kind, and after them it is the fill's audit. On the Loop's thread.
#pragma once

#include "harness/run/fill/failure_lead.h"
#include "harness/run/fill/fill_store.h"

namespace assay {

inline constexpr FillKey kExercisedKeys = 16;

struct ExerciseLane {
  FillKey first = 0;  // of so many keys, within one block
  int node = 0;       // as in FillSource; a redirect moves on to the next
  FailureLead failures = {};
};

// Each request is repeated until it is served. The result is kRefused if one is not within the
// timeout, or if most keep failing. It has no kind or name, and no request is open any more.
void exercise_fill(FillStore& store, const std::vector<ExerciseLane>& lanes, Nanos timeout,
                   std::function<void(CopyCheck)> done);

}  // namespace assay
