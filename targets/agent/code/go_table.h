// Reads the function table (pclntab) of a program built with Go 1.18 or later. The runtime needs it
// for stack traces, so stripping keeps it. The layout is that of Go's runtime/symtab.go.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace assay::agent {

struct GoFunction {
  std::string_view name, file;  // inside the table
  uint32_t begin = 0, end = 0;  // from the start of Go's code
};

// The bytes may go on after the table. Empty if they do not begin with one.
std::vector<GoFunction> read_go_table(std::string_view bytes);

}  // namespace assay::agent
