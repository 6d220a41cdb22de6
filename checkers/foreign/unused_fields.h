// What a field that the reader did not use could mean, judging by its values.
#pragma once

#include "checkers/foreign/doubts.h"

namespace assay {

// For a history with reading notes. `safety` is its verdict without those fields.
std::vector<Doubt> doubts_about_fields(const History& history, Safety safety,
                                       const CheckAgain& check_again);

}  // namespace assay
