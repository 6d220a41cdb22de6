// The options of a description that take whole numbers: those with a "range" or a "draw".
#pragma once

#include <cstdint>

#include "targets/api/target.h"

namespace assay::exec {

// Replaces each setting that is left to the seed, and returns those. `options` is the description's
// member. A number outside its range is an input error of `store`.
Result<TargetSettings> settle_numbers(const std::string& store, const Value& options, uint64_t seed,
                                      TargetSettings& settings);

}  // namespace assay::exec
