// What happened around a wrong answer. It tells a stale read from a lost write and from a bad
// restore, and never changes a verdict.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "results/report/report.h"

namespace assay::report {

inline constexpr std::string_view kMeanwhileRow = "meanwhile", kExtentRow = "wrong value",
                                  kNodeLogRow = "node's log", kEpisodeRow = "episode",
                                  kStallRow = "stall", kOutageErrorRow = "in outage",
                                  kOutageRow = "whole outage", kOutageEndRow = "at its end",
                                  kUnusualRow = "unusual line", kPowerLossRow = "power loss",
                                  kCommandsRow = "commands", kWriteRow = "the write";

// The operation in which the violation shows. Nothing for a cycle, where none is to blame alone.
std::optional<Operation> wrong_operation(const History& history, const Found& witness);

// Fills info.log_rows from the run folder: what nodes last logged of their state, what no valid run
// has logged, and what ended an outage.
void read_witness_log(const std::string& folder, const History& history, const Verdict& verdict,
                      RunInfo& info);
bool is_about_state(const std::string& line);

// Which nodes returned the value of a wrong read, and for how long.
std::string extent_of_wrong_read(const History& history, const Operation& wrong);

// The error that was seen for longest at the start of the outage that makes a run BLOCKED; empty
// without one.
std::string error_in_outage(const History& history, const Verdict& run);

std::vector<std::pair<std::string, std::string>> witness_context_rows(const Report& report);

// The episode before the violation, as a member of a spec on one line; empty if there is none.
std::string episode_script_text(const Report& report);

}  // namespace assay::report
