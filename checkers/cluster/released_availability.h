// The availability rules of the releases before the final audit. They are frozen, and apply only to
// runs that those releases recorded (checkers/history/rules.h), so that their certificates verify.
#pragma once

#include "checkers/checker.h"

namespace assay {

Verdict released_availability(const History& history);

}  // namespace assay
