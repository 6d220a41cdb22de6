// Whether a violation rests on the client's word that some operations failed. The part is judged
// again with the failures near its witness taken as unknown outcomes.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checkers/linearizable/explain/witness.h"

namespace assay::linearizable {

// Starts the sentence if the violation rests on no failure.
inline constexpr std::string_view kIndependent = "independent of your error mapping";

struct FailedOperations {
  std::vector<uint32_t> all;  // up to the end of the witness, in order; any numbers will do
  std::function<Outcome(std::vector<uint32_t> unknown, const ShrinkLimits&)> judge_with;
  std::function<std::string(uint32_t)> rests_on;  // the sentence, if this one alone decides
};

std::string error_mapping_sentence(FailedOperations failed, ShrinkLimits limits);

}  // namespace assay::linearizable
