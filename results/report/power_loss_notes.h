// What a reader must know about the power losses behind a verdict: the files that they did not
// reach, and how to compare a failure on the disk model with ext4.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "results/assessment/certificate.h"

namespace assay::report {

inline constexpr std::string_view kOutsideFilesRow = "warning", kCompareDiskRow = "to compare";

// Of one run: pairs of a name and a text.
std::vector<std::pair<std::string, std::string>> power_loss_rows(const Verdict& run);

std::vector<std::string> power_loss_lines(const Certificate& certificate);

}  // namespace assay::report
