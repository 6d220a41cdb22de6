// Checks that a history is linearizable under a program's model. The keys take turns on a process
// per job, and the first violation ends the check.
#pragma once

#include <climits>

#include "checkers/checker.h"
#include "checkers/linearizable/generic/general_problem.h"
#include "checkers/program/workload_program.h"

namespace assay::own_workload {

// What has one state, in order of first appearance.
std::vector<linearizable::PartGroup> keys_of(const History& history, WorkloadProgram& program);

// Of a program that partitions the history itself.
void note_calls_in_no_part(const History& history, const std::vector<linearizable::PartGroup>& keys,
                           Verdict& verdict);

struct ModelCheckOptions {
  Position end = kOpen;             // of the prefix to check
  int turns_max = INT_MAX;          // of a key
  bool rejection_suffices = false;  // a search may end at the first
};

struct ModelCheck {
  Verdict verdict;             // void if the program has failed
  bool has_rejection = false;  // a successful call did not fit some state
};

// The program is the budget's.
ModelCheck check_program_model(const History& history, const Budget& budget,
                               const ModelCheckOptions& options = {});

// Of a budget, the part that programs may use.
inline uint64_t program_memory(const Budget& budget) { return budget.memory_bytes / 2; }

}  // namespace assay::own_workload
