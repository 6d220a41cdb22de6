// Finds the arguments and results of a file that has them beside "value", for a model whose
// operations Assay does not know. Private to the readers of histories.
#pragma once

#include "checkers/history/history.h"

namespace assay {

// A field such as "input" or "result" replaces "value" if that says nothing throughout the file.
// Otherwise the history's reading notes say that it was passed over.
Result<History> with_values_from_other_fields(History history);

}  // namespace assay
