// A member that was added must end as a full member.
#pragma once

#include <optional>

#include "checkers/cluster/shortfall.h"

namespace assay {

struct HungJoin {
  Shortfall shortfall;
  bool is_certain;  // the run shows that it should have completed
};

// The join that the last heal gave up on.
std::optional<HungJoin> hung_join(const History& history);

}  // namespace assay
