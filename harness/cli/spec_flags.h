// The options of `assay run` that set a member of the spec.
#pragma once

#include <CLI/CLI.hpp>
#include <map>
#include <string>
#include <vector>

#include "harness/plan/spec.h"

namespace assay {

// Kept as text until the spec file has been read, which the flags override.
struct GivenFlag {
  std::vector<std::string> values;
  bool is_on = false;
};
using GivenFlags = std::map<std::string, GivenFlag>;

// `given` must outlive the parsing.
void add_spec_flags(CLI::App& app, GivenFlags& given);

// Applies them to the spec, and appends them to the arguments for child processes.
Result<void> take_spec_flags(const GivenFlags& given, TestSpec& spec,
                             std::vector<std::string>& forwarded);

}  // namespace assay
