#pragma once

#include "nemesis/nemesis.h"

namespace assay {

// How the clock fault works with these options, which may override the claim.
ClockSkew clock_method(const Claims& claims, FaultSettings options);

}  // namespace assay
