// The lists of fields of those lines of a history that hold a struct. The history's schema has
// them.
#pragma once

#include "checkers/base/json_fields.h"
#include "checkers/history/action_calls.h"
#include "checkers/history/fill_records.h"
#include "checkers/history/stalls.h"

namespace assay {

void fields(JsonFields& f, ActionCall& x);
void fields(JsonFields& f, CopyCheck& x);
void fields(JsonFields& f, FillError& x);
void fields(JsonFields& f, FillSize& x);
void fields(JsonFields& f, RecordedStall& x);

}  // namespace assay
