#include "harness/plan/settings.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "nemesis/selection.h"

namespace assay {
namespace {

// The entries for `owner`, without its name.
std::map<std::string, std::string> settings_given(const TestSpec& spec, std::string_view owner) {
  const std::string prefix = fmt::format("{}.", owner);
  std::map<std::string, std::string> settings;
  for (const auto& [path, value] : spec.set)
    if (path.starts_with(prefix)) settings[path.substr(prefix.size())] = value;
  return settings;
}

// The same, if the owner declares them all. `kind` is what messages call it.
Result<std::map<std::string, std::string>> declared_settings(
    const TestSpec& spec, std::string_view owner, std::string_view kind,
    const std::vector<SettingInfo>& known) {
  auto settings = settings_given(spec, owner);
  const auto path_of = [&](const SettingInfo& setting) {
    return fmt::format("{}.{}", owner, setting.name);
  };
  for (const auto& [name, value] : settings)
    if (std::ranges::count(known, name, &SettingInfo::name) == 0)
      return unknown_name("setting", path_of({name}),
                          known.empty()
                              ? fmt::format("the target's options (the {} has none)", kind)
                              : names_of(known, path_of));
  return settings;
}

}  // namespace

Result<TargetInfo::Settings> settings_of(const TestSpec& spec, const TargetInfo& info) {
  TargetInfo::Settings settings;
  for (const SettingInfo& option : info.options)
    settings.emplace_back(option.name, option.fallback);
  const std::string prefix = info.name + ".";
  for (const auto& [set, value] : spec.set) {
    const std::string& path = set;                        // clang captures no structured binding
    if (path.starts_with(spec.workload + ".")) continue;  // workload_settings_of
    if (!path.starts_with(prefix) &&
        std::ranges::count(spec.beside, path.substr(0, path.find('.'))) > 0)
      continue;
    if (!path.starts_with(prefix) && find_nemesis(path.substr(0, path.find('.'))) != nullptr)
      continue;  // fault_settings_of
    if (spec.backend == BackendKind::kSim && path.starts_with(sim::kSettingPrefix)) continue;
    const bool ours = path.starts_with(prefix);
    const auto found = std::find_if(settings.begin(), settings.end(), [&](const auto& setting) {
      return ours && setting.first == path.substr(prefix.size());
    });
    if (found == settings.end()) {
      if (!ours && path.starts_with(sim::kSettingPrefix))
        return input_error("the setting " + path + " has no effect without --backend sim");
      return unknown_name("setting", path, names_of(info.options, [&](const SettingInfo& o) {
                            return prefix + o.name;
                          }));
    }
    found->second = value;
  }
  return settings;
}

Result<std::map<std::string, std::string>> workload_settings_of(const TestSpec& spec,
                                                                const Workload& workload) {
  return declared_settings(spec, spec.workload, "workload", workload.options());
}

Result<std::map<std::string, std::string>> fault_settings_of(const TestSpec& spec,
                                                             const Nemesis& nemesis) {
  // An upgrade's options are the target's: see plan_upgrade.
  const bool is_upgrade = &nemesis == &standard_nemesis(FaultEffect::kUpgrade);
  auto settings =
      is_upgrade ? Result<std::map<std::string, std::string>>(settings_given(spec, nemesis.kind()))
                 : declared_settings(spec, nemesis.kind(), "nemesis", nemesis.options());
  if (!settings) return settings;
  if (auto accepted = nemesis.accepts(*settings); !accepted) return accepted.error();
  return settings;
}

}  // namespace assay
