// The fill repeats a request until it is served, which would hide a store that fails most of them.
// So it also repeats a served one, until the successes have caught up with the recent failures.
#pragma once

#include "checkers/cluster/error_streaks.h"

namespace assay {

class FailureLead {
 public:
  void add_failure() { lead_ = std::min(lead_ + 1, ErrorStreak::kLeadMax); }
  void add_success(Nanos now) {
    lead_ = std::max(lead_ - 1, 0);
    since_ = lead_ >= ErrorStreak::kSuspectLead ? std::min(since_, now) : kNever;
  }
  bool lasts() const { return since_ != kNever; }
  Nanos since() const { return since_; }  // the first success that did not end it

 private:
  int lead_ = 0;
  Nanos since_ = kNever;
};

}  // namespace assay
