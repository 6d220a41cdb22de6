// An episode as data: the steps of a script that run under a workload's load (docs/episodes.md).
#pragma once

#include <string>
#include <vector>

#include "nemesis/nemesis.h"

namespace assay {

// A kind of fault, as one run has it.
struct EpisodeFault {
  const Nemesis* nemesis = nullptr;
  std::vector<std::string> shapes;      // to draw from
  std::vector<FaultSettings> variants;  // as in Nemesis
  Reach reach = nemesis != nullptr ? nemesis->reach() : Reach();

  std::string kind() const { return std::string(nemesis->kind()); }
  FaultEffect effect() const { return nemesis->traits().effect; }
  bool strikes_links() const {
    return !nemesis->takes_nodes() && reach.last_type == GroupType::kExternal;
  }
  bool can_be_aimed() const { return nemesis->takes_nodes() || strikes_links(); }
};

enum class StepVerb : uint8_t {
  kBegin,
  kEnd,
  kAwaitServed,
  kAwaitWrites,
  kAwaitElection,
  kAwaitLeader,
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
  std::string log;    // the step waits until one of `by` logs this
  std::string shape;  // instead of nodes, as in --nemesis
  FaultSettings set;
  Nanos after = {};
  Nanos span = {};  // "for"
  int count = 0;
  bool async = false;

  bool is_fault() const { return verb == StepVerb::kBegin || verb == StepVerb::kEnd; }
  bool operator==(const EpisodeStep&) const = default;
};
using EpisodeScript = std::vector<EpisodeStep>;

// Errors begin with the number of the step. `check` sees each step that is well formed.
Result<std::vector<EpisodeScript>> read_episodes(
    const Value& script, const std::function<Result<void>(const EpisodeStep&)>& check = {});
Value episodes_to_value(const std::vector<EpisodeScript>& episodes);

// The kinds that a script's episodes begin, each once; none if it is malformed.
std::vector<std::string> kinds_in_episodes(const Value& script);

}  // namespace assay
