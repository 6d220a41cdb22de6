// Finds the functions whose code nothing can reach. Compilers keep a copy of a function that they
// have inlined everywhere, and linkers keep unused ones.
#pragma once

#include <set>

#include "targets/agent/code/program_code.h"

namespace assay::agent {

// Their addresses. Any bytes that could be a function's address count as a call, so some are
// missed. Empty for Go, which refers to methods by offsets.
std::set<uint64_t> uncalled_functions(const ProgramCode& code);

}  // namespace assay::agent
