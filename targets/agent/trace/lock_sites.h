// Finds where a function synchronizes with other threads, by decoding its instructions.
#pragma once

#include "targets/agent/code/program_code.h"

namespace assay::agent {

// The addresses of each atomic instruction or call of a lock, and of the instruction after it. None
// unless the whole function decodes, because a breakpoint inside an instruction would corrupt it.
std::vector<uint64_t> lock_sites(const ProgramCode& code, const CodeFunction& function);

}  // namespace assay::agent
