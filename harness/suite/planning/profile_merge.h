// Resolves a profile's "extends" into one document that stands alone.
#pragma once

#include <string>
#include <vector>

#include "checkers/base/value.h"

namespace assay {

// Of an extension. Only a user can exclude from a certificate what a store declares.
enum class Author : uint8_t { kAssay, kUser };

// Both must fit the profile schema. `base` extends nothing, and neither does the result.
Value merge_profiles(const Value& base, const Value& extension, Author author);

// Migrates a profile that an earlier release has stored: the fields that steered its scheduler go,
// each with a warning.
Value without_retired_fields(const Value& profile, const std::string& name,
                             std::vector<std::string>& warnings);

}  // namespace assay
