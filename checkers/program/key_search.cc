#include "checkers/program/key_search.h"

#include <algorithm>

#include "checkers/claims/claimed.h"
#include "checkers/linearizable/generic/part_verdicts.h"
#include "checkers/linearizable/part_summary.h"
#include "checkers/program/program_witness.h"

namespace assay::own_workload {
namespace {

using namespace linearizable;

constexpr size_t kKeptCallsMax = 1'000, kKeptStepsMax = 20'000;
constexpr size_t kConfirmedIfValid = 100, kConfirmedIfInvalid = 20'000;

// Configurations that the program's search may visit.
uint64_t nodes_in_turn(size_t operations, int turn) {
  return (500 + 4 * uint64_t{operations}) << std::min(3 * turn, 24);
}

// Porcupine's users let a call that timed out return after all others. If a state is the set of all
// possible ones, each such call doubles it until a read narrows it, so they must not all come last.
bool has_many_late_returns(const History& history, const GeneralProblem& problem) {
  constexpr int kMany = 6;
  uint32_t last_call = 0;
  for (const GeneralOp& op : problem.ops) last_call = std::max(last_call, op.call);
  return history.header().workload.empty() &&
         std::ranges::count_if(problem.ops, [&](const GeneralOp& op) {
           return !op.optional && op.ret > last_call && op.call < last_call - last_call / 8;
         }) >= kMany;
}

// The work of Assay's search for each of those. Beside the program's it gets less, and least once
// the key has turned out not to be easy for it.
uint64_t work_per_node(bool is_alone, int turn) {
  if (is_alone) return 400;
  return turn == 0 ? 64 : 12;
}

}  // namespace

KeySearch::KeySearch(const History& history, WorkloadProgram& program,
                     const KeySearchOptions& options)
    : history_(history),
      program_(program),
      options_(options),
      // In the other mode the search drops observers: all if reads are stale, and the open ones.
      mode_(claimed::linearizable_reads(history.header()) && options.end == kOpen &&
                    !program.traits().sees_results
                ? Observers::kKeepState
                : Observers::kMayChangeState) {}

void KeySearch::unload() {
  key_ = nullptr;
  proposal_.reset();
  model_.reset();
  table_.reset();
  proposal_nodes_ = 0;
}

void KeySearch::load(const PartGroup& key) {
  if (key_ == &key) return;
  if (proposal_) proposal_nodes_ += proposal_->nodes();
  if (!table_ || table_->calls().size() > kKeptCallsMax ||
      table_->size() + proposal_nodes_ > kKeptStepsMax) {
    unload();
    table_.emplace(program_, options_.budget.memory_bytes / 6);
  }
  key_ = &key;
  const size_t known = table_->calls().size();
  problem_ = prepare(history_, model_.emplace(*table_, options_.observers, mode_), key,
                     {.end = options_.end});
  // The table has been in use for long only if the keys have few states and calls.
  repeats_calls_ = table_->calls().size() == known && known < problem_.ops.size() / 2;
  proposal_.emplace(*table_, problem_);
}

SearchResult KeySearch::search_here(uint64_t work, const std::function<bool()>& stop) const {
  GeneralSearchOptions options;
  options.work_max = work;
  options.memory_bytes_max = options_.budget.memory_bytes / 6;
  options.exhausted = stop;
  return general_search(problem_, options);
}

void KeySearch::search(KeyProgress& progress, const std::function<bool()>& stop) {
  const uint64_t nodes = nodes_in_turn(problem_.ops.size(), progress.turns);
  bool proposes = program_.traits().proposes_orders && !progress.has_no_proposal &&
                  !(repeats_calls_ && progress.turns == 0);
  if (proposes && progress.turns == 0 && has_many_late_returns(history_, problem_)) {
    ProposedOrder by_call(*table_, problem_, ProposedOrder::Preference::kEarliestCall);
    const auto is_done = [&] {
      return stop() || (options_.rejection_suffices && by_call.has_rejection());
    };
    if (by_call.search(2 * nodes, is_done) == ProposedOrder::Status::kVerified)
      progress.found = {.outcome = Outcome::kValid};
    progress.has_rejection = by_call.has_rejection();
    return;
  }
  if (proposes) {
    const ProposedOrder::Status status = proposal_->search(nodes, stop);
    if (status == ProposedOrder::Status::kVerified) {
      progress.found = {.outcome = Outcome::kValid};
      progress.has_rejection = proposal_->has_rejection();
      return;
    }
    progress.has_no_proposal = status == ProposedOrder::Status::kGivenUp;
    proposes = !progress.has_no_proposal;
  }
  if (stop()) return;
  SearchResult found = search_here(nodes * work_per_node(!proposes, progress.turns), stop);
  if (found.outcome != Outcome::kUnknown)
    table_->confirm_answers(found.outcome == Outcome::kValid ? kConfirmedIfValid
                                                             : kConfirmedIfInvalid);
  progress.found = std::move(found);
  progress.has_rejection = table_->has_rejection();
}

void KeySearch::take_turn(const PartGroup& key, KeyProgress& progress,
                          const std::function<bool()>& stop) {
  load(key);
  progress.events = problem_.events.size();
  progress.unknown = std::ranges::count_if(problem_.ops, &GeneralOp::optional);
  std::optional<Abandon> abandoned;
  try {
    search(progress, stop);
    ++progress.turns;
  } catch (const Abandon why) {
    abandoned = why;
  }
  if (abandoned == Abandon::kObserverChanges) mode_ = Observers::kMayChangeState;
  progress.merged_states |= abandoned == Abandon::kStatesDiffer;
  // Assay's search may do with less memory than the program's.
  if (abandoned == Abandon::kOutOfMemory)
    progress.found.out_of_memory = std::exchange(progress.has_no_proposal, true);
  if (progress.found.outcome == Outcome::kInvalid)
    progress.verdict = plain_violation(history_, problem_, progress.found);
  if (progress.found.outcome == Outcome::kUnknown)
    progress.verdict =
        undecided_part(named_part(*model_, key.part), on_part(key.part), key.ids.size(), progress,
                       problem_.events, [&](uint32_t op) { return history_[problem_.ops[op].id]; });
  if (abandoned) unload();
}

void KeySearch::explain(const PartGroup& key, KeyProgress& progress) {
  for (bool again = true; again;) {
    load(key);
    try {
      progress.verdict =
          explained_violation(history_, *model_, key, problem_, progress.found, options_.budget);
      return;
    } catch (const Abandon why) {
      unload();
      mode_ = Observers::kMayChangeState;
      again = why == Abandon::kObserverChanges;
      if (why == Abandon::kStatesDiffer) progress = {.merged_states = true};
      // A witness takes questions about histories that did not happen.
      if (why != Abandon::kFailed) continue;
      progress.verdict.witness->lines.push_back("the witness was not minimized, because " +
                                                program_.failure()->message);
      program_.forget_failure();
    }
  }
}

}  // namespace assay::own_workload
