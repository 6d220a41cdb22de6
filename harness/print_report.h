// What `run`, `rerun` and `check` print about one history.
#pragma once

#include <string>

#include "harness/console.h"
#include "results/report/report.h"

namespace assay {

// One line with -q, a summary by default, and everything with -v.
void print_report(const Report& report, Console& console);

struct ReportLinks {
  std::string page;          // the HTML report, if one was written
  std::string run_folder;    // empty unless the run can be repeated and has this verdict stored
  std::string page_command;  // writes the HTML report of a history that has none
};

// The last lines: where the details are, the verdict, and the next command. Nothing with -q.
void print_conclusion(const Report& report, const ReportLinks& links, Console& console);

}  // namespace assay
