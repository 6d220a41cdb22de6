// Shows a planted error to the checkers. Declared in planted_errors.h.
#include "checkers/judging/selection.h"
#include "checkers/planted/planted_errors.h"

namespace assay {

std::optional<bool> is_detected(const History& history, const PlantedError& error,
                                const Budget& budget) {
  const Result<History> wrong = with_error(history, error);
  auto selection = wrong ? select_checkers(*wrong, {}) : wrong.error();
  if (!selection) return std::nullopt;
  Budget silent = budget;
  silent.explains = false;
  bool is_decided = true;
  for (const auto* list : {&selection->required, &selection->extra}) {
    for (const Checker* checker : *list) {
      const Verdict verdict = checker->check(*wrong, silent);
      if (verdict.word() >= Word::kBlocked) return true;
      is_decided &= verdict.safety != Safety::kUnknown;
    }
  }
  return is_decided ? std::optional(false) : std::nullopt;
}

}  // namespace assay
