// sequential: checks the claim `read: sequential` across all keys (the rules: sequential_search.h).
//
// Failed operations and reads marked `stale` are left out. Dropping reads or whole keys only allows
// more orders, so a violation in such a part is one of the history. That decides histories whose
// full search is too large, and shrinks the witness.
#include <algorithm>
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/registry.h"
#include "checkers/versions/sequential_search.h"
#include "checkers/witness/findings.h"
#include "checkers/witness/words.h"

namespace assay::sequential {
namespace {

constexpr int64_t kQuickBacktracks = 5'000;
constexpr int64_t kFullBacktracks = 2'000'000;
constexpr int kShrinkSearchesMax = 200;
constexpr size_t kWitnessReadsMax = 8;

struct SessionEvent {
  Symbol key;
  const KeyEvent* event;
  std::optional<Value> needs;
  bool is_read() const { return event->did == Did::kRead; }
};
using SessionEvents = std::vector<SessionEvent>;

SessionEvents session_events(const History& history, const KeyTrack& track) {
  // A guard needs the value that its token stands for, unless the token was seen with several.
  std::unordered_map<Token, std::optional<Value>, TokenHasher> values{{Token(0), Value()}};
  for (const KeyEvent& event : track.events) {
    if (!event.ok() || event.did == Did::kGuard || event.revision.none()) continue;
    auto& value = values.try_emplace(event.revision, event.value).first->second;
    if (value && *value != event.value) value.reset();
  }
  SessionEvents events;
  for (const KeyEvent& event : track.events) {
    const Operation op = history[event.id];
    std::optional<Value> needs;
    if (!event.may_have_happened()) continue;
    if (event.did == Did::kRead) {
      if (!event.ok() || op.invoke_extra().bool_or("stale", false)) continue;
      if (event.value.is_null() && !history.header().null_read_is_value) continue;
      needs = event.value;
    } else if (event.guarded()) {
      needs = values[event.expected];
    } else if (const Value pair = op.argument();
               op.f() == f::cas && pair.is_array() && pair.as_array().size() == 2) {
      needs = pair.as_array()[0];
    }
    events.push_back({track.key, &event, std::move(needs)});
  }
  return events;
}

class SessionCheck {
 public:
  SessionCheck(const History& history, const Budget& budget) : history_(history), budget_(budget) {}

  Safety decide(const std::vector<SessionEvents>& by_key) {
    SessionEvents all;
    for (const SessionEvents& key : by_key) all.insert(all.end(), key.begin(), key.end());
    const SessionOutcome first = search(all, kQuickBacktracks + std::ssize(all));
    if (first.safety == Safety::kValid) return first.safety;
    SessionEvents stuck_key;
    for (const SessionEvents& key : by_key) {
      if (refutes(key)) return Safety::kInvalid;
      for (const SessionEvent& e : key)
        if (stuck_key.empty() && e.event->id == first.stuck) stuck_key = key;
    }
    for (SessionEvents pair : by_key) {
      if (pair.empty() || pair[0].key == stuck_key.at(0).key) continue;
      pair.insert(pair.end(), stuck_key.begin(), stuck_key.end());
      if (refutes(pair)) return Safety::kInvalid;
    }
    return first.safety == Safety::kInvalid ? first.safety : search(all, kFullBacktracks).safety;
  }

  // After decide() has returned invalid.
  Witness witness() {
    shrink();
    std::map<std::pair<uint32_t, std::string_view>, const KeyEvent*> shown;
    size_t reads = 0;
    for (const SessionEvent& e : violation_) {
      if (e.event->id != stuck_ && (!e.is_read() || ++reads > kWitnessReadsMax)) continue;
      shown[{e.event->id, e.key.text()}] = e.event;
      if (const KeyEvent* write = last_source_of(e)) shown[{write->id, e.key.text()}] = write;
    }
    Witness witness;
    const Operation stuck = history_[stuck_];
    witness.lines.push_back(fmt::format(
        "no single order agrees with what each process saw: none gets past the {} by {} ({})",
        stuck.f().text(), who(stuck), when(stuck)));
    for (const auto& [where, event] : shown) {
      if (witness.operations.empty() || witness.operations.back() != event->id)
        witness.operations.push_back(event->id);
      witness.lines.push_back(fmt::format("{}: {}", where.second, sentence_of(history_, *event)));
    }
    return witness;
  }

 private:
  const KeyEvent* last_source_of(const SessionEvent& reader) const {
    const KeyEvent* source = nullptr;
    for (const SessionEvent& e : violation_) {
      if (!reader.is_read() || e.key != reader.key || e.event->did != Did::kWrite) continue;
      if (e.event->value != reader.event->value || e.event->call > reader.event->ret) continue;
      if (!e.event->ok() || e.event->revision == reader.event->revision) source = e.event;
    }
    return source;
  }

  SessionProblem problem_of(const SessionEvents& events) const {
    const HistoryHeader& header = history_.header();
    SessionProblem problem;
    std::unordered_map<Symbol, int> keys;
    std::vector<std::unordered_map<Value, StateId, ValueHasher>> states;
    for (const SessionEvent& e : events)
      if (keys.try_emplace(e.key, problem.keys).second)
        states.emplace_back()[header.initial_of(e.key)] = problem.keys++;
    problem.states = problem.keys;
    const auto state_of = [&](int key, const Value& value) {
      const auto [at, added] = states[key].try_emplace(value, problem.states);
      problem.states += added;
      return at->second;
    };
    std::map<uint32_t, SessionStep> steps;
    for (const SessionEvent& e : events) {
      const KeyEvent& event = *e.event;
      KeyAccess access{.key = keys[e.key], .may_be_no_op = event.may_be_no_op};
      if (e.needs) access.needs = state_of(access.key, *e.needs);
      if (event.did == Did::kWrite) access.puts = state_of(access.key, event.value);
      if (header.token_orderable && event.ok() && !event.value.is_null())
        access.revision = number_of(event.revision).value_or(0);
      const SessionStep blank{event.id, history_[event.id].process().id, event.call, event.ret};
      SessionStep& step = steps.try_emplace(event.id, blank).first->second;
      step.writes |= event.did == Did::kWrite;
      step.accesses.push_back(access);
    }
    for (auto& [id, step] : steps) problem.steps.push_back(std::move(step));
    return problem;
  }

  // Remembers the latest violation.
  SessionOutcome search(const SessionEvents& events, int64_t backtracks_max) {
    const SessionOutcome outcome = find_order(problem_of(events), backtracks_max, budget_);
    if (outcome.safety == Safety::kInvalid) {
      violation_ = events;
      stuck_ = outcome.stuck;
    }
    return outcome;
  }
  bool refutes(const SessionEvents& events) {
    return !budget_.exhausted() && search(events, kQuickBacktracks).safety == Safety::kInvalid;
  }

  // Drops ever smaller runs of reads while the violation remains.
  void shrink() {
    const auto reads = [&] {
      return std::count_if(violation_.begin(), violation_.end(),
                           std::mem_fn(&SessionEvent::is_read));
    };
    int searches = 0;
    for (int64_t run = reads(); run > 0; run /= 2) {
      for (int64_t from = 0; from < reads() && ++searches <= kShrinkSearchesMax;) {
        SessionEvents rest;
        int64_t read = 0;
        for (const SessionEvent& e : violation_) {
          if (!e.is_read() || read < from || read >= from + run) rest.push_back(e);
          read += e.is_read();
        }
        if (!refutes(rest)) from += run;
      }
    }
  }

  const History& history_;
  const Budget& budget_;
  SessionEvents violation_;
  uint32_t stuck_ = 0;
};

class SequentialChecker final : public Checker {
 public:
  std::string_view name() const override { return "sequential"; }
  std::string_view summary() const override {
    return "reads may lag, but all processes see one order of writes and never go back in it";
  }
  bool applies(const History& history) const override {
    return claimed::read(history.header().raw) == ReadLevel::kSequential &&
           !changes_in_other_words(history);
  }
  Result<void> accepts(const History& history) const override { return key_events_fit(history); }

  Verdict check(const History& history, const Budget& budget) const override {
    const KeyEvents events(history, Absence::kRead);
    std::vector<SessionEvents> by_key;
    int64_t reads = 0;
    for (const KeyTrack& track : events.keys())
      for (const SessionEvent& e : by_key.emplace_back(session_events(history, track)))
        reads += e.is_read() && e.event->value != history.header().initial_of(e.key);
    SessionCheck check(history, budget);
    Verdict verdict{.name = "sequential", .safety = check.decide(by_key)};
    verdict.counts = {{"reads of written values", reads}};
    if (verdict.safety == Safety::kInvalid) {
      verdict.reason = "the operations are not sequentially consistent";
      verdict.witness = check.witness();
      verdict.facts.emplace_back(
          fact::kRestsOn,
          "assumes that each process is one session, and that failed writes had no effect");
    } else if (verdict.safety == Safety::kUnknown || events.lists_without_absence() > 0) {
      verdict.safety = Safety::kUnknown;
      verdict.reason = "sequential consistency was not decided within the search limits";
      verdict.facts.emplace_back(fact::kRemedy,
                                 "ordered version tokens, or fewer clients: `--concurrency 5`");
    } else if (reads == 0) {
      nothing_judged("no read returned a written value", "successful reads and writes",
                     "a longer run: `--time-limit 60s`", verdict);
    } else {
      verdict.reason = "one order of all operations explains " + counted(reads, "read", "reads") +
                       " of written values";
    }
    return verdict;
  }
};

}  // namespace
}  // namespace assay::sequential

const assay::Checker& assay::sequential_checker() {
  static const sequential::SequentialChecker checker;
  return checker;
}
