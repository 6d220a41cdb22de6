#include "harness/plan/faults.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/unmatched_name.h"
#include "checkers/claims/claims.h"
#include "harness/plan/capabilities.h"
#include "harness/plan/episodes.h"
#include "harness/plan/settings.h"
#include "nemesis/aim.h"
#include "nemesis/faults/messages.h"
#include "nemesis/faults/own.h"
#include "nemesis/schedule/script.h"
#include "nemesis/selection.h"
#include "nemesis/victims.h"
#include "workloads/gen/script_step.h"

namespace assay {
namespace {

std::string known_fault_names(const Plan& plan) {
  std::vector<const Nemesis*> known = all_nemeses();
  std::erase_if(known,
                [&](const Nemesis* n) { return find_nemesis(n->kind(), plan.own_faults) != n; });
  for (const auto& own : plan.own_faults) known.push_back(own.get());
  return names_of(known, [](const Nemesis* n) { return std::string(n->kind()); });
}

Result<void> check_reach(const Topology& topology, const Nemesis& nemesis, int node) {
  const NodeGroup& group = topology[topology.group_of(node)];
  if (nemesis.reach().covers(group)) return {};
  return input_error(
      fmt::format("expected nodes that this fault applies to, found {} of the {} group {}",
                  topology.nodes()[node].text(), to_string(group.type), group.name));
}

Result<PlannedFault> look_up_fault(const Plan& plan, const FaultSpec& fault) {
  const Nemesis* nemesis = find_nemesis(fault.kind, plan.own_faults);
  if (nemesis == nullptr) {
    std::vector<std::string> kinds;
    for (const Nemesis* one : all_nemeses()) kinds.emplace_back(one->kind());
    return input_error(fmt::format("unknown nemesis \"{}\"{}: expected one of none, {}", fault.kind,
                                   did_you_mean(fault.kind, kinds), known_fault_names(plan)));
  }
  for (const std::string& shape : fault.shapes)
    if (auto known = check_shape(plan, *nemesis, shape); !known) return known.error();
  auto settings = fault_settings_of(plan.spec, *nemesis);
  if (!settings) return settings.error();
  return PlannedFault{nemesis, fault.shapes, std::move(*settings), reach_in(plan, *nemesis)};
}

std::string why_not_possible(const Plan& plan, const Powers& powers, const Nemesis& nemesis) {
  for (const std::string_view kind : {nemesis.kind(), nemesis.node_fault()})
    if (const auto absent = powers.absent.find(std::string(kind)); absent != powers.absent.end())
      return absent->second;
  if (plan.in_process) return "the target " + plan.spec.target + " has no nodes";
  if (!plan.starts_nodes) return plan.spec.target + " starts no nodes";
  if (plan.layout.nodes.size() == 1) return "a single node has no links to other nodes";
  if (plan.shares_hosts())
    return fmt::format("network faults need a host for each of the {} nodes, and {} lists {}",
                       plan.layout.nodes.size(), plan.spec.hosts, plan.hosts.size());
  return "there is no network between the nodes with --net host";
}

// A node's data folder lies on one file system.
Result<void> check_one_file_system(const Plan& plan, const Claims& claims) {
  std::map<std::string, std::string> users;
  for (const PlannedFault& fault : plan.cluster_faults)
    for (const NodeFault& prepared : fault.nemesis->prepared(fault.settings, claims))
      if (const auto type = prepared.settings.find("filesystem"); type != prepared.settings.end())
        users.emplace(type->second, fmt::format("{} on {}", prepared.kind, type->second));
  if (users.size() < 2) return {};
  return input_error(
      fmt::format("--nemesis: expected faults that use one file system, found {} and {}",
                  users.begin()->second, users.rbegin()->second));
}

Result<void> check_fault_step(const Plan& plan, const Value& step) {
  const auto read = read_script_step(step);
  if (!read || !read->is_fault()) return {};
  const bool starts = read->verb == StepVerb::kBegin;
  const Nemesis* named = nemesis_of_step(step, plan.own_faults);
  if (named == nullptr) return wrong_member(step, "fault", "one of " + known_fault_names(plan));
  const Nemesis& nemesis = *named;
  if (!EpisodeFault{.nemesis = named, .reach = nemesis.reach()}.can_be_aimed())
    return wrong_member(step, "fault", "it only in a scenario, beside another workload");
  if (nemesis.takes_nodes() ? starts && read->node.empty() : !read->node.empty())
    return wrong_member(step, "node",
                        nemesis.takes_nodes() ? "a node" : "none for a fault of links");
  if (!read->sides.empty() && !nemesis.traits().cuts_off())
    return wrong_member(step, "sides", "none but for a split");
  if (const Topology topology = plan.layout.topology(); step["node"].is_string())
    return check_reach(topology, nemesis, topology.index_of(step["node"].as_symbol()));
  if (plan.shares_hosts() && !nemesis.available(powers_of(plan)))
    return input_error(why_not_possible(plan, powers_of(plan), nemesis));
  if (nemesis.traits().effect != FaultEffect::kMessages) return nemesis.accepts(read->set);
  if (const Powers powers = powers_of(plan); !nemesis.available(powers))
    return input_error("message faults are not possible: " +
                       why_not_possible(plan, powers, nemesis));
  if (!starts) return {};
  if (step["action"] == Value("delay") && step["by"].is_null())
    return input_error(R"(missing "by")");
  const auto rule = read_message_step(step);
  return rule ? check_message_types(fault_site(plan), *rule) : rule.error();
}

// The nodes are prepared for them, but only the steps begin them.
Result<void> add_faults_of_script(Plan& plan) {
  for (const Nemesis* nemesis : nemeses_in_script(plan.spec.script, plan.own_faults)) {
    if (ScriptNemesis::executes(*nemesis) ||
        std::ranges::count(plan.faults, nemesis, &PlannedFault::nemesis) > 0)
      continue;
    const auto fault = look_up_fault(plan, {std::string(nemesis->kind())});
    if (!fault) return fault.error();
    if (auto fits = nemesis->fits(fault_site(plan), fault->settings); !fits) return fits;
    if (const Powers powers = powers_of(plan); !nemesis->available(powers))
      return input_error(fmt::format("the script's {:?} is not possible: {}", nemesis->kind(),
                                     why_not_possible(plan, powers, *nemesis)));
    plan.cluster_faults.push_back(*fault);
  }
  return {};
}

}  // namespace

Result<void> check_shape(const Plan& plan, const Nemesis& nemesis, const std::string& shape) {
  const Topology topology = plan.layout.topology();
  const auto wrong = [&](const std::string& why) {
    return input_error(fmt::format("--nemesis {}: {}", nemesis.kind(), why));
  };
  if (const auto nodes = listed_nodes(shape, plan.layout.nodes); nodes && nemesis.takes_nodes()) {
    for (const int node : *nodes)
      if (auto reached = check_reach(topology, nemesis, node); !reached)
        return wrong(reached.error().message);
    return {};
  }
  if (nemesis.reach().last_type == GroupType::kExternal && shape.find('/') != std::string::npos) {
    if (links_between_sides(shape, topology)) return {};
    return wrong(
        fmt::format("expected SIDE/SIDE, each of other nodes or groups joined by + (assay run "
                    "--plan lists the groups), found {:?}",
                    shape));
  }
  const auto within = shape_within_group(shape, topology, reach_in(plan, nemesis));
  if (!within) return wrong(within.error().message);
  auto shapes = nemesis.shapes();
  if (*within != shape && nemesis.reach().last_type == GroupType::kExternal &&
      std::ranges::count(shapes, "all") == 0)
    shapes.emplace_back("all");  // its links
  if (std::ranges::count(shapes, *within) > 0) return {};
  return unknown_name(fmt::format("mode or node selector for {}", nemesis.kind()), *within,
                      names_of(shapes, [](std::string_view s) { return std::string(s); }) +
                          (topology.has_groups() ? "; or GROUP.SELECTOR" : ""));
}

Result<void> plan_faults(Plan& plan, bool chosen) {
  const Powers powers = powers_of(plan);
  const FaultSite site = fault_site(plan);
  const Claims claims = plan.target->claims();
  if (has_scripted_episodes(plan.spec)) {
    if (const auto scripts = read_episodes(plan.spec.script); !scripts) return scripts.error();
    plan.spec.nemesis = faults_of_scripted(plan.spec);
    chosen = true;
  } else if (!plan.spec.nemesis) {
    plan.spec.nemesis.emplace();
    for (const Nemesis* nemesis : default_nemeses())
      plan.spec.nemesis->push_back({std::string(nemesis->kind()), {}});
  }
  for (OwnFault& own : plan.target->custom_faults().faults())
    plan.own_faults.push_back(own_nemesis(std::move(own)));
  for (const auto& [kind, messages] : claims.excused_assertions)
    if (find_nemesis(kind, plan.own_faults) == nullptr)
      return unknown_name("fault in claims.excused_assertions", kind, known_fault_names(plan));
  std::vector<FaultSpec> used;
  for (const FaultSpec& asked : *plan.spec.nemesis) {
    auto fault = look_up_fault(plan, asked);
    if (!fault) return fault.error();
    if (auto fits = fault->nemesis->fits(site, fault->settings); !fits) return fits;
    if (!chosen && !plan.in_process && !fault->nemesis->beyond(claims, {}).empty()) {
      plan.not_tested.push_back(
          fmt::format("{0}: the target {1} does not claim to keep its data (use --nemesis {0} to "
                      "test it anyway)",
                      asked.kind, plan.spec.target));
      continue;
    }
    if (fault->nemesis->available(powers)) {
      used.push_back(asked);
      plan.faults.push_back(*fault);
      continue;
    }
    const std::string why = why_not_possible(plan, powers, *fault->nemesis);
    if (chosen) return input_error("the nemesis \"" + asked.kind + "\" is not possible: " + why);
    plan.not_tested.push_back(asked.kind + ": " + why);
  }
  plan.cluster_faults = plan.faults;
  if (auto added = add_faults_of_script(plan); !added) return added;
  if (auto checked = check_one_file_system(plan, claims); !checked) return checked;
  plan.spec.nemesis = used;
  for (const auto& [path, value] : plan.spec.set) {
    const std::string kind = path.substr(0, path.find('.'));
    if (find_nemesis(kind) != nullptr && kind != plan.target->name() &&
        std::ranges::count(plan.cluster_faults, kind,
                           [](const PlannedFault& one) { return one.nemesis->kind(); }) == 0)
      return input_error(
          fmt::format("the setting {} has no effect: --nemesis does not include {}", path, kind));
  }
  for (const auto& own : plan.own_faults) {
    const std::string kind(own->kind());
    if (std::ranges::count(used, kind, &FaultSpec::kind) == 0 &&
        std::ranges::count(nemeses_in_script(plan.spec.script, plan.own_faults), own.get()) == 0)
      plan.not_tested.push_back(fmt::format("{} ({}): not selected with --nemesis", kind,
                                            own->is_action() ? "action" : "custom fault"));
  }
  return {};
}

Result<void> check_fault_steps(const Plan& plan) {
  if (!plan.spec.script.is_array() || has_scripted_episodes(plan.spec)) return {};
  int number = 0;
  for (const Value& step : plan.spec.script.as_array()) {
    ++number;
    if (auto checked = check_fault_step(plan, step); !checked)
      return input_error(fmt::format("script step {}: {}", number, checked.error().message));
  }
  return {};
}

}  // namespace assay
