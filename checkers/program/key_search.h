// Decides keys against the model of one running program, a turn at a time. Each turn of a key may
// do several times the work of the one before, so that no key keeps the others waiting.
#pragma once

#include "checkers/checker.h"
#include "checkers/linearizable/generic/general_search.h"
#include "checkers/program/program_model.h"
#include "checkers/program/proposed_order.h"

namespace assay::own_workload {

struct KeyProgress {
  int turns = 0;
  bool has_no_proposal = false;  // the program's own search has ended without an order
  bool merged_states = false;    // the program has found that it took different ones for equal
  linearizable::SearchResult found;
  size_t events = 0, unknown = 0;
  bool has_rejection = false;  // as StepTable's
  Verdict verdict;             // unless it is valid

  bool is_open() const {
    return found.outcome == linearizable::Outcome::kUnknown && !found.out_of_memory;
  }
};

struct KeySearchOptions {
  std::set<Symbol> observers;
  Position end = kOpen;  // of the prefix to check
  Budget budget;         // its memory is for this search and its program
  bool rejection_suffices = false;
};

class KeySearch {
 public:
  // All three must outlive it.
  KeySearch(const History& history, WorkloadProgram& program, const KeySearchOptions& options);

  // `stop` ends the turn early. If the program fails, the key stays open.
  void take_turn(const linearizable::PartGroup& key, KeyProgress& progress,
                 const std::function<bool()>& stop);
  // Improves the witness of an invalid key, as far as the program and the budget allow.
  void explain(const linearizable::PartGroup& key, KeyProgress& progress);

 private:
  void load(const linearizable::PartGroup& key);
  void unload();
  void search(KeyProgress& progress, const std::function<bool()>& stop);
  linearizable::SearchResult search_here(uint64_t work, const std::function<bool()>& stop) const;

  const History& history_;
  WorkloadProgram& program_;
  const KeySearchOptions& options_;
  Observers mode_;
  std::optional<StepTable> table_;  // serves several keys while it is small
  uint64_t proposal_nodes_ = 0;     // of the earlier ones

  const linearizable::PartGroup* key_ = nullptr;
  std::optional<ProgramModel> model_;
  linearizable::GeneralProblem problem_;
  std::optional<ProposedOrder> proposal_;
  bool repeats_calls_ = false;  // so most answers will come from the table
};

}  // namespace assay::own_workload
