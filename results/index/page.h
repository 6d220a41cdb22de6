// index.html: one self-contained page. Its script only adds filtering, sorting and paging.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "results/index/scan.h"

namespace assay {

// Links are relative to the scanned folder.
std::string index_html(const ResultIndex& index);

// "1 certificate, 12 runs: 9 valid, 1 invalid, 2 negative controls"
std::string index_summary(const ResultIndex& index);

// Name and text of page.js, embedded by the build.
const std::vector<std::pair<std::string_view, std::string_view>>& index_scripts();

}  // namespace assay
