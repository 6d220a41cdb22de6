// A member that was added must end as a full member.
#pragma once

#include <optional>

#include "checkers/cluster/shortfall.h"

namespace assay {

// The join that the last heal gave up on, if the run shows that it should have completed.
std::optional<Shortfall> hung_join(const History& history);

}  // namespace assay
