// What a function is called in reports, and whose code it is. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace assay::agent {

enum class CodeOrigin : uint8_t {
  kStore,
  kDependency,  // such as a Raft library
  kCommon,      // runtimes, standard libraries, logging, RPC and generated code; never instrumented
};

struct FunctionName {
  std::string name;     // with its package, and without parameters or template arguments
  std::string package;  // or the namespace or module; of a C function, the name of its file
  CodeOrigin origin = CodeOrigin::kStore;
};

// `main_path` is the import path of the main package, or empty.
FunctionName name_go_function(std::string_view symbol, std::string_view source,
                              std::string_view main_path);
// Of C, C++ or Rust, in the program or library `file`.
FunctionName name_native_function(const std::string& symbol, std::string_view file);

// Whether a call of this symbol takes or releases a lock, or hands work to another thread.
bool synchronizes(std::string_view symbol);

// Patterns are separated by |, and * stands for any text.
bool matches_any(std::string_view patterns, std::string_view name);

}  // namespace assay::agent
