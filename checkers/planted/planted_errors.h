// Changes one fact of a valid history so that it certainly breaks a claim. Whether the checkers
// notice shows what they can see through this description and this client.
//
// The code that plants uses nothing of the checkers but the history, and plants only what is
// certain.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "checkers/base/rng.h"
#include "checkers/history/history.h"
#include "checkers/planted/planted_kind.h"

namespace assay {

struct Budget;

struct PlantedError {
  PlantedKind kind = PlantedKind::kStaleRead;
  std::map<Position, Op> lines;  // in place of the history's
};

// At most one of each kind.
std::vector<PlantedError> plant_errors(const History& history, Rng rng);
// The same for the checker of registers alone, in some operations on one key. They must include
// each write that began before one of the reads ended.
std::vector<PlantedError> plant_errors_in_register(const History& history,
                                                   const std::vector<uint32_t>& ids, Rng rng);
Result<History> with_error(const History& history, const PlantedError& error);

// Whether the checkers that the header names find a violation; nothing if they cannot decide.
std::optional<bool> is_detected(const History& history, const PlantedError& error,
                                const Budget& budget);

}  // namespace assay
