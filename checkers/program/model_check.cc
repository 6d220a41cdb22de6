#include "checkers/program/model_check.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <mutex>
#include <numeric>
#include <thread>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/events/final_reads.h"
#include "checkers/judging/fact_table.h"
#include "checkers/linearizable/generic/part_verdicts.h"
#include "checkers/linearizable/parallel.h"
#include "checkers/linearizable/part_summary.h"
#include "checkers/linearizable/register/key_history.h"
#include "checkers/program/key_search.h"
#include "checkers/program/program_model.h"
#include "checkers/witness/findings.h"
#include "checkers/witness/words.h"

namespace assay::own_workload {
namespace {

using namespace linearizable;

// Nothing if the program fails.
std::vector<PartGroup> partitioned_by(WorkloadProgram& program, const History& history) {
  std::vector<uint32_t> ids;
  Value::Array calls;
  for (uint32_t id = 0; id < history.size(); ++id) {
    if (history[id].type() == OpType::kFail) continue;
    ids.push_back(id);
    calls.push_back(whole_call(history[id]));
  }
  const auto answer = program.ask("partition", {{Symbol("calls"), Value::array(std::move(calls))}},
                                  WorkloadProgram::Effort::kLarge);
  if (!answer) program.fail(answer.error().message);
  if (!answer) return {};
  const auto is_call = [&](const Value& number) {
    return number.is_int() && static_cast<size_t>(number.as_int()) < ids.size();
  };
  const auto is_part = [&](const Value& part) {
    return part.is_array() && std::ranges::all_of(part.as_array(), is_call);
  };
  const Value& parts = (*answer)["parts"];
  if (!parts.is_array() || !std::ranges::all_of(parts.as_array(), is_part)) {
    program.fail_with_answer(R"({"parts": [[call, ...], ...]})", *answer);
    return {};
  }
  std::vector<PartGroup> keys;
  for (const Value& part : parts.as_array()) {
    std::set<uint32_t> its;
    for (const Value& number : part.as_array()) its.insert(ids[number.as_int()]);
    if (!its.empty()) keys.push_back({.ids = {its.begin(), its.end()}});
  }
  std::ranges::sort(keys, {}, &PartGroup::ids);
  for (PartGroup& key : keys) {
    const Symbol first = history[key.ids.front()].key();
    const bool has_one_key = !first.empty() && std::ranges::all_of(key.ids, [&](uint32_t id) {
      return history[id].key() == first;
    });
    key.part.names = {has_one_key ? first
                                  : Symbol(fmt::format("partition {}", &key - keys.data() + 1))};
  }
  return keys;
}

class KeyTurns {
 public:
  KeyTurns(const History& history, const Budget& budget, const ModelCheckOptions& options)
      : history_(history),
        budget_(budget),
        program_(*budget.program),
        turns_max_(options.turns_max),
        keys_(keys_of(history, program_)),
        progress_(keys_.size()),
        waiting_(keys_.size()),
        options_{observers_of(history, program_.traits()), options.end, budget,
                 options.rejection_suffices} {
    std::iota(waiting_.begin(), waiting_.end(), 0);
  }

  ModelCheck run() {
    budget_.on_phase(CheckPhase::kDeciding);
    KeySearch own(history_, program_, options_);
    decide(own);
    decide_again_if_states_were_merged(own);
    if (program_.failure()) return {{.safety = Safety::kUnknown}};
    budget_.on_phase(invalid_ == kNoKey ? CheckPhase::kDecided : CheckPhase::kRefuted);
    if (invalid_ != kNoKey && budget_.explains) own.explain(keys_[invalid_], progress_[invalid_]);
    decide_again_if_states_were_merged(own);
    if (program_.failure()) return {{.safety = Safety::kUnknown}};
    return {verdict(), std::ranges::any_of(progress_, &KeyProgress::has_rejection)};
  }

 private:
  static constexpr size_t kNoKey = SIZE_MAX;

  size_t processes() const {
    constexpr size_t kOperationsEach = 500;  // fewer are not worth its start
    constexpr size_t kBytesEach = 512 << 20;
    return std::max<size_t>(1, std::min({static_cast<size_t>(budget_.jobs), keys_.size(),
                                         history_.size() / kOperationsEach,
                                         static_cast<size_t>(budget_.memory_bytes / kBytesEach)}));
  }

  void decide(KeySearch& own) {
    std::vector<std::shared_ptr<WorkloadProgram>> others(processes());
    options_.budget.memory_bytes /= others.size();
    const auto caller = std::this_thread::get_id();
    in_parallel(others.size(), budget_.jobs, [&](size_t job) {
      if (std::this_thread::get_id() == caller) return work(own, program_);
      others[job] = program_.another();
      KeySearch search(history_, *others[job], options_);
      work(search, *others[job]);
    });
    program_.limit_memory(program_memory(budget_));
    for (const auto& other : others)
      if (other) program_.adopt_failure_of(*other);
  }

  // Any key's result may rest on states that only looked equal. Each process has to find that out
  // for itself, so a single one goes on, and may need a second pass.
  void decide_again_if_states_were_merged(KeySearch& own) {
    for (int pass = 0; pass < 2 && std::ranges::any_of(progress_, &KeyProgress::merged_states);
         ++pass) {
      invalid_ = kNoKey;
      progress_.assign(keys_.size(), {});
      waiting_.resize(keys_.size());
      std::iota(waiting_.begin(), waiting_.end(), 0);
      work(own, program_);
    }
  }

  void work(KeySearch& search, WorkloadProgram& program) {
    program.limit_memory(program_memory(options_.budget));
    for (size_t key = next_after(kNoKey); key != kNoKey; key = next_after(key)) {
      KeyProgress& progress = progress_[key];
      // Earlier keys finish their first turn, so that the witness rarely depends on the threads.
      search.take_turn(keys_[key], progress, [&] {
        return has_failed_ || budget_.exhausted() ||
               (invalid_ != kNoKey && (key > invalid_ || progress.turns > 0));
      });
      if (program.failure()) has_failed_ = true;
    }
  }

  size_t next_after(size_t key) {
    const std::lock_guard lock(mutex_);
    if (key != kNoKey) {
      const KeyProgress& progress = progress_[key];
      if (progress.found.outcome == Outcome::kInvalid) invalid_ = std::min(invalid_.load(), key);
      if (progress.is_open() && progress.turns < turns_max_) waiting_.push_back(key);
    }
    if (waiting_.empty() || invalid_ != kNoKey || has_failed_ || budget_.exhausted()) return kNoKey;
    const size_t next = waiting_.front();
    waiting_.pop_front();
    return next;
  }

  // A model does not say which states a lagging replica may show, but a program's check can.
  void note_observers_left_out(Verdict& verdict) const {
    verdict.facts.emplace_back(
        fact::kNotClaimed,
        "linearizable reads: of the observers, the model checks only the final ones");
    if (program_.traits().has_check) return;
    int64_t reads = 0;
    for (size_t id = 0; id < history_.size(); ++id)
      if (const Operation op = history_[id]; op.type() == OpType::kOk && !is_final(op))
        reads += options_.observers.contains(op.f()) ? 1 : 0;
    if (reads == 0) return;
    leave_unchecked(
        {FactKind::kAnswer,
         "the reads under load: claim linearizable reads, or give the workload a check", reads},
        verdict);
  }

  Verdict verdict() {
    Verdict verdict;
    count_parts(history_, keys_, progress_, verdict);
    if (program_.traits().partitions) note_calls_in_no_part(history_, keys_, verdict);
    if (!claimed::linearizable_reads(history_.header())) note_observers_left_out(verdict);
    if (invalid_ != kNoKey && may_lack_a_final_copy(history_)) {
      verdict.safety = Safety::kUnknown;
      verdict.reason = kLacksFinalCopy;
      return verdict;
    }
    if (invalid_ != kNoKey) {
      verdict.add(std::move(progress_[invalid_].verdict));
      return verdict;
    }
    constexpr size_t kNamedMax = 5;
    for (size_t key = 0; key < keys_.size() && verdict.children.size() < kNamedMax; ++key) {
      if (progress_[key].found.outcome == Outcome::kValid) continue;
      Verdict& undecided = progress_[key].verdict;
      if (undecided.safety != Safety::kUnknown)  // it has had no turn
        undecided = {.name = part_name(keys_[key].part),
                     .safety = Safety::kUnknown,
                     .reason = "not decided within the time budget" + on_part(keys_[key].part)};
      verdict.add(std::move(undecided));
    }
    const auto has_success = [](const KeyProgress& key) { return key.events > key.unknown; };
    if (verdict.children.empty())
      conclude_valid(history_, keys_.size(), std::ranges::any_of(progress_, has_success), verdict);
    return verdict;
  }

  const History& history_;
  const Budget& budget_;
  WorkloadProgram& program_;
  const int turns_max_;
  const std::vector<PartGroup> keys_;
  std::vector<KeyProgress> progress_;  // each belongs to the thread that has taken the key
  std::mutex mutex_;                   // of waiting_
  std::deque<size_t> waiting_;
  KeySearchOptions options_;
  std::atomic<size_t> invalid_ = kNoKey;
  std::atomic<bool> has_failed_ = false;
};

}  // namespace

std::vector<PartGroup> keys_of(const History& history, WorkloadProgram& program) {
  if (program.traits().partitions) return partitioned_by(program, history);
  std::vector<PartGroup> keys;
  if (program.traits().shares_keys) {
    std::vector<uint32_t>& ids = keys.emplace_back(PartGroup{.part = {.names = {Symbol()}}}).ids;
    ids.resize(history.size());
    std::iota(ids.begin(), ids.end(), 0);
    return keys;
  }
  for (KeyGroup& group : group_by_key(history))
    keys.push_back({{.names = {group.key}}, std::move(group.ids)});
  std::ranges::sort(keys, {}, [](const PartGroup& key) { return key.ids.front(); });
  return keys;
}

void note_calls_in_no_part(const History& history, const std::vector<PartGroup>& keys,
                           Verdict& verdict) {
  std::vector<bool> is_left_out(history.size());
  for (size_t id = 0; id < history.size(); ++id)
    is_left_out[id] = history[id].type() != OpType::kFail;
  for (const PartGroup& key : keys)
    for (const uint32_t id : key.ids) is_left_out[id] = false;
  if (const size_t count = std::ranges::count(is_left_out, true))
    leave_unchecked(
        {FactKind::kAnswer, "the model's partition leaves out " + counted(count, "call", "calls")},
        verdict);
}

ModelCheck check_program_model(const History& history, const Budget& budget,
                               const ModelCheckOptions& options) {
  return KeyTurns(history, budget, options).run();
}

}  // namespace assay::own_workload
