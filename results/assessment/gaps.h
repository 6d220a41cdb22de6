// What keeps a pass from being plain: unchecked facts, planted errors that went undetected, and
// what was declared and not tested.
#pragma once

#include "results/assessment/assess.h"

namespace assay {

// Why a run's silence says nothing about the guarantee; empty if it is evidence.
std::string blind_spot(const RunEvidence& run, Guarantee guarantee);

// A line for each cause, with its first test case.
std::vector<std::string> gaps_of_runs(std::span<const RunEvidence> runs);
// "; not checked: 2 sources", or nothing.
std::string unchecked_caveat(std::span<const RunEvidence> runs);

// Empty unless tracing broke the store.
std::string tracer_gap(std::span<const RunEvidence> runs);

// What the runs left open, by the names under which a user accepts it: "unchecked-exit".
// What a soak missed is no gap, because other test cases answer for each claim and fault.
std::set<std::string> unchecked_gaps(std::span<const RunEvidence> runs);
std::set<std::string> all_unchecked_gaps();

}  // namespace assay
