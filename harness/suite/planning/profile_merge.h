// Resolves a profile's "extends" into one document that stands alone.
#pragma once

#include "checkers/base/value.h"

namespace assay {

// Of an extension. Only a user can exclude from a certificate what a store declares.
enum class Author : uint8_t { kAssay, kUser };

// Both must fit the profile schema. `base` extends nothing, and neither does the result.
Value merge_profiles(const Value& base, const Value& extension, Author author);

}  // namespace assay
