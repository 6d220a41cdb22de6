#include "harness/plan/settings.h"

#include <algorithm>

#include "nemesis/selection.h"

namespace assay {

Result<TargetInfo::Settings> settings_of(const TestSpec& spec, const TargetInfo& info) {
  TargetInfo::Settings settings;
  for (const TargetOption& option : info.options)
    settings.emplace_back(option.name, option.fallback);
  const std::string prefix = info.name + ".";
  for (const auto& [set, value] : spec.set) {
    const std::string& path = set;                        // clang captures no structured binding
    if (path.starts_with(spec.workload + ".")) continue;  // workload_settings_of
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
      return unknown_name("setting", path, names_of(info.options, [&](const TargetOption& o) {
                            return prefix + o.name;
                          }));
    }
    found->second = value;
  }
  return settings;
}

Result<std::map<std::string, std::string>> workload_settings_of(const TestSpec& spec,
                                                                const Workload& workload) {
  std::map<std::string, std::string> settings;
  const std::string prefix = spec.workload + ".";
  const auto known = workload.options();
  for (const auto& [path, value] : spec.set) {
    if (!path.starts_with(prefix)) continue;
    const std::string name = path.substr(prefix.size());
    if (std::none_of(known.begin(), known.end(), [&](const auto& o) { return o.name == name; }))
      return unknown_name("setting", path,
                          known.empty() ? "the target's options (the workload has none)"
                                        : names_of(known, [&](const WorkloadOption& o) {
                                            return prefix + o.name;
                                          }));
    settings[name] = value;
  }
  return settings;
}

Result<std::map<std::string, std::string>> fault_settings_of(const TestSpec& spec,
                                                             const Nemesis& nemesis) {
  std::map<std::string, std::string> settings;
  const std::string prefix = std::string(nemesis.kind()) + ".";
  const auto known = nemesis.options();
  for (const auto& [path, value] : spec.set) {
    if (!path.starts_with(prefix)) continue;
    const std::string name = path.substr(prefix.size());
    // An upgrade's options are the target's: see plan_upgrade.
    if (&nemesis != &standard_nemesis(FaultEffect::kUpgrade) &&
        std::none_of(known.begin(), known.end(), [&](const auto& o) { return o.name == name; }))
      return unknown_name(
          "setting", path,
          known.empty() ? "the target's options (the nemesis has none)"
                        : names_of(known, [&](const NemesisOption& o) { return prefix + o.name; }));
    settings[name] = value;
  }
  if (auto accepted = nemesis.accepts(settings); !accepted) return accepted.error();
  return settings;
}

}  // namespace assay
