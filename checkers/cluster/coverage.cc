// coverage: which situations a paced run reached, and how fast the store recovered.
// A run whose faults stopped because the store did not recover is at best vacuous.
//
// The header's "sequences" names the fault sequences that the run could use. After each fault or
// sequence the observer records an "episode": {"name", "reached", "failover", "recovery"}, times in
// nanoseconds and absent where they were not observed.
#include <algorithm>

#include "checkers/facts.h"
#include "checkers/history/formatting.h"
#include "checkers/registry.h"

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

class Coverage final : public Checker {
 public:
  std::string_view name() const override { return "coverage"; }
  std::string_view summary() const override {
    return "counts the situations that fault sequences reached; failover and recovery times";
  }
  bool applies(const History& history) const override {
    return history.header().raw["sequences"].is_array();
  }

  Verdict check(const History& history, const Budget&) const override {
    Verdict verdict{.name = "coverage", .reason = "the run used no fault sequences"};
    if (history.size() == 0) verdict.safety = Safety::kVacuous;
    if (!applies(history)) return verdict;
    std::vector<Value> episodes;
    for (const Observation& observation : history.observations())
      if (observation.op.f.text() == "episode") episodes.push_back(observation.op.value);
    std::vector<std::string_view> missed;
    for (const Value& sequence : history.header().raw["sequences"].as_array()) {
      if (!sequence.is_string()) continue;
      const int64_t times = std::ranges::count_if(episodes, [&](const Value& episode) {
        return episode["name"] == sequence && episode.bool_or("reached", false);
      });
      verdict.counts.emplace_back(sequence.as_text(), times);
      if (times == 0) missed.push_back(sequence.as_text());
    }
    if (const size_t all = verdict.counts.size(); all > 0)
      verdict.reason = fmt::format("{} of {} situations reached", all - missed.size(), all);
    if (!missed.empty())
      verdict.facts.emplace_back(
          fact::kNotTested, fmt::format("situations not reached: {}", fmt::join(missed, ", ")));
    if (!episodes.empty() && !episodes.back()["recovery"].is_int()) {
      verdict.safety = Safety::kVacuous;
      verdict.reason = fmt::format("faults stopped because the store did not recover from {}",
                                   episodes.back().text_or("name", "one"));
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
