#include "checkers/program/program_witness.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/unused_members.h"
#include "checkers/linearizable/generic/part_verdicts.h"

namespace assay::own_workload {
namespace {

using namespace linearizable;

size_t operation_at(const GeneralProblem& problem, uint32_t event) {
  return problem.ops[problem.events[event] / 2].id;
}

// Where one linearization of the problem ends.
std::optional<StateId> final_state(const GeneralProblem& problem, const ShrinkLimits& limits) {
  GeneralSearchOptions options;
  options.work_max = limits.work_max;
  options.exhausted = limits.exhausted;
  options.want_order = true;
  const SearchResult found = general_search(problem, options);
  if (found.outcome != Outcome::kValid) return std::nullopt;
  const auto states = problem.model->states();
  StateId state = states->initial(problem.part);
  for (const Placement& placement : found.placements)
    state = states->step(state, problem.classes[problem.ops[placement.op].cls].op);
  return state;
}

// Long results are shown from where they begin to differ.
std::string contrast(std::string expected, std::string returned) {
  constexpr size_t kShown = 110, kLead = 20;
  size_t same = std::ranges::mismatch(expected, returned).in1 - expected.begin();
  same = same + kLead > kShown ? same - kLead : 0;
  while (same > 0 && (expected[same] & 0xc0) == 0x80) --same;
  for (std::string* text : {&expected, &returned}) {
    if (same > 0) text->replace(0, same, "...");
    if (text->size() > kShown) *text = fmt::format("{:.{}}...", *text, kShown);
  }
  return fmt::format("returns {}, not {}", expected, returned);
}

// It comes first, because reports shorten a long headline.
void add_expectation(const ProgramModel& model, StateId state, const Operation& op,
                     Witness& witness) {
  StepTable& table = model.table();
  const uint32_t call = model.call_of(op);
  if (table.step(state, call) != kNoState) return;
  const ShownStep shown = table.show(state, call);
  table.program().take_output();
  if (table.show(state, call).results != shown.results) table.blame_two_answers({state, call});
  std::string said = "cannot succeed: its step returns nothing";
  if (table.program().traits().sees_results)
    said = fmt::format("cannot return {:.200}", telling_json(op.result(), 100));
  if (!shown.results.empty())
    said = contrast(fmt::to_string(fmt::join(shown.results, " or ")), op.result().to_json());
  if (const std::string output = table.program().take_output(); !output.empty())
    said += fmt::format(". It printed {:?}", fmt::format("{:.300}", output));
  witness.lines.front().insert(
      0, fmt::format("In the state {}, the model's {} {}. No other order fits either: ",
                     shown.state, op.f().text(), said));
}

}  // namespace

Verdict plain_violation(const History& history, const GeneralProblem& problem,
                        const SearchResult& found) {
  const Operation op = history[operation_at(problem, found.event)];
  const std::string line =
      fmt::format("p{} {:.300}: no linearization explains the history up to this", op.process().id,
                  problem.model->did(op));
  return {.name = named_part(*problem.model, problem.part),
          .safety = Safety::kInvalid,
          .reason = problem.model->anomaly(op) + on_part(problem.part),
          .witness = Witness{.operations = {op.id()}, .lines = {line}}};
}

Verdict explained_violation(const History& history, const ProgramModel& model, const PartGroup& key,
                            const GeneralProblem& problem, const SearchResult& found,
                            const Budget& budget) {
  // Far less than for a built-in model, whose steps are cheap. Repeating the search asks nothing.
  const ShrinkLimits limits{.work_max = 1'000'000 + 6 * found.counters.work,
                            .work_max_once = 3'000,
                            .exhausted = budget.exhausted};
  Verdict verdict = invalid_part(history, model, key, found, limits);
  Witness& witness = *verdict.witness;
  const size_t last = operation_at(problem, found.event);
  const Operation op = history[witness.order ? witness.order->breaks.value_or(last) : last];
  if (const auto state =
          final_state(prepare(history, model, key, {.end = op.return_position()}), limits))
    add_expectation(model, *state, op, witness);
  // A model from Porcupine may expect all keys at once.
  if (key.ids.size() < history.size() && history.header().workload.empty() &&
      model.table().program().traits().sees_results && !model.table().program().traits().partitions)
    witness.lines.front() += ". The key was checked alone, because the program does not share keys";
  return verdict;
}

}  // namespace assay::own_workload
