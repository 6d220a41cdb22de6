// Sorts the entries of `--set OWNER.OPTION=VALUE` by their owner. An unknown one is an input error.
#pragma once

#include <map>
#include <string>

#include "harness/plan/plan.h"

namespace assay {

// Every option of the target, with its default where nothing was set.
Result<TargetInfo::Settings> settings_of(const TestSpec& spec, const TargetInfo& info);
Result<std::map<std::string, std::string>> workload_settings_of(const TestSpec& spec,
                                                                const Workload& workload);
Result<std::map<std::string, std::string>> fault_settings_of(const TestSpec& spec,
                                                             const Nemesis& nemesis);

std::string names_of(const auto& items, auto name) {
  std::string names;
  for (const auto& item : items) {
    if (!names.empty()) names += ", ";
    names += name(item);
  }
  return names;
}

inline Error unknown_name(const std::string& what, const std::string& name,
                          const std::string& known) {
  return input_error("unknown " + what + " \"" + name + "\": expected one of " + known);
}

}  // namespace assay
