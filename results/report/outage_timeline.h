// The faults and the nodes' roles around an outage, for the forms of a report without drawings.
#pragma once

#include <string>
#include <vector>

#include "results/report/report.h"

namespace assay::report {

struct OutageRow {
  std::string time;    // "2.01 s"; empty in the row that stands for omitted ones
  std::string faults;  // "partition of n1", "no fault"
  std::string roles;   // "no leader; candidate n2, n3; down n4"; empty if no node reports a role
};

// One row for each change, at most `rows_max` (3 or more). Empty unless the run is blocked.
std::vector<OutageRow> outage_timeline(const Report& report, size_t rows_max);

}  // namespace assay::report
