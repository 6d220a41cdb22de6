// Where tests and benchmarks find the repository and the built programs.
#pragma once

#include <string>

namespace assay {

std::string source_dir();
std::string bin_dir();

}  // namespace assay
