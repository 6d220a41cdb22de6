// Write stalls: times in which a healthy majority was offered writes and decided none, whatever
// became of reads and deletes. Part of the frozen rules in released_availability.h.
#pragma once

#include <vector>

#include "checkers/cluster/demand.h"

namespace assay {

// Under one majority.
struct WriteStall {
  demand::Gap gap;
  bool recovered = false;  // a decided write ended it
  // Every member was asked in its second half, so whichever of them leads was asked too.
  bool on_every_member = false;
};

struct WriteStalls {
  Nanos longest;  // summed over changes of the majority, without the time in which there was none
  std::vector<WriteStall> too_long;
};

// A write that a follower redirects counts only if no member took any.
WriteStalls find_write_stalls(const History& history, const std::vector<MajoritySpan>& spans,
                              Nanos allowed);

}  // namespace assay
