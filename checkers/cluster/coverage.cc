// coverage: which situations a paced run reached, and how fast the store recovered.
// A run whose faults stopped because the store did not recover is at best vacuous.
//
// The header's "sequences" names the fault sequences that the run could use. After each fault or
// sequence the observer records an "episode": {"name", "reached", "failover", "recovery"}, times in
// nanoseconds and absent where they were not observed.
//
// Each child of the verdict is an enumerated space, such as the header's "partitions". Certificates
// sum and show every child, whatever its name.
#include <algorithm>
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/claims/goals.h"
#include "checkers/cluster/crash_points.h"
#include "checkers/cluster/shortfall.h"
#include "checkers/history/episode_lines.h"
#include "checkers/history/spaces.h"
#include "checkers/history/stalls.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/facts.h"

namespace assay {
namespace {

void add_episode_times(const std::vector<Value>& episodes, const char* name, Verdict& verdict) {
  std::vector<Nanos> times;
  for (const Value& episode : episodes)
    if (episode[name].is_int()) times.push_back(Nanos{episode[name].as_int()});
  if (times.empty()) return;
  std::sort(times.begin(), times.end());
  verdict.facts.emplace_back(
      fmt::format("{} time", name),
      fmt::format("median {}, max {}, count {}", format_duration(times[times.size() / 2]),
                  format_duration(times.back()), times.size()));
}

using ItemCounts = std::vector<std::pair<std::string, int64_t>>;

// For each of `names`, the episodes of that name that reached their situation.
ItemCounts times_reached(const Value& names, const std::vector<Value>& episodes) {
  ItemCounts counts;
  if (!names.is_array()) return counts;
  for (const Value& name : names.as_array()) {
    if (!name.is_string()) continue;
    counts.emplace_back(name.as_text(), std::ranges::count_if(episodes, [&](const Value& episode) {
                          return episode["name"] == name && episode.bool_or("reached", false);
                        }));
  }
  return counts;
}

// `name` is a plural. `counts` has every known item, with 0 for one that was not covered.
void add_space(std::string name, ItemCounts counts, Verdict& verdict) {
  if (counts.empty()) return;
  const auto covered =
      std::ranges::count_if(counts, [](const auto& item) { return item.second > 0; });
  std::string reason = fmt::format("{} of {} {}", covered, counts.size(), name);
  verdict.children.push_back(
      {.name = std::move(name), .reason = std::move(reason), .counts = std::move(counts)});
}

// For each kind of log line that was learnt or named, the faults that it triggered.
ItemCounts log_moment_counts(const History& history, const std::vector<Value>& episodes) {
  std::map<std::string, int64_t> counts;
  for (const Value& episode : episodes)
    for (const auto& [pattern, none] : times_reached(episode["moments"], {})) counts[pattern];
  for (const NemesisOp& op : history.nemesis())
    if (const Value& pattern = op.invocation.value["log"]; pattern.is_string())
      ++counts[std::string(pattern.as_text())];
  return {counts.begin(), counts.end()};
}

void add_stalled_functions(const History& history, Verdict& verdict) {
  std::map<std::string, int64_t> counts;
  for (const RecordedStall& stall : thread_stalls(history)) ++counts[stall.function];
  if (counts.empty()) return;
  add_space(kStallSpace, {counts.begin(), counts.end()}, verdict);
  verdict.children.back().reason = fmt::format("{} {}", counts.size(), kStallSpace);
}

// Non-vacuity has stricter rules for the goals of single faults.
void check_goals(const Value& goals, const std::vector<Value>& episodes, Verdict& verdict) {
  for (const auto& [text, need] : goals.as_object()) {
    const auto id = parse_item_id(text.text());
    if (!id || id->kind != ItemKind::kSituation) continue;
    GoalTally tally;
    std::string_view why;
    for (const Value& episode : episodes) {
      if (!episode[kGoals].is_array() ||
          std::ranges::count(episode[kGoals].as_array(), Value(text.text())) == 0)
        continue;
      // No store is at fault for an action that is too short to hit.
      tally.add(episode.bool_or("reached", false) || episode.bool_or(kTooLate, false));
      why = episode.text_or("missed",
                            "a fault had no effect, or an action or the writes did not succeed");
    }
    const auto is = [&given = need](GoalNeed one) {
      return given == Value(kGoalNeedNames[static_cast<size_t>(one)]);
    };
    if (tally.achieved > 0 || is(GoalNeed::kIfTime) ||
        (is(GoalNeed::kRequired) && tally.attempted > 0))
      continue;
    verdict.safety = Safety::kVacuous;
    verdict.reason = tally.attempted == 0
                         ? "the run ended before it attempted " + id->name
                         : fmt::format("the run did not reach {}: {}", id->name, why);
    verdict.facts.emplace_back(
        fact::kRemedy, tally.attempted == 0 ? "no `--max-faults`, or a longer `--deadline`"
                                            : "compare the scenario's steps with the nodes' logs");
    return;
  }
}

void add_drawn_episodes(const History& history, const std::vector<Value>& episodes,
                        Verdict& verdict) {
  const Value& names = history.header().raw[kEpisodePairs];
  if (!names.is_array()) return;
  const ItemCounts pairs = times_reached(names, episodes);
  add_space(kPairSpace, pairs, verdict);
  add_space(kMomentSpace, log_moment_counts(history, episodes), verdict);
  std::vector<std::string> missed;
  for (const auto& [pair, times] : pairs) {
    const auto was_late = [&name = pair](const Value& episode) {
      return episode["name"] == Value(name) && episode.bool_or(kTooLate, false);
    };
    if (times == 0)
      missed.push_back(
          pair + (std::ranges::any_of(episodes, was_late) ? " (the action ended first)" : ""));
  }
  if (!missed.empty())
    verdict.facts.emplace_back(
        fact::kNotTested,
        fmt::format("combinations of faults not reached: {}", fmt::join(missed, ", ")));
  if (!pairs.empty()) {
    if (verdict.counts.empty()) verdict.reason = "the run used generated scenarios";
    return;
  }
  const int64_t complete = times_reached(Value::array({kScriptedEpisode}), episodes)[0].second;
  verdict.reason = fmt::format("scenarios of the script that ran as written: {}", complete);
  if (complete == 0) verdict.safety = Safety::kVacuous;  // the rule of histories without goals
}

void note_rate_limit(const History& history, Verdict& verdict) {
  for (const auto& [line, position] : history.observations()) {
    if (line.f.text() != kRateLimitLine) continue;
    const std::string text = fmt::format(
        "{} operations per second: the healthy store served {}, so the load was lowered to {}",
        line.value.int_or("asked", 0), line.value.int_or("served", 0),
        line.value.int_or("limit", 0));
    verdict.facts.insert(verdict.facts.end(),
                         {{kRateLimitLine, text}, {std::string(fact::kNotTested), text}});
  }
}

class Coverage final : public Checker {
 public:
  std::string_view name() const override { return "coverage"; }
  std::string_view summary() const override {
    return "counts the scenarios that the run reached; failover and recovery times";
  }
  bool applies(const History& history) const override {
    return history.header().raw["sequences"].is_array();
  }

  Verdict check(const History& history, const Budget&) const override {
    Verdict verdict{.name = "coverage", .reason = "the run used no named scenarios"};
    if (history.size() == 0) verdict.safety = Safety::kVacuous;
    if (!applies(history)) return verdict;
    note_rate_limit(history, verdict);
    std::vector<Value> episodes;
    for (const Observation& observation : history.observations())
      if (observation.op.f.text() == "episode") episodes.push_back(observation.op.value);
    std::vector<std::string_view> missed;
    verdict.counts = times_reached(history.header().raw["sequences"], episodes);
    for (const auto& [sequence, times] : verdict.counts)
      if (times == 0) missed.push_back(sequence);
    add_space("partitions", times_reached(history.header().raw["partitions"], episodes), verdict);
    add_space(kCrashPointSpace, crash_point_counts(history), verdict);
    add_space(kFailedCallSpace, failed_call_counts(history), verdict);
    add_stalled_functions(history, verdict);
    if (const size_t all = verdict.counts.size(); all > 0)
      verdict.reason = fmt::format("{} of {} scenarios reached", all - missed.size(), all);
    if (!missed.empty())
      verdict.facts.emplace_back(fact::kNotTested,
                                 fmt::format("scenarios not reached: {}", fmt::join(missed, ", ")));
    add_drawn_episodes(history, episodes, verdict);
    if (const Value& goals = history.header().raw[kGoals]; goals.is_object())
      check_goals(goals, episodes, verdict);
    if (!episodes.empty() && !episodes.back()["recovery"].is_int()) {
      verdict.safety = Safety::kVacuous;
      verdict.reason = fmt::format("faults stopped because the store did not recover from {}",
                                   episodes.back().text_or("name", "one"));
      const size_t facts = verdict.facts.size();
      for (const std::string& node : history.header().nodes)
        advise_on_slow_return(history, Symbol(node), verdict);
      if (verdict.facts.size() > facts)
        verdict.reason += " in time";
      else
        verdict.facts.emplace_back(fact::kRemedy,
                                   "check the node logs in nodes/; if the store may take that "
                                   "long, raise `--recovery-time` or `claims.rejoin_time`");
    }
    add_episode_times(episodes, "failover", verdict);
    add_episode_times(episodes, "recovery", verdict);
    return verdict;
  }
};

}  // namespace

const Checker& coverage_checker() {
  static const Coverage checker;
  return checker;
}

}  // namespace assay
