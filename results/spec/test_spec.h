// What the user asks of a run, before anything is looked up or decided. Its file form is spec.json.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/base/error.h"
#include "checkers/base/time.h"
#include "checkers/base/value.h"

namespace assay {

enum class OptionRole : uint8_t;  // checkers/base/option_role.h

struct FaultSpec {
  std::string kind;                 // "kill"
  std::vector<std::string> shapes;  // "leader"; empty: all of the kind
};

enum class NetMode : uint8_t { kPrivate, kHost, kLoopback };
const char* name_of(NetMode net);

enum class BackendKind : uint8_t { kProcess, kSim };
const char* name_of(BackendKind backend);
Result<BackendKind> parse_backend(const std::string& text);

inline constexpr Nanos kOvertimeMax = seconds(86'400);

using TextsByName = std::map<std::string, std::string>;

struct TestSpec {
#define ASSAY_RUN_OPTION(name, type, member, fallback, ...) type member = fallback;
#include "results/spec/run_options.def"
#undef ASSAY_RUN_OPTION
  int concurrency_per_node = 0;  // of "--concurrency 4n"
  // Every stored spec has a deadline, so only the command line can insist on the default's value.
  bool deadline_is_flag = false;

  // Only files set these.
  std::map<std::string, int64_t> thresholds;  // of the checker non-vacuity
  std::vector<std::string> covered;           // as in NemesisOptions
  Value script;  // steps of the workload `script`, or episodes under any other
};

}  // namespace assay
