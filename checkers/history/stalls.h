// The observer's line at the beginning of each thread stall.
#pragma once

#include <vector>

#include "checkers/history/code_events.h"
#include "checkers/history/vocabulary.h"

namespace assay {

inline constexpr const char* kStallLine = "stall";
// The end of stall_line() for rare code.
inline constexpr const char* kRareStallWords = "which runs rarely";

struct RecordedStall : ThreadStall {
  Symbol node;
  Nanos time;
};

Value stall_to_value(Symbol node, const ThreadStall& stall);
std::vector<RecordedStall> thread_stalls(const History& history);  // cut off at their fault's end

std::string stall_site(const ThreadStall& stall);  // "main.flush+0x4c"
// For the node's log, where the steps of an episode can wait for it.
std::string stall_line(const ThreadStall& stall);

// Replaces each fault that stalls threads by the times at which it did so.
std::vector<FaultInterval> with_actual_stalls(const History& history,
                                              const std::vector<FaultInterval>& faults);

}  // namespace assay
