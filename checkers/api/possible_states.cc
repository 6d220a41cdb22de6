#include "checkers/api/possible_states.h"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "checkers/base/formatting.h"
#include "checkers/witness/words.h"

namespace assay::api {
namespace {

constexpr size_t kStatesMax = 20'000;
constexpr size_t kWitnessWritesMax = 3;  // of each outcome

bool overlap(const KeyRange& a, const KeyRange& b) {
  return a.contains(b.key.text()) || b.contains(a.key.text());
}

// The first step that writes to these keys, or null. Only the steps that ran, if that is known.
const ApiCall* step_that_writes(const Call& call, const KeyRange& keys) {
  const ApiCall* found = nullptr;
  const auto look = [&](const ApiCall& step) {
    const auto* put = step.as<ApiPut>();
    const auto* del = step.as<ApiDelete>();
    if (found == nullptr &&
        ((put != nullptr && keys.contains(put->key.text())) || (del && overlap(keys, del->range))))
      found = &step;
  };
  if (call.is_ok()) {
    for_each_step(call.request, call.answer,
                  [&](const ApiCall& step, const ApiAnswer&) { look(step); });
  } else {
    for_each_call(call.request, look);
  }
  return found;
}

// Whether the call puts a value that occurs in the answer.
bool wrote_part_of(const Call& call, const std::string& answer) {
  bool found = false;
  for_each_call(call.request, [&](const ApiCall& step) {
    const auto* put = step.as<ApiPut>();
    found |= put != nullptr && !put->value.empty() &&
             answer.find(Value(put->value).to_json()) != std::string::npos;
  });
  return found;
}

}  // namespace

PossibleStates::PossibleStates(const PrefixCalls& prefix, const Budget& budget, size_t guesses_max)
    : prefix_(prefix), budget_(budget), guesses_max_(guesses_max) {
  states_.front().model = ReferenceModel(prefix.no_op_keeps_token);
  for (const Call* call : prefix.calls)
    if (call->is_indeterminate_write()) indeterminate_.push_back(call);
  for (const Call* call : indeterminate_) {
    outcomes_.emplace_back(call, BranchChoice::kByComparison);
    if (branch_choice() == BranchChoice::kByComparison || call->request.as<ApiTxn>() == nullptr)
      continue;
    outcomes_.emplace_back(call, BranchChoice::kSuccess);
    outcomes_.emplace_back(call, BranchChoice::kFailure);
  }
}

ReplayResult PossibleStates::finish() {
  const auto applied = [](const PossibleState& state) { return std::ssize(state.applied); };
  if (!stopped()) result_.resolved = applied(*std::ranges::min_element(states_, {}, applied));
  return std::move(result_);
}

void PossibleStates::branch(size_t first, const Attempt& attempt) {
  const size_t last = states_.size();
  for (size_t i = first; i < last && !stopped(); ++i) {
    for (const auto& [call, choice] : outcomes_) {
      const size_t id = call->op.id();
      if (std::ranges::binary_search(states_[i].applied, id)) continue;
      PossibleState next{states_[i].model, states_[i].applied, states_[i].guesses, {}};
      const Placement placement = attempt(*call, choice, next.model);
      if (placement == Placement::kImpossible) continue;
      if (placement == Placement::kGuessed && ++next.guesses > guesses_max_) {
        result_.exhaustive = false;
        continue;
      }
      next.applied.insert(std::ranges::lower_bound(next.applied, id), id);
      states_.push_back(std::move(next));
    }
    if (states_.size() > kStatesMax)
      give_up(fmt::format("{} indeterminate writes allow more than {} states",
                          indeterminate_.size(), kStatesMax));
    if (budget_.exhausted()) give_up("not decided within the time budget");
  }
  result_.states_max = std::max(result_.states_max, std::ssize(states_));
}

void PossibleStates::branch_on(const Call& call, size_t count,
                               const std::function<bool(ReferenceModel&)>& changes) {
  for (size_t i = 0; i < count && !stopped(); ++i) {
    PossibleState next = states_[i];
    next.maker = &call;
    if (changes(next.model)) states_.push_back(std::move(next));
  }
}

void PossibleStates::keep(const Operation& op, int64_t revision, const Test& test) {
  if (stopped()) return;
  if (budget_.exhausted()) return give_up("not decided within the time budget");
  std::optional<Mismatch> simplest;  // of the state with the fewest assumptions
  std::vector<PossibleState> kept;
  for (PossibleState& state : states_) {
    auto mismatch = test(state);
    if (!mismatch) {
      kept.push_back(std::move(state));
    } else if (!simplest) {
      simplest = std::move(mismatch);
    }
  }
  if (!kept.empty()) {
    states_ = std::move(kept);
  } else if (simplest && !prefix_.reported.contains(simplest->kind)) {
    report(op, revision, *simplest);
  }
}

void PossibleStates::require_any(const Operation& op, const Test& test) {
  if (stopped()) return;
  if (std::ranges::all_of(states_, [&](PossibleState& state) { return test(state).has_value(); }))
    keep(op, 0, test);
}

// Of two equal models, the one that has used up more indeterminate writes can explain no more.
void PossibleStates::merge_duplicates() {
  if (states_.size() < 2 || stopped()) return;
  std::ranges::stable_sort(states_, {}, [](const PossibleState& s) { return s.applied.size(); });
  std::unordered_map<uint64_t, std::vector<size_t>> by_hash;
  std::vector<PossibleState> kept;
  for (PossibleState& state : states_) {
    std::vector<size_t>& same = by_hash[state.model.hash()];
    const auto covers = [&](size_t i) {
      return std::ranges::includes(state.applied, kept[i].applied) && kept[i].model == state.model;
    };
    if (std::ranges::any_of(same, covers)) continue;
    same.push_back(kept.size());
    kept.push_back(std::move(state));
  }
  states_ = std::move(kept);
}

void PossibleStates::report(const Operation& op, int64_t revision, const Mismatch& mismatch) {
  Violation violation{
      mismatch.kind,
      op.id(),
      {fmt::format("Wrong answer to {}{}: {}.", describe(op),
                   revision > 0 ? fmt::format(" at revision {}", revision) : "", mismatch.what),
       fmt::format("Call under {}: {}", abridged(op.key()), abridged(mismatch.call)),
       "Expected: " + abridged(mismatch.expected), "Actual: " + abridged(mismatch.actual)}};
  const auto cite = [&](const std::vector<const Call*>& calls, const auto& outcome_of) {
    size_t cited = 0;
    for (auto newest = calls.rbegin(); newest != calls.rend(); ++newest) {
      const Call* call = *newest;
      const ApiCall* step = step_that_writes(*call, mismatch.keys);
      if (step == nullptr || call->op.invoke_position() > op.return_position()) continue;
      if (cited++ == kWitnessWritesMax) break;
      violation.others.push_back(call->op.id());
      violation.lines.push_back(fmt::format("{} {}: {}", describe(call->op), outcome_of(*call),
                                            abridged(to_value(*step))));
    }
  };
  cite(writes_, [](const Call& call) {
    return call.at > 0 ? fmt::format("made revision {}", call.at) : "came before";
  });
  cite(indeterminate_, [](const Call&) { return "may have taken effect"; });
  std::vector<const Call*> refused;
  const std::string actual = mismatch.actual.to_json();
  for (const Call* call : prefix_.calls)
    if (call->op.type() == OpType::kFail && wrote_part_of(*call, actual)) refused.push_back(call);
  cite(refused, [](const Call& call) {
    return fmt::format("failed with \"{}\", yet its value is there", call.op.error_class().text());
  });
  if (states_.size() > 1)
    violation.lines.push_back(
        fmt::format("It fits none of the {} states that indeterminate writes allow.",
                    grouped(std::ssize(states_))));
  result_.violation = std::move(violation);
}

}  // namespace assay::api
