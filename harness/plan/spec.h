// Reads a TestSpec from flags and files, and writes it.
//
// A flag overrides the spec file, the spec file overrides the default.
#pragma once

#include <string>

#include "results/spec/test_spec.h"

namespace assay {

// One option's value in its spelling on the command line, put into the spec: the only parser of
// option values, shared by flags and spec files. The name is the long one, without dashes.
Result<void> set_option(TestSpec& spec, const std::string& name, const std::string& value);

// Reads a spec file over what is in `spec`. Errors carry file:line:column.
Result<void> read_spec(const std::string& path, TestSpec& spec);
Result<void> parse_spec(const std::string& text, const std::string& name, TestSpec& spec);

// The file form, but for format and version; read_spec of it gives the same spec. Without
// leave_running: that was a wish for one session.
Value spec_to_value(const TestSpec& spec);

}  // namespace assay
