// The witness of a key that violates a program's model.
#pragma once

#include "checkers/checker.h"
#include "checkers/linearizable/generic/general_search.h"
#include "checkers/program/program_model.h"

namespace assay::own_workload {

// Names only the operation at which the search ended, and asks the program nothing.
Verdict plain_violation(const History& history, const linearizable::GeneralProblem& problem,
                        const linearizable::SearchResult& found);

// A small witness, with what the model expected and printed. Throws Abandon.
Verdict explained_violation(const History& history, const ProgramModel& model,
                            const linearizable::PartGroup& key,
                            const linearizable::GeneralProblem& problem,
                            const linearizable::SearchResult& found, const Budget& budget);

}  // namespace assay::own_workload
