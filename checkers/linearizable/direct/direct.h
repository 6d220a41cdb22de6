// Checks that use what the operations reveal about their own order, in place of the general search.
// Each is exact where it answers.
//
//   set             unique adds and no removes: the reads must be nested, and order the adds
//   kv              unique puts and appends: each get spells out the writes that produced it
//   multi-register  unique values: each read names its writer, which prunes a search
//   fifo-queue      unique messages: each dequeue names its enqueue
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/linearizable/generic/general_problem.h"
#include "checkers/linearizable/register/search.h"

namespace assay::linearizable {

struct DirectResult {
  SearchResult found;  // outcome and stage
  size_t events = 0;
  size_t unknown = 0;           // changes of unknown outcome
  bool observed = false;        // some read could have failed the check
  std::vector<uint32_t> order;  // if valid and wanted: a linearization, as ids in the history

  // If invalid: the operations that prove it, by id, and what is wrong with them. `last` is the
  // event that completes the proof. Without operations, all events before `last` are linearizable.
  std::vector<uint32_t> witness;
  std::string cause;
  Position last = 0;
};

// Empty if no direct check applies to this part, or if it gave up.
std::optional<DirectResult> check_directly(const History& history, const assay::Model& model,
                                           const PartGroup& group, const GeneralOptions& view,
                                           const SearchOptions& options);

}  // namespace assay::linearizable
