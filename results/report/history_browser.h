// The section of report.html in which a reader explores the history: its data, and the script
// history_browser.js that draws it.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "results/report/report.h"

namespace assay {

// Name and text of history_browser.js, embedded by the build.
const std::vector<std::pair<std::string_view, std::string_view>>& report_scripts();

namespace report {

// About `bytes_max` at most. If the history is larger, the section holds the operations around the
// anomalies, or else the first ones, and says so. Empty for a history without operations.
std::string history_browser_html(const Report& report, size_t bytes_max);

}  // namespace report
}  // namespace assay
