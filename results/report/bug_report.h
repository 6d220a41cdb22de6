// What a maintainer who has no Assay needs to know of a failed run, besides its witness.
#pragma once

#include "results/report/document.h"
#include "results/report/report.h"

namespace assay::report {

// The nodes' command lines, the faults in order, the last operations on the key, and the logs.
Document bug_report(const Report& report);

}  // namespace assay::report
