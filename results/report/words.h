// Operations and values in the words of the field, as all reports print them.
#pragma once

#include <string>
#include <string_view>

#include "checkers/history/history.h"
#include "results/report/list_divergence.h"

namespace assay::report {

// "4", "null", "a" (a string without its quotes, but for an empty one), "[1,2]"; at most `max`
// characters.
std::string value_text(const Value& value, size_t max);

// What was asked and what came back: "read → 4", "write 5", "cas 1 → 2", "txn […] → […]".
// An outcome that is not ok is said by outcome_text, not here. The two reads of `divergence` show
// the element that differs instead of their ends.
std::string operation_text(const Operation& operation, size_t value_max,
                           const std::optional<ListDivergence>& divergence = std::nullopt);

// " via shard2 via n5", as far as the response names what served it.
std::string via_text(const Operation& operation);

// Whether it has a list of steps. Witnesses call it "T" and the index of its invocation.
bool is_transaction(const Operation& operation);

// "ok", "fail (conflict)", "info (timeout)", "info (never returned)"
std::string outcome_text(const Operation& operation);

bool is_open(const Operation& operation);  // its effect may still come: info, or never returned
// Whether its times are those of a run. Some tools number the lines and call that time: all within
// a millisecond.
bool has_times(const History& history);

// A point of the run with so many decimals: "13.902 s".
std::string point_text(Nanos time, int decimals);

}  // namespace assay::report
