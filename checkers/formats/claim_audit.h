// Finds the claims of a history's header that have no effect, such as misspelled ones.
#pragma once

#include <string>
#include <vector>

#include "checkers/base/value.h"

namespace assay {

// Warnings for the user. They are not errors, because earlier releases accept such a header, and
// later ones may add claims.
std::vector<std::string> audit_claims(const Value& header);

}  // namespace assay
