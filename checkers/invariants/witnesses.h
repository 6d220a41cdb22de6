// Where the operations of a store that converges were served, and when a node may have forgotten
// what it had returned. The keys of one history share this.
#pragma once

#include <vector>

#include "checkers/claims/routing.h"
#include "checkers/history/vocabulary.h"
#include "checkers/witness/findings.h"

namespace assay {

class Witnesses {
 public:
  explicit Witnesses(const History& history);

  // The node that served it, or its process in a history without nodes; null if it is not known.
  Value place_of(const Operation& op) const;
  bool may_forget_between(const Operation& read, const Operation& later) const;

 private:
  const Routing routing_;
  std::vector<FaultInterval> restarts_;
};

}  // namespace assay
