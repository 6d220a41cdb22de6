#include "nemesis/schedule/episode_script.h"

#include <algorithm>
#include <set>

#include "checkers/base/formatting.h"
#include "nemesis/selection.h"
#include "targets/api/log_pattern.h"

namespace assay {
namespace {

constexpr Nanos kStepTimeMax = seconds(600);

// A fault that strikes further nodes or links with each begin, and keeps no other state.
bool adds_up(const std::string& kind) {
  const Nemesis* nemesis = find_nemesis(kind);
  return std::ranges::count(script_nemeses({}), nemesis) > 0;
}

// `open` has the latest begin of each fault that may be in force.
Result<void> check_in_episode(const Value& item, const EpisodeStep& step,
                              std::map<std::string, EpisodeStep>& open) {
  if (std::max(step.span, step.after) > kStepTimeMax)
    return wrong_member(item, step.span > step.after ? "for" : "after", "a duration of up to 10m");
  if (step.verb == StepVerb::kAwaitRecovered) open.clear();
  if (!step.is_fault())
    return step.async ? wrong_member(item, "async", "false for a wait in a scenario")
                      : Result<void>();
  if ((!step.log.empty() || !step.by.empty() || step.span > Nanos{}) &&
      masked_line(step.log).empty())
    return wrong_member(item, "log", "part of a log line, with an ASCII word that has no digit");
  const auto begun = open.find(step.fault);
  if (step.verb == StepVerb::kBegin) {
    if (begun != open.end() && (!adds_up(step.fault) || begun->second.set != step.set))
      return input_error(fmt::format(
          "expected an end of {:.80?} first (or join the nodes with +), found a second begin",
          step.fault));
    open[step.fault] = step;
    return {};
  }
  if (begun == open.end())
    return input_error(fmt::format("expected a fault that has begun, found {:.80?}", step.fault));
  if (!ends_on_some_nodes(step)) open.erase(begun);
  return {};
}

}  // namespace

Result<std::vector<EpisodeScript>> read_episodes(
    const Value& script, const std::function<Result<void>(const EpisodeStep&)>& check) {
  std::vector<EpisodeScript> episodes(1);
  std::map<std::string, EpisodeStep> open;
  bool has_fault = false;
  for (size_t i = 0; script.is_array() && i < script.as_array().size(); ++i) {
    const auto step = read_script_step(script.as_array()[i]);
    Result<void> checked =
        step ? check_in_episode(script.as_array()[i], *step, open) : step.error();
    if (checked && check) checked = check(*step);
    if (!checked)
      return input_error(fmt::format("script step {}: {}", i + 1, checked.error().message));
    has_fault |= step->is_fault();
    if (step->verb == StepVerb::kAwaitRecovered) {
      episodes.emplace_back();
    } else {
      episodes.back().push_back(*step);
    }
  }
  if (!has_fault) return input_error("script: expected a step that begins a fault, found none");
  std::erase(episodes, EpisodeScript());
  return episodes;
}

bool ends_on_some_nodes(const EpisodeStep& end) {
  return !end.node.empty() && adds_up(end.fault) && find_nemesis(end.fault)->takes_nodes();
}

Value episodes_to_value(const std::vector<EpisodeScript>& episodes) {
  Value::Array steps;
  for (const EpisodeScript& episode : episodes) {
    if (!steps.empty()) steps.push_back(script_step_to_value({StepVerb::kAwaitRecovered}));
    std::ranges::transform(episode, std::back_inserter(steps), script_step_to_value);
  }
  return Value::array(std::move(steps));
}

std::vector<std::string> kinds_in_episodes(const Value& script) {
  std::vector<std::string> kinds;
  const auto read = read_episodes(script, [&](const EpisodeStep& step) -> Result<void> {
    if (step.is_fault() && std::ranges::count(kinds, step.fault) == 0) kinds.push_back(step.fault);
    return {};
  });
  return read ? kinds : std::vector<std::string>();
}

}  // namespace assay
