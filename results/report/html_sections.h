// The sections of report.html, in the order of the page. Each has a bound of its own, so that all
// together stay below kHtmlBytesMax.
#pragma once

#include <string>

#include "results/report/led_report.h"
#include "results/report/timeline.h"

namespace assay::report {

std::string headline_html(const LedReport& led);  // verdict, sentence, scope
// Left the drawing, right what to do next and what to know.
std::string first_screen_html(const LedReport& led, const Timeline& timeline);
// Open is what leads to the witness, or to the first parts that are not valid.
std::string tree_html(const Report& report);
// What the run says of the clauses of the contracts: a table, each with its passage; empty where it says
// nothing. And in one line, for texts.
Document guarantees_of_run(const Report& report);
std::string clauses_line(const Report& report);
// The operations around the witness, the counts and the settings.
Document run_tables(const Report& report, const Timeline& timeline);

}  // namespace assay::report
