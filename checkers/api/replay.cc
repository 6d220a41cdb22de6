#include "checkers/api/replay.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/api/possible_states.h"
#include "checkers/base/formatting.h"

namespace assay::api {
namespace {

std::optional<Mismatch> run_and_compare(const ApiCall& call, const ApiAnswer& actual,
                                        int64_t revision, BranchChoice choice,
                                        PossibleState& state) {
  return compare_answers(call, state.model.apply(call, revision, &actual, choice).answer, actual);
}

// Walks through the revisions that matter to a prefix. Others are only room for indeterminate
// writes, and are interchangeable between two that matter, because no answer names them.
class RevisionReplay {
 public:
  RevisionReplay(const PrefixCalls& prefix, const Timeline& timeline, const Budget& budget,
                 size_t guesses_max)
      : prefix_(prefix), timeline_(timeline), states_(prefix, budget, guesses_max) {
    for (const Call* call : prefix.calls) {
      if (call->is_ok()) add_answered(*call);
      if (call->is_indeterminate_write()) stops_[timeline.revision_before(call->op)];
      if (call->op.type() != OpType::kFail) add_operands(call->request);
    }
    for (const Watch* watch : prefix.watches) {
      stops_[watch->from];
      stops_[watch->seen.next];
      for (const WatchedEvent& event : watch->seen.events) {
        stops_[event.revision].sighted.insert(event.key);
        stops_[event.created].sighted.insert(event.key);
        if (event.before) stops_[event.before->revision].sighted.insert(event.key);
        last_observed_ = std::max(last_observed_, event.revision);
      }
    }
  }

  ReplayResult run() {
    int64_t previous = 0;
    for (const auto& [revision, stop] : stops_) {
      if (revision < 0) continue;
      if (revision > last_observed_ || states_.stopped()) break;
      const size_t before = states_.size();
      fill_gap(previous + 1, revision);
      if (stop.write != nullptr) {
        apply_write(*stop.write);
      } else if (revision > 0) {
        pass_revision(revision, stop);
      }
      for (const Call* call : stop.possible_no_ops) settle_no_op(*call);
      for (const Reading& reading : stop.readings)
        states_.keep(reading.call->op, revision, [&, at = revision](PossibleState& state) {
          return run_and_compare(*reading.step, *reading.answer, at + 1, states_.branch_choice(),
                                 state);
        });
      if (states_.size() != before || stop.write != nullptr) states_.merge_duplicates();
      previous = revision;
    }
    return states_.finish();
  }

 private:
  // A call that changed nothing, or a get at a past revision in any call.
  struct Reading {
    const Call* call;
    const ApiCall* step;
    const ApiAnswer* answer;
  };
  struct Stop {
    const Call* write = nullptr;
    std::vector<const Call*> possible_no_ops;  // one of them may have made the revision
    std::vector<Reading> readings;
    std::set<Symbol> sighted;  // keys that some answer says were changed at this revision
  };

  void add_answered(const Call& call) {
    last_observed_ = std::max(last_observed_, call.at);
    const auto* get = call.request.as<ApiGet>();
    if (call.changed) {
      stops_[call.at].write = &call;
    } else if (call.may_be_no_op()) {
      stops_[call.at].possible_no_ops.push_back(&call);
    } else if (get == nullptr || get->revision <= 0) {
      stops_[call.at].readings.push_back({&call, &call.request, &call.answer});
    }
    for_each_step(call.request, call.answer, [&](const ApiCall& step, const ApiAnswer& answer) {
      if (const auto* past = step.as<ApiGet>(); past != nullptr && past->revision > 0)
        stops_[past->revision].readings.push_back({&call, &step, &answer});
      for (const ApiEntry& entry : answer.entries) {
        stops_[entry.created].sighted.insert(entry.key);
        stops_[entry.modified].sighted.insert(entry.key);
      }
    });
  }

  void add_operands(const ApiCall& request) {
    for_each_call(request, [&](const ApiCall& step) {
      if (const auto* txn = step.as<ApiTxn>())
        for (const ApiComparison& comparison : txn->comparisons) stops_[comparison.number];
      if (const auto* get = step.as<ApiGet>())
        for (const RevisionBounds bounds : {get->created, get->modified}) {
          stops_[bounds.min];
          stops_[bounds.max];
        }
    });
  }

  // Revisions rise, so the watches that cover them are found in one pass.
  const std::vector<const Watch*>& watches_at(int64_t revision) {
    for (; !waiting_.empty() && waiting_.back()->from <= revision; waiting_.pop_back())
      covering_.push_back(waiting_.back());
    std::erase_if(covering_, [&](const Watch* watch) { return watch->seen.next <= revision; });
    return covering_;
  }
  std::vector<const Watch*> watches_by_start() const {
    std::vector<const Watch*> watches = prefix_.watches;
    std::ranges::stable_sort(watches, std::greater(), &Watch::from);
    return watches;
  }

  std::optional<Mismatch> compare_watch(const Watch& watch, int64_t revision,
                                        std::span<const Change> changes) const {
    return compare_events(watch, revision, changes,
                          !timeline_.may_be_compacted(revision - 1, watch.op));
  }

  // Lets the states from `first` on take one indeterminate write at this revision.
  void branch_at(int64_t revision, size_t first, const std::set<Symbol>& sighted) {
    const std::vector<const Watch*>& watches = watches_at(revision);
    states_.branch(first, [&](const Call& call, BranchChoice choice, ReferenceModel& model) {
      if (revision <= timeline_.revision_before(call.op)) return Placement::kImpossible;
      const std::vector<Change> changes =
          model.apply(call.request, revision, nullptr, choice).changes;
      const auto disagrees = [&](const Watch* watch) {
        return compare_watch(*watch, revision, changes).has_value();
      };
      if (changes.empty() || std::ranges::any_of(watches, disagrees)) return Placement::kImpossible;
      const auto is_sighted = [&](const Change& change) { return sighted.contains(change.key); };
      return std::ranges::any_of(changes, is_sighted) ? Placement::kSighted : Placement::kGuessed;
    });
  }

  // In [from, to), which no answer names, writes can take the first free revisions in turn.
  void fill_gap(int64_t from, int64_t to) {
    if (states_.indeterminate().empty()) return;
    size_t first = 0;
    for (int64_t revision = from; revision < to && first < states_.size(); ++revision) {
      if (timeline_.is_taken(revision)) continue;
      const size_t before = states_.size();
      branch_at(revision, first, {});
      first = before;
    }
  }

  // A revision that no acknowledged write to this prefix is known to have made.
  void pass_revision(int64_t revision, const Stop& stop) {
    const size_t unchanged = states_.size();
    if (!timeline_.is_taken(revision)) {
      branch_at(revision, 0, stop.sighted);
      for (const Call* call : stop.possible_no_ops) branch_as_change(*call, unchanged);
    }
    for (const Watch* watch : watches_at(revision)) {
      const auto extra = compare_watch(*watch, revision, {});
      if (!extra) continue;
      // The new states agree with all watches. The others do not agree with this one.
      size_t index = 0;
      return states_.keep(watch->op, revision, [&](PossibleState&) {
        return index++ < unchanged ? extra : std::nullopt;
      });
    }
  }

  void branch_as_change(const Call& call, size_t states) {
    if (call.at <= timeline_.revision_before(call.op)) return;
    const std::vector<const Watch*>& watches = watches_at(call.at);
    states_.branch_on(call, states, [&](ReferenceModel& model) {
      const Effect effect =
          model.apply(call.request, call.at, &call.answer, states_.branch_choice());
      const auto disagrees = [&](const Watch* watch) {
        return compare_watch(*watch, call.at, effect.changes).has_value();
      };
      return !effect.changes.empty() &&
             !compare_answers(call.request, effect.answer, call.answer) &&
             std::ranges::none_of(watches, disagrees);
    });
  }

  // Where it did not make its revision, it ran after that and must have changed nothing.
  void settle_no_op(const Call& call) {
    states_.keep(call.op, call.at, [&](PossibleState& state) -> std::optional<Mismatch> {
      if (state.maker == &call) return std::nullopt;
      const Effect effect =
          state.model.apply(call.request, call.at, &call.answer, states_.branch_choice());
      if (auto wrong = compare_answers(call.request, effect.answer, call.answer)) return wrong;
      if (effect.changes.empty()) return std::nullopt;
      if (!timeline_.is_taken(call.at) && call.at > timeline_.revision_before(call.op))
        for (const Watch* watch : watches_at(call.at))
          if (auto wrong = compare_watch(*watch, call.at, effect.changes)) return wrong;
      return Mismatch{ViolationKind::kRevision,
                      "it changed a value without a new revision",
                      call.op.argument(),
                      "a new revision",
                      call.at,
                      {effect.changes.front().key}};
    });
    states_.note_write(call);
  }

  void apply_write(const Call& call) {
    const std::vector<const Watch*>& watches = watches_at(call.at);
    states_.keep(call.op, call.at, [&](PossibleState& state) {
      Effect effect =
          state.model.apply(call.request, call.at, &call.answer, states_.branch_choice());
      state.changes = std::move(effect.changes);
      return compare_answers(call.request, effect.answer, call.answer);
    });
    states_.note_write(call);
    for (const Watch* watch : watches)
      states_.keep(watch->op, call.at, [&](PossibleState& state) {
        return compare_watch(*watch, call.at, state.changes);
      });
  }

  const PrefixCalls& prefix_;
  const Timeline& timeline_;
  PossibleStates states_;
  std::map<int64_t, Stop> stops_;
  int64_t last_observed_ = 0;
  std::vector<const Watch*> waiting_ = watches_by_start(), covering_;
};

}  // namespace

ReplayResult replay_by_revision(const PrefixCalls& prefix, const Timeline& timeline,
                                const Budget& budget) {
  // One explanation proves the answers right, and it rarely needs many guesses. A violation stands
  // only if no state was left out.
  for (size_t guesses_max = 0;; ++guesses_max) {
    ReplayResult result = RevisionReplay(prefix, timeline, budget, guesses_max).run();
    if (!result.violation || result.exhaustive) return result;
  }
}

ReplayResult replay_in_sequence(const PrefixCalls& prefix, const Budget& budget) {
  PossibleStates states(prefix, budget);
  std::vector<const Call*> answered;
  for (const Call* call : prefix.calls)
    if (call->is_ok() && !call->stale) answered.push_back(call);
  Position all_completed = 0, writes_completed = 0;
  for (size_t i = 0; i < answered.size() && !states.stopped(); ++i) {
    const Call& call = *answered[i];
    const Position begin = call.op.invoke_position(), end = call.op.return_position();
    const bool writes = call.op.f() == f::api_write;
    if (begin < (writes ? all_completed : writes_completed)) {
      states.give_up(
          fmt::format("{} overlaps another call, and no revisions order them", describe(call.op)));
      break;
    }
    for (size_t first = 0; first < states.size() && !states.stopped();) {
      const size_t before = states.size();
      states.branch(first, [&](const Call& write, BranchChoice choice, ReferenceModel& model) {
        if (write.op.invoke_position() > end) return Placement::kImpossible;
        const auto changes = model.apply(write.request, 0, nullptr, choice).changes;
        const auto differs = [](const Change& change) { return change.before != change.after; };
        return std::ranges::any_of(changes, differs) ? Placement::kGuessed : Placement::kImpossible;
      });
      first = before;
    }
    const auto test = [&](PossibleState& state) {
      return run_and_compare(call.request, call.answer, 0, states.branch_choice(), state);
    };
    // Overlapping reads may have run in either order, so neither may rule out a state for the
    // other.
    const bool overlaps = begin < all_completed ||
                          (i + 1 < answered.size() && answered[i + 1]->op.invoke_position() < end);
    overlaps && !writes ? states.require_any(call.op, test) : states.keep(call.op, 0, test);
    states.merge_duplicates();
    if (call.changed) states.note_write(call);
    all_completed = std::max(all_completed, end);
    if (writes) writes_completed = end;
  }
  return states.finish();
}

}  // namespace assay::api
