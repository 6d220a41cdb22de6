// A client that writes the number 6 and reads the text "6" makes every model fail, for a reason
// that is easy to overlook.
#pragma once

#include "checkers/checker.h"

namespace assay {

// Says so in each witness with a read of a value that was written only with the other type.
void name_type_mismatches(const History& history, Verdict& verdict);

}  // namespace assay
