// A depth-first search over the order of writes, with four reductions that lose no solution:
//   - a read runs as soon as it can;
//   - a value stays while a reader needs it and no write can bring it back in time;
//   - only writes that can influence the next step to return are tried (a stubborn set);
//   - an optional write of one key runs only if a step before that return can observe it.
#include "checkers/versions/sequential_search.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <tuple>

#include "checkers/base/rng.h"

namespace assay::sequential {
namespace {

class SessionSearch {
 public:
  explicit SessionSearch(const SessionProblem& problem)
      : steps_(problem.steps),
        current_(problem.keys),
        ranks_(problem.keys),
        optional_(problem.keys),
        readers_(problem.states),
        writers_(problem.states) {
    std::iota(current_.begin(), current_.end(), 0);
    for (int s = 0; s < std::ssize(steps_); ++s) set_pending(s, true);
  }

  SessionOutcome run(int64_t backtracks_left, const Budget& budget) {
    struct Choice {
      size_t trail_size;
      std::vector<int> untried;
    };
    std::vector<Choice> choices;
    std::set<std::pair<uint64_t, uint64_t>> visited;
    std::pair<Position, int> furthest;
    while (true) {
      run_reads();
      if (due_.empty()) return {Safety::kValid};
      furthest = std::max(furthest, *due_.begin());
      if (visited.insert(hash_).second) choices.push_back({trail_.size(), candidates()});
      while (!choices.empty() && choices.back().untried.empty()) choices.pop_back();
      const uint32_t stuck = steps_[furthest.second].id;
      if (choices.empty()) return {Safety::kInvalid, stuck};
      for (; trail_.size() > choices.back().trail_size; undo())
        backtracks_left -= steps_[trail_.back()].writes;
      if (backtracks_left < 0 || budget.exhausted()) return {Safety::kUnknown, stuck};
      apply(choices.back().untried.back());
      choices.back().untried.pop_back();
    }
  }

 private:
  using StepsByTime = std::set<std::pair<Position, int>>;

  void toggle_hash(int64_t item) {
    Rng rng(item);
    hash_.first ^= rng.next();
    hash_.second ^= rng.next();
  }

  void set_pending(int s, bool pending) {
    const auto update = [pending](auto& set, auto item) {
      if (pending) {
        set.insert(item);
      } else {
        set.erase(item);
      }
    };
    const SessionStep& step = steps_[s];
    toggle_hash(s);
    if (step.ret != kOpen) {
      update(due_, std::pair(step.ret, s));
      update(sessions_[step.process], s);
    }
    for (const KeyAccess& a : step.accesses) {
      if (step.ret == kOpen) update(optional_[a.key], s);
      if (a.needs != kNoState) update(readers_[a.needs], std::pair(step.ret, s));
      if (a.puts != kNoState) update(writers_[a.puts], std::pair(step.call, s));
      if (a.revision != 0) update(ranks_[a.key], std::tuple(a.revision, !a.makes_revision(), s));
    }
  }

  StateId replace(int key, StateId state) {
    toggle_hash(~current_[key]);
    toggle_hash(~state);
    return std::exchange(current_[key], state);
  }

  void apply(int s) {
    set_pending(s, false);
    trail_.push_back(s);
    for (const KeyAccess& a : steps_[s].accesses)
      if (a.puts != kNoState) replaced_.push_back(replace(a.key, a.puts));
  }

  void undo() {
    const auto& accesses = steps_[trail_.back()].accesses;
    for (auto a = accesses.rbegin(); a != accesses.rend(); ++a) {
      if (a->puts == kNoState) continue;
      replace(a->key, replaced_.back());
      replaced_.pop_back();
    }
    set_pending(trail_.back(), true);
    trail_.pop_back();
  }

  bool writable_before(StateId state, Position deadline) const {
    return !writers_[state].empty() && writers_[state].begin()->first < deadline;
  }

  bool strands_a_reader(int s, StateId state) const {
    for (const auto& [ret, reader] : readers_[state])
      if (reader != s) return ret != kOpen && !writable_before(state, ret);
    return false;
  }

  bool can_run(int s) const {
    for (const KeyAccess& a : steps_[s].accesses) {
      const StateId now = current_[a.key];
      if (a.needs != kNoState && a.needs != now) return false;
      if (a.puts != kNoState && a.puts != now && strands_a_reader(s, now)) return false;
      if (a.revision != 0 &&
          *ranks_[a.key].begin() < std::tuple(a.revision, !a.makes_revision(), 0))
        return false;
    }
    return true;
  }

  void run_reads() {
    for (size_t before = SIZE_MAX; std::exchange(before, trail_.size()) != trail_.size();) {
      for (const auto& [process, pending] : sessions_)
        while (!pending.empty() && !steps_[*pending.begin()].writes && can_run(*pending.begin()))
          apply(*pending.begin());
    }
  }

  bool may_precede(const SessionStep& step, Position deadline) const {
    if (step.writes && step.call > deadline) return false;
    return std::all_of(step.accesses.begin(), step.accesses.end(), [&](const KeyAccess& a) {
      return a.needs == kNoState || a.needs == current_[a.key] ||
             writable_before(a.needs, deadline);
    });
  }

  // The writes to try next, the most promising one last.
  std::vector<int> candidates() const {
    const auto [deadline, urgent] = *due_.begin();
    // By key: the next step of each process that may access the key before the deadline.
    std::map<int, std::set<int>> heads;
    std::set<StateId> wanted;
    for (const auto& [process, pending] : sessions_) {
      for (const int s : pending) {
        if (!may_precede(steps_[s], deadline)) break;
        for (const KeyAccess& a : steps_[s].accesses) {
          heads[a.key].insert(*pending.begin());
          wanted.insert(a.needs);
        }
      }
    }
    if (!may_precede(steps_[urgent], deadline)) return {};

    std::vector<int> related{urgent};
    std::set<int> seen{urgent}, keys;
    for (size_t i = 0; i < related.size(); ++i) {
      for (const KeyAccess& a : steps_[related[i]].accesses) {
        wanted.insert(a.needs);
        if (!keys.insert(a.key).second) continue;
        for (const int s : heads[a.key])
          if (seen.insert(s).second) related.push_back(s);
        for (const int s : optional_[a.key])
          if (may_precede(steps_[s], deadline) && seen.insert(s).second) related.push_back(s);
      }
    }
    std::erase_if(related, [&](int s) {
      return !steps_[s].writes || !can_run(s) || !is_useful(steps_[s], wanted);
    });
    std::sort(related.begin(), related.end(), [&](int a, int b) {
      return std::pair(steps_[a].ret, b) > std::pair(steps_[b].ret, a);
    });
    return related;
  }

  bool is_useful(const SessionStep& write, const std::set<StateId>& wanted) const {
    if (write.ret != kOpen) return true;
    return std::any_of(write.accesses.begin(), write.accesses.end(), [&](const KeyAccess& a) {
      if (a.puts == kNoState || a.puts == current_[a.key]) return false;
      return write.accesses.size() == 1 ? wanted.contains(a.puts) : !readers_[a.puts].empty();
    });
  }

  const std::vector<SessionStep>& steps_;
  std::vector<StateId> current_;  // by key

  // Indexes of the pending steps.
  StepsByTime due_;                                              // required ones, by return
  std::map<int64_t, std::set<int>> sessions_;                    // required ones of each process
  std::vector<std::set<std::tuple<int64_t, bool, int>>> ranks_;  // of each key: revision, is a read
  std::vector<std::set<int>> optional_;                          // of each key
  std::vector<StepsByTime> readers_;                             // of each state, by return
  std::vector<StepsByTime> writers_;                             // of each state, by call

  std::vector<int> trail_;
  std::vector<StateId> replaced_;
  std::pair<uint64_t, uint64_t> hash_;  // of the pending steps and the current states
};

}  // namespace

SessionOutcome find_order(const SessionProblem& problem, int64_t backtracks_max,
                          const Budget& budget) {
  return SessionSearch(problem).run(backtracks_max, budget);
}

}  // namespace assay::sequential
