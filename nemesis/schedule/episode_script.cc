#include "nemesis/schedule/episode_script.h"

#include <algorithm>
#include <set>

#include "checkers/history/formatting.h"
#include "targets/api/log_pattern.h"
#include "workloads/gen/script_words.h"

namespace assay {
namespace {

constexpr Nanos kStepTimeMax = seconds(600);
constexpr int kStepWritesMax = 1'000'000;

struct VerbForm {
  StepVerb verb;
  std::string_view member, word;
  std::vector<std::string_view> members;  // further ones
  std::string_view required;
};

const std::vector<VerbForm>& verb_forms() {
  using enum StepVerb;
  static const std::vector<VerbForm> forms = {
      {kBegin,
       "nemesis",
       "begin",
       {"fault", "node", "from", "to", "shape", "set", "log", "by", "for", "after", "async"},
       "fault"},
      {kEnd, "nemesis", "end", {"fault", "node", "log", "by", "for", "after", "async"}, "fault"},
      {kAwaitServed, "wait", "served"},
      {kAwaitWrites, "wait", "writes", {"count"}, "count"},
      {kAwaitElection, "wait", "election", {"node"}},
      {kAwaitLeader, "wait", "leader", {"node"}},
      {kAwaitAnswers, "wait", "answers"},
      {kAwaitTime, "wait", "time", {"for"}, "for"},
      {kAwaitRecovered, "wait", "recovered"},
      {kBurst, "load", "burst"},
      {kNormalLoad, "load", "normal"},
      {kReads, "load", "reads", {"node"}, "node"},
      {kOnlyReads, "load", "only-reads", {"node"}, "node"}};
  return forms;
}

constexpr std::pair<std::string_view, std::string EpisodeStep::*> kStepTexts[] = {
    {"fault", &EpisodeStep::fault}, {"node", &EpisodeStep::node},   {"from", &EpisodeStep::from},
    {"to", &EpisodeStep::to},       {"shape", &EpisodeStep::shape}, {"log", &EpisodeStep::log},
    {"by", &EpisodeStep::by}};
constexpr std::pair<std::string_view, Nanos EpisodeStep::*> kStepTimes[] = {
    {"for", &EpisodeStep::span}, {"after", &EpisodeStep::after}};

Error wrong_member(const Value& item, std::string_view name, std::string_view expected) {
  return input_error(fmt::format("{:?}: expected {}, found {:.80}", name, expected,
                                 item[name].is_null() ? "nothing" : item[name].to_json()));
}

// Words such as "kill" and "heal" are short for "begin" and "end" of their fault.
Value spelled_out(const Value& item) {
  const NemesisWord* word = find_nemesis_word(item.text_or("nemesis", ""));
  if (word == nullptr || word->arguments != FaultStepArguments::kNone) return item;
  Value::Object members{{Symbol("nemesis"), word->starts ? "begin" : "end"},
                        {Symbol("fault"), word->kind}};
  for (const auto& member : item.as_object()) {
    if (member.first == members[1].first) return item;
    if (member.first != members[0].first) members.push_back(member);
  }
  return Value::object(std::move(members));
}

Result<const VerbForm*> form_of_step(const Value& item) {
  std::vector<std::string_view> words;
  std::string_view member;
  for (const VerbForm& form : verb_forms()) {
    if (item[form.member].is_null()) continue;
    if (item[form.member] == Value(form.word)) return &form;
    member = form.member;
    words.push_back(form.word);
  }
  if (!words.empty())
    return wrong_member(item, member, fmt::format("one of {}", fmt::join(words, ", ")));
  return input_error(fmt::format(
      R"(expected "nemesis", "wait" or "load" (for operations, use --workload script), found {:.80})",
      item.to_json()));
}

Result<void> read_step_member(const Value& item, std::string_view name, EpisodeStep& step) {
  const Value& value = item[name];
  for (const auto& [known, text] : kStepTexts)
    if (name == known && (step.*text = item.text_or(name, "")).empty())
      return wrong_member(item, name, "a string that is not empty");
  for (const auto& [known, time] : kStepTimes) {
    if (name != known) continue;
    const auto span = parse_duration(item.text_or(name, ""));
    if (!span || *span < Nanos{} || *span > kStepTimeMax)
      return wrong_member(item, name, "a duration of up to 10m, such as 40ms");
    step.*time = *span;
  }
  if (name == "async") {
    if (!value.is_bool()) return wrong_member(item, name, "true or false");
    step.async = value.as_bool();
  } else if (name == "count") {
    if (!value.is_int() || value.as_int() < 1 || value.as_int() > kStepWritesMax)
      return wrong_member(item, name, fmt::format("1 to {}", kStepWritesMax));
    step.count = static_cast<int>(value.as_int());
  } else if (name == "set") {
    if (!value.is_object()) return wrong_member(item, name, "an object of the fault's options");
    for (const auto& [option, given] : value.as_object())
      step.set[std::string(option.text())] =
          given.is_string() ? std::string(given.as_text()) : given.to_json();
  }
  return {};
}

Result<EpisodeStep> read_episode_step(const Value& item) {
  const auto found = form_of_step(item);
  if (!found) return found.error();
  const VerbForm& form = **found;
  EpisodeStep step{form.verb};
  for (const auto& [name, value] : item.as_object()) {
    if (name.text() != form.member && std::ranges::count(form.members, name.text()) == 0)
      return input_error(fmt::format("expected only the members {}{}{}, found {:.80?}", form.member,
                                     form.members.empty() ? "" : ", ",
                                     fmt::join(form.members, ", "), name.text()));
    if (auto read = read_step_member(item, name.text(), step); !read) return read.error();
  }
  if (auto read = read_step_member(item, form.required, step); !read) return read.error();
  const bool awaits_line = !step.log.empty() || !step.by.empty() || step.span > Nanos{};
  if (step.is_fault() && awaits_line && masked_line(step.log).empty())
    return wrong_member(item, "log", "part of a log line, with an ASCII word that has no digit");
  const int aims = !step.node.empty() + !step.shape.empty() + !step.from.empty();
  if (step.verb == StepVerb::kBegin && (aims != 1 || step.from.empty() != step.to.empty()))
    return input_error(fmt::format(
        R"(expected either "node", "shape", or "from" with "to", found {:.120})", item.to_json()));
  return step;
}

Value episode_step_to_value(const EpisodeStep& step) {
  const VerbForm& form = *std::ranges::find(verb_forms(), step.verb, &VerbForm::verb);
  Value::Object members{{Symbol(form.member), form.word}}, options;
  for (const auto& [name, text] : kStepTexts)
    if (!(step.*text).empty()) members.emplace_back(Symbol(name), step.*text);
  for (const auto& [name, time] : kStepTimes)
    if (to_ms(step.*time) > 0 || name == form.required)
      members.emplace_back(Symbol(name), fmt::format("{}ms", to_ms(step.*time)));
  for (const auto& [name, value] : step.set) options.emplace_back(Symbol(name), value);
  if (!options.empty()) members.emplace_back(Symbol("set"), Value::object(std::move(options)));
  if (step.count > 0) members.emplace_back(Symbol("count"), step.count);
  if (step.async) members.emplace_back(Symbol("async"), true);
  return Value::object(std::move(members));
}

// A heal ends all faults of its kind, so only one can be in force.
Result<void> follow_open_faults(const EpisodeStep& step, std::set<std::string>& open) {
  if (step.verb == StepVerb::kAwaitRecovered) open.clear();
  if (step.verb == StepVerb::kBegin && !open.insert(step.fault).second)
    return input_error(fmt::format(
        "expected an end of {:.80?} first (or join the nodes with +), found a second begin",
        step.fault));
  if (step.verb == StepVerb::kEnd && open.erase(step.fault) == 0)
    return input_error(
        fmt::format("expected a fault that has begun ({:.200}), found {:.80?}",
                    open.empty() ? "none has" : fmt::to_string(fmt::join(open, ", ")), step.fault));
  return {};
}

}  // namespace

Result<std::vector<EpisodeScript>> read_episodes(
    const Value& script, const std::function<Result<void>(const EpisodeStep&)>& check) {
  std::vector<EpisodeScript> episodes(1);
  std::set<std::string> open;
  bool has_fault = false;
  for (size_t i = 0; script.is_array() && i < script.as_array().size(); ++i) {
    const auto step = read_episode_step(spelled_out(script.as_array()[i]));
    Result<void> checked = step ? follow_open_faults(*step, open) : step.error();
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

Value episodes_to_value(const std::vector<EpisodeScript>& episodes) {
  Value::Array steps;
  for (const EpisodeScript& episode : episodes) {
    if (!steps.empty()) steps.push_back(episode_step_to_value({StepVerb::kAwaitRecovered}));
    std::ranges::transform(episode, std::back_inserter(steps), episode_step_to_value);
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
