// Compares what a store said with what the reference model says, and explains the difference.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/api/calls.h"
#include "checkers/api/reference_model.h"

namespace assay::api {

struct Mismatch {
  ViolationKind kind;
  std::string what;  // "count is 3, expected 4"
  Value call;        // the step that is wrong
  Value expected, actual;
  KeyRange keys;  // whose writes explain the expected answer
};

// The first step whose answer differs. Gets at past revisions inside the call are skipped, since
// they belong to another state.
std::optional<Mismatch> compare_answers(const ApiCall& call, const ApiAnswer& expected,
                                        const ApiAnswer& actual);

// The watch's events of one revision against that revision's changes. `needs_previous`: the store
// still had the values that they replaced.
std::optional<Mismatch> compare_events(const Watch& watch, int64_t revision,
                                       std::span<const Change> changes, bool needs_previous);

}  // namespace assay::api
