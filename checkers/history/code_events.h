// What the tracer reports about a store's code. Plain data, shared with the agent.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

#include "checkers/base/time.h"

namespace assay {

struct ThreadStall {
  std::string function;
  int64_t offset = 0;  // in bytes from its entry; any other place than that is beside a lock
  Nanos span;          // the end of the fault cuts it short
  bool is_rare = false;
};

enum class FunctionReach : uint8_t {
  kUncalled,  // nothing can reach its code: it is inlined wherever it is used, or unused
  kMissed,
  kRan,
};

// By package and function.
using CodeCoverage = std::map<std::string, std::map<std::string, FunctionReach>>;

inline void add_coverage(CodeCoverage& sum, const CodeCoverage& more) {
  for (const auto& [package, functions] : more) {
    auto& known = sum[package];
    for (const auto& [name, reach] : functions) known[name] = std::max(known[name], reach);
  }
}

}  // namespace assay
