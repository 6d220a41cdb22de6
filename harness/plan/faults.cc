#include "harness/plan/faults.h"

#include <algorithm>

#include "checkers/history/formatting.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/capabilities.h"
#include "harness/plan/settings.h"
#include "nemesis/messages.h"
#include "nemesis/own.h"
#include "nemesis/registry.h"
#include "nemesis/victims.h"

namespace assay {
namespace {

Result<PlannedFault> look_up_fault(const Plan& plan, const FaultSpec& fault) {
  std::vector<const Nemesis*> known = all_nemeses();
  for (const auto& own : plan.own_faults) {
    // Descriptions may have used these names before they were built in.
    for (const std::string_view later : std::initializer_list<std::string_view>{
             kMembershipFault, kUpgradeFault, kCorruptionFault, kMessagesFault, kDiskDelayFault})
      if (own->kind() == later) std::erase(known, find_nemesis(later));
    known.push_back(own.get());
  }
  const auto found = std::find_if(known.begin(), known.end(),
                                  [&](const Nemesis* n) { return n->kind() == fault.kind; });
  if (found == known.end()) {
    return unknown_name("nemesis", fault.kind, "none, " + names_of(known, [](const Nemesis* n) {
                                                 return std::string(n->kind());
                                               }));
  }
  const Nemesis* nemesis = *found;
  const auto shapes = nemesis->shapes();
  for (const std::string& shape : fault.shapes) {
    if (nemesis->takes_nodes() && listed_nodes(shape, plan.layout.nodes)) continue;
    if (std::find(shapes.begin(), shapes.end(), shape) == shapes.end()) {
      return unknown_name("mode or node selector for " + fault.kind, shape,
                          names_of(shapes, [](std::string_view s) { return std::string(s); }));
    }
  }
  auto settings = fault_settings_of(plan.spec, *nemesis);
  if (!settings) return settings.error();
  return PlannedFault{nemesis, fault.shapes, std::move(*settings)};
}

// What a proxy does to a link it does to bytes.
Result<void> of_bytes(const PlannedFault& fault) {
  if (fault.nemesis->kind() != "delay") return {};
  for (const auto& [name, off] : {std::pair("reorder", "false"), std::pair("duplicate", "0")}) {
    const auto set = fault.settings.find(name);
    if (set == fault.settings.end() || set->second == off) continue;
    return input_error(
        "delay." + std::string(name) + ": expected " + off +
        " with --net loopback, whose proxies forward ordered byte streams, found \"" + set->second +
        "\"");
  }
  return {};
}

std::string why_not_possible(const Plan& plan, const Powers& powers, const Nemesis& nemesis) {
  for (const std::string_view kind : {nemesis.kind(), nemesis.node_fault()})
    if (const auto absent = powers.absent.find(std::string(kind)); absent != powers.absent.end())
      return absent->second;
  if (plan.in_process) return "the target " + plan.spec.target + " has no nodes";
  if (!plan.starts_nodes) return plan.spec.target + " starts no nodes";
  if (plan.layout.nodes.size() == 1) return "a single node has no links to other nodes";
  return "there is no network between the nodes with --net host";
}

Result<void> check_message_types(const Plan& plan, const MessageRule& rule) {
  const auto known = simulated_program(plan).message_types();
  for (const std::string& type : rule.types) {
    if (std::ranges::count(known, type) > 0) continue;
    return input_error(fmt::format("messages.type: expected all{}{}, found {:?}",
                                   known.empty() ? "" : ", or some of ", fmt::join(known, ", "),
                                   type));
  }
  return {};
}

Result<void> check_message_step(const Plan& plan, const Value& step) {
  if (const Powers powers = powers_of(plan); !powers.messages)
    return input_error("message faults are not possible: " +
                       why_not_possible(plan, powers, messages_nemesis()));
  if (step["nemesis"] != Value(kMessagesFault)) return {};
  const auto rule = read_message_step(step);
  return rule ? check_message_types(plan, *rule) : rule.error();
}

}  // namespace

Result<void> plan_faults(Plan& plan, bool chosen) {
  const Powers powers = powers_of(plan);
  const bool survives_kills = plan.in_process || plan.target->claims().durable != "none";
  if (!plan.spec.nemesis) plan.spec.nemesis = {{"partition", {}}, {"pause", {}}, {"kill", {}}};
  for (OwnFault& own : plan.target->custom_faults().faults())
    plan.own_faults.push_back(own_nemesis(std::move(own)));
  std::vector<FaultSpec> used;
  for (const FaultSpec& asked : *plan.spec.nemesis) {
    auto fault = look_up_fault(plan, asked);
    if (!fault) return fault.error();
    if (plan.has_proxies()) {
      if (auto possible = of_bytes(*fault); !possible) return possible.error();
    }
    if (!chosen && asked.kind == "kill" && !survives_kills) {
      plan.not_tested.push_back(
          "kill: the target " + plan.spec.target +
          " does not claim to keep its data (use --nemesis kill to test it anyway)");
      continue;
    }
    if (fault->nemesis->available(powers)) {
      if (fault->nemesis == &messages_nemesis()) {
        if (auto known = check_message_types(plan, *read_message_rule(fault->settings)); !known)
          return known;
      }
      used.push_back(asked);
      plan.faults.push_back(*fault);
      continue;
    }
    const std::string why = why_not_possible(plan, powers, *fault->nemesis);
    if (chosen) return input_error("the nemesis \"" + asked.kind + "\" is not possible: " + why);
    plan.not_tested.push_back(asked.kind + ": " + why);
  }
  plan.spec.nemesis = used;
  for (const auto& [path, value] : plan.spec.set) {
    const std::string kind = path.substr(0, path.find('.'));
    if (find_nemesis(kind) != nullptr && kind != plan.target->name() &&
        std::none_of(used.begin(), used.end(), [&](const auto& f) { return f.kind == kind; }))
      return input_error(
          fmt::format("the setting {} has no effect: --nemesis does not include {}", path, kind));
  }
  for (const auto& own : plan.own_faults) {
    const std::string kind(own->kind());
    if (std::none_of(used.begin(), used.end(), [&](const auto& f) { return f.kind == kind; }))
      plan.not_tested.push_back(kind + " (custom fault): not selected with --nemesis");
  }
  return {};
}

Result<void> check_message_steps(const Plan& plan) {
  if (!plan.spec.script.is_array()) return {};
  int number = 0;
  for (const Value& step : plan.spec.script.as_array()) {
    ++number;
    if (!step.text_or("nemesis", "").ends_with(kMessagesFault)) continue;
    if (auto checked = check_message_step(plan, step); !checked)
      return input_error(fmt::format("script step {}: {}", number, checked.error().message));
  }
  return {};
}

}  // namespace assay
