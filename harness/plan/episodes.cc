#include "harness/plan/episodes.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/plan/capabilities.h"
#include "harness/plan/faults.h"
#include "nemesis/schedule/node_roles.h"

namespace assay {
namespace {

// A variant does not replace an option that the user has set.
EpisodeFault episode_fault(const Plan& plan, const PlannedFault& planned) {
  const Nemesis& nemesis = *planned.nemesis;
  EpisodeFault fault{&nemesis, planned.shapes, nemesis.variants(fault_site(plan)), planned.reach,
                     true};
  if (planned.shapes.empty())
    for (const std::string_view shape : nemesis.deck()) fault.shapes.emplace_back(shape);
  std::erase_if(fault.variants, [&](const FaultSettings& variant) {
    return std::ranges::any_of(
        variant, [&](const auto& option) { return planned.settings.contains(option.first); });
  });
  return fault;
}

bool has_fault(const TestSpec& spec, const std::string& kind) {
  return kind == kAnyFault ||
         (spec.nemesis && std::ranges::count(*spec.nemesis, kind, &FaultSpec::kind) > 0);
}

Result<void> add_pairs(const Plan& plan, const std::string& entry, EpisodePlan& episodes) {
  const std::vector<std::string> kinds = kinds_in_pair(entry);
  for (const std::string& kind : kinds)
    if (!has_fault(plan.spec, kind))
      return input_error(
          fmt::format("--episodes: expected all, none, a fault of --nemesis ({}) or two joined by "
                      "+, found {:.80?}",
                      spec_to_value(plan.spec).text_or("nemesis", ""), entry));
  const auto is = [&](size_t fault, const std::string& kind) {
    return kind == kAnyFault || episodes.faults[fault].kind() == kind;
  };
  bool is_possible = false;
  for (size_t a = 0; a < episodes.faults.size(); ++a) {
    if (is(a, kinds[0])) episodes.faults[a].only_meets = false;
    for (size_t b = 0; b < episodes.faults.size(); ++b) {
      const bool is_named = kinds.size() == 1 ? is(a, kinds[0]) || is(b, kinds[0])
                                              : is(a, kinds[0]) && is(b, kinds[1]);
      if (!is_named || !may_meet(episodes.faults[a], episodes.faults[b])) continue;
      is_possible = true;
      auto pair = std::ranges::find_if(
          episodes.pairs, [&](const FaultPair& one) { return one.first == a && one.second == b; });
      if (pair == episodes.pairs.end()) pair = episodes.pairs.insert(pair, {a, b});
      pair->is_named |= kinds.front() != kAnyFault || kinds.back() != kAnyFault;
    }
  }
  if (is_possible || kinds.size() == 1 || std::ranges::count(kinds, kAnyFault) > 0) return {};
  return input_error(fmt::format(
      "--episodes: expected two different faults, of which at most one destroys data, found {:?}",
      entry));
}

Result<void> check_step_options(const Plan& plan, const PlannedFault& fault,
                                FaultSettings options) {
  const std::set<std::string> variable = fault.nemesis->step_options(fault_site(plan));
  for (const auto& [name, value] : options)
    if (!variable.contains(name))
      return input_error(fmt::format(
          R"("set": expected an option of {} that can change within a run ({}), found {:.80?})",
          fault.nemesis->kind(),
          variable.empty() ? "it has none" : fmt::to_string(fmt::join(variable, ", ")), name));
  options.insert(fault.settings.begin(), fault.settings.end());
  const auto accepted = fault.nemesis->accepts(options);
  return accepted ? fault.nemesis->fits(fault_site(plan), options) : accepted;
}

Result<void> check_episode_step(const Plan& plan, const EpisodePlan& episodes,
                                const EpisodeStep& step) {
  const Topology topology = plan.layout.topology();
  std::vector<std::string> selectors = step.sides;
  selectors.insert(selectors.end(), {step.node, step.from, step.to, step.by});
  for (const std::string& selector : selectors)
    if (const auto group = group_of_selector(selector, topology); !group && !selector.empty())
      return input_error(
          fmt::format("expected {}, found {:.80?}", group.error().message, selector));
  if (step.verb != StepVerb::kBegin) return {};
  const auto fault = std::ranges::find(episodes.faults, step.fault, &EpisodeFault::kind);
  if (!step.shape.empty()) {
    if (auto known = check_shape(plan, *fault->nemesis, step.shape); !known) return known;
  } else if (step.node.empty() ? !fault->strikes_links() : !fault->can_be_aimed()) {
    return input_error(fmt::format("expected {:?} for {}, found {:?}",
                                   fault->can_be_aimed() ? "node" : "shape", step.fault,
                                   step.node.empty() ? "from" : "node"));
  }
  return check_step_options(plan, plan.faults[fault - episodes.faults.begin()], step.set);
}

Result<void> add_scripts(Plan& plan, EpisodePlan& episodes) {
  if (!plan.spec.episodes.empty())
    return input_error("--episodes: expected it or a script, found both");
  auto scripts = read_episodes(plan.spec.script, [&](const EpisodeStep& step) {
    return check_episode_step(plan, episodes, step);
  });
  if (!scripts) return scripts.error();
  episodes.scripts = std::move(*scripts);
  const std::vector<std::string> used = kinds_in_episodes(plan.spec.script);
  for (const EpisodeFault& fault : episodes.faults)
    if (std::ranges::count(used, fault.kind()) == 0)
      plan.not_tested.push_back(fault.kind() + ": no step of the script begins it");
  return {};
}

}  // namespace

std::vector<FaultSpec> faults_of_scripted(const TestSpec& spec) {
  std::vector<FaultSpec> faults = spec.nemesis.value_or(std::vector<FaultSpec>());
  for (const std::string& kind : kinds_in_episodes(spec.script))
    if (std::ranges::count(faults, kind, &FaultSpec::kind) == 0) faults.push_back({kind});
  return faults;
}

std::vector<std::string> kinds_in_pair(const std::string& entry) {
  const size_t plus = entry.find('+');
  if (plus == std::string::npos) return {entry};
  return {entry.substr(0, plus), entry.substr(plus + 1)};
}

void keep_possible_episodes(TestSpec& spec) {
  std::erase_if(spec.alone, [&](const std::string& kind) { return !has_fault(spec, kind); });
  std::erase_if(spec.episodes, [&](const std::string& entry) {
    return !std::ranges::all_of(kinds_in_pair(entry),
                                [&](const std::string& kind) { return has_fault(spec, kind); });
  });
}

Result<EpisodePlan> plan_episodes(Plan& plan) {
  for (const std::string& kind : plan.spec.alone)
    if (kind == kAnyFault || !has_fault(plan.spec, kind))
      return input_error(
          fmt::format("--alone: expected none, or faults of --nemesis ({}), found {:.80?}",
                      spec_to_value(plan.spec).text_or("nemesis", ""), kind));
  if (plan.spec.episodes.empty() && !has_scripted_episodes(plan.spec)) return EpisodePlan();
  EpisodePlan episodes{.covered = plan.spec.covered};
  for (const PlannedFault& fault : plan.faults)
    episodes.faults.push_back(episode_fault(plan, fault));
  if (has_scripted_episodes(plan.spec)) {
    if (auto added = add_scripts(plan, episodes); !added) return added.error();
    return episodes;
  }
  episodes.moments = plan.target->custom_faults().moments();
  for (const std::string& entry : plan.spec.episodes)
    if (auto added = add_pairs(plan, entry, episodes); !added) return added.error();
  // A fault that meets none is tested alone.
  for (size_t i = 0; i < episodes.faults.size(); ++i) {
    EpisodeFault& fault = episodes.faults[i];
    if (!plan.spec.alone.empty())
      fault.only_meets = std::ranges::count(plan.spec.alone, fault.kind()) == 0;
    fault.only_meets &= std::ranges::any_of(
        episodes.pairs, [&](const FaultPair& pair) { return pair.first == i || pair.second == i; });
  }
  return episodes;
}

}  // namespace assay
