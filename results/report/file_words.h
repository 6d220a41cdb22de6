// How a report names the lines, processes and fields of a file that is not in a run folder.
#pragma once

#include <optional>
#include <string>

#include "results/report/report.h"

namespace assay::report {

inline constexpr std::string_view kMappingRow = "read as", kUnusedRow = "not used";

std::optional<size_t> line_of(const Report& report, Position position);
// "line 5", or "lines 5, 9" if the return has a line of its own; or empty.
std::string lines_text(const Report& report, const Operation& operation);
// Empty unless the file has another name for it than its number.
std::string own_process_name(const History& history, Process process);
std::string mapping_text(const History& history);
std::string unused_fields_text(const History& history);

}  // namespace assay::report
