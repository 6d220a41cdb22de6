// A step of a script that is no client operation. The workload `script` and episodes share this
// reader, and each refuses what it cannot run (docs/reference/formats.md).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "checkers/base/error.h"
#include "checkers/base/time.h"
#include "checkers/base/value.h"

namespace assay {

enum class StepVerb : uint8_t {
  kBegin,
  kEnd,
  kAwaitServed,
  kAwaitWrites,
  kAwaitElection,
  kAwaitJoin,
  kAwaitLeader,
  kAwaitNoLeader,
  kAwaitConverged,
  kAwaitAnswers,
  kAwaitTime,
  kAwaitRecovered,  // only between episodes
  kBurst,
  kNormalLoad,
  kReads,
  kOnlyReads,
};

struct EpisodeStep {
  StepVerb verb = StepVerb::kBegin;
  std::string fault;
  std::string node;  // this and the next three are selectors (node_roles.h)
  std::string from, to;
  std::string by;
  std::string log;                 // the step waits until one of `by` logs this
  std::string shape;               // instead of nodes, as in --nemesis
  std::vector<std::string> sides;  // instead of nodes: the links between these selectors
  std::map<std::string, std::string> set;
  Nanos after = {};
  Nanos span = {};  // "for"
  int count = 0;
  bool async = false;
  bool replaces = false;  // the links that its fault has struck so far

  bool is_fault() const { return verb == StepVerb::kBegin || verb == StepVerb::kEnd; }
  bool operator==(const EpisodeStep&) const = default;
};
Result<EpisodeStep> read_script_step(const Value& item);
Value script_step_to_value(const EpisodeStep& step);

Error wrong_member(const Value& item, std::string_view name, std::string_view expected);

}  // namespace assay
