// Assay has to guess what another tool's test demanded. What is known of that test's own check
// limits what the guess may conclude.
#pragma once

#include <string>

#include "checkers/checker.h"

namespace assay {

struct OriginalCheck {
  bool failed = false;
  std::string second_model;   // that it checked too
  std::string foreign_model;  // that it used, and Assay does not have
  bool passed = false;
  bool is_unnamed = false;   // so only the names of the operations suggest a model
  bool hides_level = false;  // of transactions
};

// `verdict` is that of the guessed model. The history keeps the model of the one that results.
void confirm_guessed_model(const OriginalCheck& original, History& history, const Budget& budget,
                           Verdict& verdict);

}  // namespace assay
