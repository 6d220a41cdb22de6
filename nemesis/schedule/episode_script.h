// An episode as data: the steps of a script that run under a workload's load
// (docs/reference/faults.md).
#pragma once

#include <string>
#include <vector>

#include "nemesis/nemesis.h"
#include "workloads/gen/script_step.h"

namespace assay {

// A kind of fault, as one run has it.
struct EpisodeFault {
  const Nemesis* nemesis = nullptr;
  std::vector<std::string> shapes;      // to draw from
  std::vector<FaultSettings> variants;  // as in Nemesis
  Reach reach = nemesis != nullptr ? nemesis->reach() : Reach();

  bool only_meets = false;  // it is there to meet others, so it has no goal of its own

  // What does not last is an action, whatever effect it declares.
  FaultTraits traits() const {
    const FaultTraits own = nemesis->traits();
    return nemesis->lasts() ? own : FaultTraits{.action = own.action.value_or(ActionTraits{})};
  }
  std::string kind() const { return std::string(nemesis->kind()); }
  FaultEffect effect() const { return nemesis->traits().effect; }
  bool strikes_links() const {
    return !nemesis->takes_nodes() && reach.last_type == GroupType::kExternal;
  }
  bool can_be_aimed() const { return nemesis->takes_nodes() || strikes_links(); }
};

using EpisodeScript = std::vector<EpisodeStep>;

// Errors begin with the number of the step. `check` sees each step that is well formed.
Result<std::vector<EpisodeScript>> read_episodes(
    const Value& script, const std::function<Result<void>(const EpisodeStep&)>& check = {});
Value episodes_to_value(const std::vector<EpisodeScript>& episodes);

bool ends_on_some_nodes(const EpisodeStep& end);

// The kinds that a script's episodes begin, each once; none if it is malformed.
std::vector<std::string> kinds_in_episodes(const Value& script);

}  // namespace assay
