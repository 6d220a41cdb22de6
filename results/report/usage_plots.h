// Plots each resource of the nodes against the cluster's age, across restarts and segments.
#pragma once

#include "checkers/history/history.h"

namespace assay::report {

// A section of the page; empty for a short run that is no soak.
std::string usage_plots_html(const History& history, double width);

}  // namespace assay::report
