#include "harness/original_check.h"

#include <utility>

#include "checkers/facts.h"
#include "checkers/history/formatting.h"
#include "checkers/history/vocabulary.h"
#include "checkers/invariants/invariant_model.h"
#include "harness/rechecks.h"

namespace assay {
namespace {

// Models with the same operations and other demands.
constexpr std::pair<InvariantModel, const char*> kRelatedModels[] = {
    {InvariantModel::kSetFinal, "set-full"},        {InvariantModel::kSetFull, "set-final"},
    {InvariantModel::kSetFull, "linearizable-set"}, {InvariantModel::kGSet, "set-full"},
    {InvariantModel::kQueue, "total-queue"},        {InvariantModel::kTotalQueue, "queue"},
    {InvariantModel::kEventualCounter, "counter"}};

void check_second_model(const std::string& model, History& history, const Budget& budget,
                        Verdict& verdict) {
  const std::string first = std::exchange(history.mutable_header().model, model);
  if (auto second = check_history(history, {}, budget); second && second->word() > verdict.word()) {
    verdict = std::move(*second);
  } else {
    history.mutable_header().model = first;
  }
}

// Empty if there is none.
std::string violated_relative(History& history, const Budget& budget) {
  const std::optional<InvariantModel> guess = invariant_model_of(history);
  for (const auto& [model, relative] : kRelatedModels) {
    if (guess != model) continue;
    const std::string before = std::exchange(history.mutable_header().model, relative);
    const Word word = word_only(history, {}, budget);
    history.mutable_header().model = before;
    if (word == Word::kInvalid) return relative;
  }
  return "";
}

Verdict undecided_model(std::string reason) {
  return {.name = "model",
          .safety = Safety::kUnknown,
          .reason = std::move(reason),
          .facts = {{std::string(fact::kRemedy),
                     "name what the test demands: `--model NAME` from `assay list models`, or a "
                     "program of yours as `--model ./FILE`"}}};
}

}  // namespace

void confirm_guessed_model(const OriginalCheck& original, History& history, const Budget& budget,
                           Verdict& verdict) {
  if (!original.second_model.empty())
    check_second_model(original.second_model, history, budget, verdict);
  const Word word = verdict.word();
  if (!original.foreign_model.empty() && (word == Word::kValid || word == Word::kInvalid)) {
    const std::string why = ended_early(history);
    verdict = {.name = verdict.name};
    verdict.add(undecided_model(fmt::format(
        "the test used the model {:.100}, which Assay does not have; under the built-in model that "
        "fits its operations, the history would be {}{}",
        original.foreign_model, to_string(word), why.empty() ? "" : "; " + why)));
  } else if (original.failed && word == Word::kValid) {
    const std::string relative = violated_relative(history, budget);
    verdict.add(undecided_model(
        "the history satisfies the model that Assay guessed, but failed the test's own checker, "
        "which may demand more" +
        (relative.empty() ? "" : "; it is invalid with --model " + relative)));
  }
}

}  // namespace assay
