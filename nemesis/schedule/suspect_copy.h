// Steps that make one node's copy of the data count, before a healthy majority or a snapshot
// repairs it. Each adds what the run's faults allow, which may be nothing.
#pragma once

#include "nemesis/schedule/episode_plan.h"

namespace assay {

inline constexpr int kFewWrites = 20;

class SuspectCopy {
 public:
  // `node` selects the leader or the follower of the group. Either fault may be null.
  SuspectCopy(EpisodeScript& script, std::string node, const NodeGroup& group,
              const EpisodeFault* cut, const EpisodeFault* crash);

  // From here on, no write commits without the node.
  void leave_others_behind();
  // Crashes the node, and restarts it in a majority of which it alone has those writes. It must
  // therefore lead. `fault` ends before the restart, unless it is empty.
  void rely_on_it(const std::string& fault = "");

 private:
  EpisodeScript& script_;
  const std::string node_, laggards_;
  const EpisodeFault *cut_, *crash_;
};

}  // namespace assay
