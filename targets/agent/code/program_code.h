// ProgramCode: the functions of an x86-64 program or shared library, from Go's table or from ELF
// symbols. Addresses are those of the file, before it is loaded.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "checkers/base/error.h"
#include "targets/agent/code/function_name.h"

namespace assay::agent {

struct CodeFunction : FunctionName {
  uint64_t address = 0, size = 0;
};

struct ProgramCode {
  std::vector<CodeFunction> functions;  // by address; none is of CodeOrigin::kCommon
  // The symbols of all functions, and of the slots through which it calls other files.
  std::map<uint64_t, std::string_view> callees;
  std::map<uint64_t, std::string_view> segments;          // the loaded bytes, by address
  std::vector<std::pair<uint64_t, uint64_t>> executable;  // segments: address and size
  std::shared_ptr<void> file, debug_file;                 // keep the views valid
  bool is_go = false;

  std::string_view bytes_at(uint64_t address) const;  // up to the end of the segment
};

// An error says why the file has no functions to instrument, and calls it `name`. `location` is
// where it lies, if resolving `path` would not tell.
Result<ProgramCode> read_program_code(const std::string& path, const std::string& name,
                                      size_t symbols_max = SIZE_MAX, std::string location = "");

// Whether the program has LeakSanitizer, which needs ptrace for itself.
bool checks_leaks(const std::string& path);

}  // namespace assay::agent
