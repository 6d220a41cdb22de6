#include "checkers/foreign/original_check.h"

#include <algorithm>
#include <set>
#include <utility>

#include "checkers/base/formatting.h"
#include "checkers/foreign/rechecks.h"
#include "checkers/history/vocabulary.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/txn/isolation.h"
#include "checkers/witness/facts.h"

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

// A register returns what was written, so these operations only share its names.
bool reads_unlike_writes(const History& history) {
  std::set<bool> read, written;  // whether a value is an array or an object
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    if (op.f() == f::write) written.insert(!op.argument().is_scalar());
    if (op.f() == f::read && op.type() == OpType::kOk && !op.result().is_null())
      read.insert(!op.result().is_scalar());
  }
  return read.size() == 1 && written.size() == 1 && read != written;
}

// Unknown if the transactions satisfy a weaker level than the one that Assay assumes.
void confirm_at_any_level(History& history, const Budget& budget, Verdict& verdict) {
  Verdict advised = verdict;
  name_weaker_levels(history, budget, advised);
  for (const auto& [name, option] : advised.facts) {
    if (name != fact::kValidWith) continue;
    verdict = {.name = verdict.name};
    verdict.add({.name = "consistency-model",
                 .safety = Safety::kUnknown,
                 .reason = fmt::format("the folder does not record the consistency model: the "
                                       "history is not strict-serializable, and is valid with {}",
                                       option),
                 .facts = {{std::string(fact::kRemedy),
                            "name the level that the test demands: `--consistency-models`"}}});
  }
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
  } else if (word == Word::kInvalid && !original.failed &&
             std::ranges::count(history.operation_names(), f::txn) > 0) {
    if (original.hides_level && (txn_model_of(history) || original.is_unnamed))
      confirm_at_any_level(history, budget, verdict);
  } else if (word == Word::kInvalid && original.is_unnamed &&
             (original.passed || reads_unlike_writes(history))) {
    const std::string reason = verdict.reason;
    verdict = {.name = verdict.name};
    verdict.add(undecided_model(
        fmt::format("the folder does not say what its test demands, and {}; under the model that "
                    "the names of its operations suggest, it would be invalid ({})",
                    original.passed ? "the history passed the test's own checker"
                                    : "its reads return other things than were written",
                    reason)));
  } else if (original.failed && word == Word::kValid) {
    const std::string relative = violated_relative(history, budget);
    verdict.add(undecided_model(
        "the history satisfies the model that Assay guessed, but failed the test's own checker, "
        "which may demand more" +
        (relative.empty() ? "" : "; it is invalid with --model " + relative)));
  }
}

}  // namespace assay
