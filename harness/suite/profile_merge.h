// Resolves a profile's "extends" into one document that stands alone.
#pragma once

#include "checkers/history/value.h"

namespace assay {

// Both must fit the profile schema. `base` extends nothing, and neither does the result.
Value merge_profiles(const Value& base, const Value& extension);

}  // namespace assay
