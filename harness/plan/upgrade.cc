#include "harness/plan/upgrade.h"

#include <algorithm>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/base/settings_reader.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/describe.h"
#include "nemesis/selection.h"

namespace assay {
namespace {

void add_new_paths(std::vector<std::string>& paths, const std::vector<std::string>& more) {
  for (const std::string& path : more)
    if (std::ranges::count(paths, path) == 0) paths.push_back(path);
}

std::string upgrade_prefix() {
  return fmt::format("{}.", standard_nemesis(FaultEffect::kUpgrade).kind());
}

// Applies one `upgrade.OPTION=VALUE`.
Result<void> apply_upgrade_setting(const std::string& option, const std::string& value,
                                   TargetSettings& settings) {
  const auto found = std::ranges::find(settings, option, &TargetSettings::value_type::first);
  if (found != settings.end()) {
    found->second = value;
    return {};
  }
  std::vector<std::string> known;
  for (const auto& other : settings) known.push_back(upgrade_prefix() + other.first);
  return input_error(fmt::format(
      "unknown setting {:?}: expected an option of the target{}{}", upgrade_prefix() + option,
      known.empty() ? ", which has none" : ": ", fmt::join(known, ", ")));
}

Error of_new_version(const Error& error) {
  return {"upgrade: the new version: " + error.message, error.fault};
}

// The groups whose nodes start differently.
Result<std::vector<NodeGroup>> changed_groups(const Target& one, const Target& other,
                                              const Layout& layout) {
  if (other.daemons() == nullptr ||
      groups_to_header(other.daemons()->groups()) != groups_to_header(layout.groups))
    return of_new_version(
        input_error("expected the nodes and groups of the old one, found others"));
  std::vector<NodeGroup> changed;
  for (const Topology topology = layout.topology(); const NodeGroup& group : topology.groups()) {
    if (group.type == GroupType::kExternal) continue;
    if (one.membership_of(group) != nullptr && other.membership_of(group) == nullptr)
      return of_new_version(input_error(R"(expected "membership" as in the old one, found none)"));
    const auto a = one.daemons()->daemon(layout, layout.nodes[group.first]);
    if (!a) return a.error();
    const auto b = other.daemons()->daemon(layout, layout.nodes[group.first]);
    if (!b) return of_new_version(b.error());
    if (a->argv != b->argv || a->env != b->env || a->view.image != b->view.image)
      changed.push_back(group);
  }

  return changed;
}

// A host keeps all uploads in one folder.
Result<void> check_upload_names(const Plan& plan) {
  std::map<std::string, std::string> by_name;
  for (const std::string& path : uploads_of(plan)) {
    const auto [first, added] = by_name.emplace(std::filesystem::path(path).filename(), path);
    if (!added)
      return input_error(
          fmt::format("upgrade: expected uploads with distinct file names, found {} and {}",
                      first->second, path));
  }
  return {};
}

Result<void> place_variant(const Plan& plan, const Target& variant) {
  return variant.installation().place(plan.hosts.empty() ? NodePlacement::kThisMachine
                                                         : NodePlacement::kHosts);
}

// An option that was set keeps its value.
Result<void> plan_restarts(Plan& plan, const TargetInfo& info, TargetSettings settings) {
  constexpr size_t kVariants = 4;
  if (plan.spec.fill.value_or(0) == 0 && !plan.spec.soak) return {};
  const TargetSettings given = settings;
  const Target& usual = plan.upgrades.empty() ? *plan.target : *plan.upgrades.back().target;
  for (size_t turn = 0; turn < kVariants; ++turn) {
    std::vector<std::string> changes;
    for (size_t i = 0; i < info.options.size(); ++i) {
      const auto& [name, values] = std::tie(info.options[i].name, info.options[i].changeable);
      if (values.empty() || plan.spec.set.contains(info.name + "." + name) ||
          given[i] != plan.settings[i])
        continue;
      settings[i].second =
          values[(Rng(plan.seed).stream(name).below(values.size()) + turn) % values.size()];
      changes.push_back(name + "=" + settings[i].second);
    }
    if (changes.empty()) return {};
    const std::string change = fmt::to_string(fmt::join(changes, " "));
    auto variant = info.make(settings, plan.seed);
    if (const auto placed = variant ? place_variant(plan, **variant) : variant.error(); !placed)
      return Error{fmt::format("changeable: {}: {}", change, placed.error().message),
                   placed.error().fault};
    if (const auto changed = changed_groups(usual, **variant, plan.layout);
        settings != given && (!changed || changed->empty()))
      return input_error(
          fmt::format("changeable: expected values that change only a node's image, start command "
                      "or environment, found {}",
                      change));
    plan.restarts.push_back({static_cast<int>(plan.upgrades.size()), change, std::move(*variant)});
  }
  return {};
}

struct UpgradeSetting {
  std::string path, option, value;
};

std::map<int64_t, std::vector<UpgradeSetting>> settings_by_version(const TestSpec& spec) {
  std::map<int64_t, std::vector<UpgradeSetting>> versions;
  for (const auto& [path, value] : spec.set) {
    if (!path.starts_with(upgrade_prefix())) continue;
    const std::string rest = path.substr(upgrade_prefix().size());
    const size_t dot = rest.find('.');
    const auto number = dot == rest.npos ? std::nullopt : parse_integer(rest.substr(0, dot), 1, 16);
    versions[number.value_or(1)].push_back({path, number ? rest.substr(dot + 1) : rest, value});
  }
  return versions;
}

// One setting at a time, so that none is ignored silently.
Result<void> plan_version(Plan& plan, const TargetInfo& info,
                          const std::vector<UpgradeSetting>& changes, TargetSettings& settings,
                          std::set<std::string>& groups) {
  const Target* before =
      plan.upgrades.empty() ? plan.target.get() : plan.upgrades.back().target.get();
  PlannedVariant version{static_cast<int>(plan.upgrades.size()) + 1};
  for (const auto& [path, option, value] : changes) {
    if (auto set = apply_upgrade_setting(option, value, settings); !set) return set;
    auto next = info.make(settings, plan.seed);
    if (!next) return of_new_version(next.error());
    const auto changed = changed_groups(*before, **next, plan.layout);
    if (!changed) return changed.error();
    if (changed->empty())
      return input_error(
          fmt::format("{}: expected a value that changes a node's image, start command or "
                      "environment, found {:?}",
                      path, value));
    for (const NodeGroup& group : *changed) groups.insert(group.name);
    version.change += fmt::format("{}{}={}", version.change.empty() ? "" : " ", option, value);
    version.target = std::move(*next);
    before = version.target.get();
  }
  if (auto placed = place_variant(plan, *before); !placed) return of_new_version(placed.error());
  plan.upgrades.push_back(std::move(version));
  return plan_restarts(plan, info, settings);
}

}  // namespace

Result<void> plan_upgrade(Plan& plan, const TargetInfo& info) {
  if (!plan.starts_nodes) return {};
  TargetSettings settings = plan.settings;
  if (auto planned = plan_restarts(plan, info, settings); !planned) return planned;
  std::set<std::string> changed;
  for (const auto& [number, changes] : settings_by_version(plan.spec)) {
    if (number != std::ssize(plan.upgrades) + 1)
      return input_error(fmt::format("{}: expected a setting for step {} before it, found none",
                                     changes.front().path, plan.upgrades.size() + 1));
    if (auto planned = plan_version(plan, info, changes, settings, changed); !planned)
      return planned;
  }
  if (plan.upgrades.empty()) return {};
  plan.upgraded_groups = plan.layout.topology().groups();
  std::erase_if(plan.upgraded_groups,
                [&](const NodeGroup& group) { return !changed.contains(group.name); });
  const std::vector<std::string> order = plan.target->daemons()->upgrade_order();
  std::ranges::stable_sort(plan.upgraded_groups, {}, [&](const NodeGroup& group) {
    return std::ranges::find(order, group.kind);
  });
  return plan.hosts.empty() ? Result<void>() : check_upload_names(plan);
}

std::vector<std::string> binaries_of(const ClusterPlan& plan) {
  if (plan.is_simulated()) return {own_program()};
  std::vector<std::string> paths = plan.target->binaries(plan.layout);
  for (const PlannedVariant& version : plan.upgrades)
    add_new_paths(paths, version.target->binaries(plan.layout));
  return paths;
}

std::vector<std::string> uploads_of(const ClusterPlan& plan) {
  std::vector<std::string> paths = plan.target->installation().uploads();
  for (const PlannedVariant& version : plan.upgrades)
    add_new_paths(paths, version.target->installation().uploads());
  return paths;
}

}  // namespace assay
