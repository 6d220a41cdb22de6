// What it means to give an option more than once.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/base/error.h"

namespace assay {

struct MergedOption {
  std::vector<std::string> values;    // to apply, in order
  std::vector<std::string> warnings;  // one for each value that a later one replaced
};

// For the options of a spec, by their long name without dashes. Lists accumulate. Otherwise the
// last value wins, because scripts append overrides to a common command line.
MergedOption merge_repeated(std::string_view name, const std::vector<std::string>& values);

// The same, printing the warnings.
std::vector<std::string> merge_and_warn(std::string_view name,
                                        const std::vector<std::string>& values);

// For all other options with one value: an input error unless the values are equal.
Result<void> require_one_value(std::string_view flag, const std::vector<std::string>& values);

}  // namespace assay
