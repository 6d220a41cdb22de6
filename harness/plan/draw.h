// Draws runs that nobody wrote, for the search of a suite and for --swarm. A draw has few features,
// so that one bug does not hide the next (Groce et al., "Swarm testing", ISSTA 2012). Pure.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/plan.h"

namespace assay {

// What can be drawn for a store within its claims. An entry that repeats is drawn more often.
struct DrawSpace {
  struct Fault {
    FaultSpec spec;
    FaultTraits traits;
    std::vector<std::string> shapes;
  };
  std::vector<std::string> workloads;  // empty: a draw keeps its own, like the nodes
  std::vector<int> nodes;
  std::vector<Fault> faults;
  std::vector<OptionRole> presets;
  std::vector<std::pair<std::string, SettingInfo>> settings;  // with their owners
  SequenceMeans means;
  int64_t value_bytes_max = 0;
  int64_t rate_max = 0;  // 0: a draw keeps its rate
};

// `plan` is any plan for the store, and `faults` are those that it can take.
DrawSpace draw_space(const Plan& plan, const TargetInfo& target,
                     const std::vector<FaultSpec>& faults);

// Keeps the settings, shapes, timing and sizes that `base` states, apart from its rate. Not every
// combination is possible, which planning the result shows.
TestSpec draw_run(TestSpec base, const DrawSpace& space, const Rng& rng);
// The same test case with a few dimensions drawn anew.
TestSpec redraw(TestSpec written, const DrawSpace& space, const Rng& rng);

// Of a spec with `swarm`. The same seed draws the same.
Result<Plan> plan_swarm(TestSpec spec, const TargetInfo* loaded, const std::string& key_prefix);

inline constexpr int kDrawTries = 20;  // for a combination that is possible

}  // namespace assay
