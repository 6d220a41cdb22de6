// Roles: what a test case asks of a store's configuration without naming its options. Each target
// maps a role to values of its own options (SettingInfo::roles). Thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/base/error.h"
#include "checkers/base/setting_info.h"

namespace assay {

enum class OptionRole : uint8_t {
  kStress,
  kSmallBatches,
  kFrequentSnapshots,
  kSmallSegments,
  kFastElections,
  kSlowElections,
  kProgressRequests,
  kManualCompaction,
  kSlowCompaction,
  kEmptyLog,
  kSmallChunks,
  kSmallStorage,
  kBoundedHistory,
};

struct OptionRoleInfo {
  OptionRole role;
  std::string_view name;
  std::string_view summary;
  // Its values are valid only together, so one of them that is already set disables the rest.
  bool all_or_none = false;
};

std::span<const OptionRoleInfo> all_option_roles();
const OptionRoleInfo& info_of(OptionRole role);
// The error says what was expected and found.
Result<OptionRole> parse_option_role(std::string_view name);
std::vector<std::string> role_names(std::span<const OptionRole> roles);

// Empty if the option does not serve the role.
std::vector<std::string> values_for_role(const SettingInfo& option, OptionRole role);

}  // namespace assay
