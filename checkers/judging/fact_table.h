// The table that gives each kind of recorded fact its checkers. They follow from the claims and the
// operations, so a workload names only the invariants that are its own.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "checkers/claims/claim_types.h"

namespace assay {

// What a run does, and what its store claims.
struct FactScope {
  std::vector<Symbol> ops;
  bool own_calls = false;   // they are the store's own, whatever their names
  bool guarded = false;     // the workload is built on version tokens
  bool any_values = false;  // an array need not be a list that only grows
  ReadLevel read = ReadLevel::kLinearizable;
  bool has_tokens = false;
};

// The two lists of checkers/judging/selection.h.
struct CheckerNames {
  std::vector<std::string> required, extra;
};
CheckerNames checkers_for(const FactScope& scope, std::vector<std::string> invariants);

// Adds to a checker's verdict, and to its facts as "not tested".
void leave_unchecked(Unchecked facts, Verdict& verdict);
// Adds to the verdict of a run what the driver could not read, and the facts that no checker
// covers.
void account_for_facts(const History& history, Verdict& run);
std::vector<Unchecked> unchecked_in(const Verdict& run);
// "12 answers, 1 source"
std::string unchecked_summary(std::span<const Unchecked> all);

}  // namespace assay
