// The sentences of a report on what a run does not claim and does not test.
#pragma once

#include "harness/plan/plan.h"

namespace assay {

void note_what_nobody_asks_for(Plan& plan);  // once the target is planned
void note_limits(Plan& plan);                // once everything is

}  // namespace assay
