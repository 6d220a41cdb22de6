// Small falsifications of a history, to find out whether a user's check can reject anything.
#pragma once

#include <functional>

#include "checkers/history/history.h"

namespace assay {

// Offers histories of one key in which one successful operation has another result, or failed.
// True once `rejects` returns true.
bool rejects_an_alteration(const History& history,
                           const std::function<bool(const History&)>& rejects);

}  // namespace assay
