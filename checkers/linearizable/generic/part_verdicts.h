// The verdicts of check_model(), for a caller that runs the searches itself.
#pragma once

#include "checkers/checker.h"
#include "checkers/linearizable/generic/general_search.h"
#include "checkers/linearizable/generic/general_witness.h"

namespace assay::linearizable {

std::string named_part(const assay::Model& model, const ModelPart& part);
std::string on_part(const ModelPart& part);  // " on k7", or nothing

// With a witness. `found` is the result of general_search() on the whole group.
Verdict invalid_part(const History& history, const assay::Model& model, const PartGroup& group,
                     const SearchResult& found, const ShrinkLimits& limits);

// For a history whose parts are all valid. It is vacuous unless something was observed.
void conclude_valid(const History& history, size_t parts, bool observed, Verdict& verdict);

}  // namespace assay::linearizable
