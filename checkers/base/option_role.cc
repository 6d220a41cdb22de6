#include "checkers/base/option_role.h"

#include <algorithm>

#include "checkers/base/formatting.h"

namespace assay {

std::span<const OptionRoleInfo> all_option_roles() {
  using enum OptionRole;
  static constexpr OptionRoleInfo kRoles[] = {
      {kStress, "stress", "a random mix of settings that force rare paths"},
      {kSmallBatches, "small-batches", "entries are replicated or logged one at a time"},
      {kFrequentSnapshots, "frequent-snapshots", "snapshots are frequent, and little log is kept"},
      {kSmallSegments, "small-segments", "the log often starts a new file"},
      {kFastElections, "fast-elections", "a short election timeout", true},
      {kSlowElections, "slow-elections", "an election timeout of a second or more", true},
      {kProgressRequests, "progress-requests", "each watch requests a progress notification"},
      {kManualCompaction, "manual-compaction", "old revisions stay until a client compacts"},
      {kSlowCompaction, "slow-compaction", "a compaction takes many small steps"},
      {kEmptyLog, "empty-log",
       "a snapshot follows every entry, and the log keeps nothing before it"},
      {kSmallChunks, "small-chunks", "a snapshot is sent in many pieces"},
      {kSmallStorage, "small-storage",
       "a few megabytes of data exceed its buffers, files, shards and retention"},
      {kBoundedHistory, "bounded-history",
       "old revisions and logs are soon discarded; every soak has this preset"},
  };
  return kRoles;
}

const OptionRoleInfo& info_of(OptionRole role) {
  return *std::ranges::find(all_option_roles(), role, &OptionRoleInfo::role);
}

Result<OptionRole> parse_option_role(std::string_view name) {
  std::vector<std::string_view> known;
  for (const OptionRoleInfo& info : all_option_roles()) {
    if (info.name == name) return info.role;
    known.push_back(info.name);
  }
  return input_error(fmt::format("expected one of {}, found {:?}", fmt::join(known, ", "), name));
}

std::vector<std::string> role_names(std::span<const OptionRole> roles) {
  std::vector<std::string> names;
  for (const OptionRole role : roles) names.emplace_back(info_of(role).name);
  return names;
}

std::vector<std::string> values_for_role(const SettingInfo& option, OptionRole role) {
  if (const auto found = option.roles.find(role); found != option.roles.end()) return found->second;
  return role == OptionRole::kStress ? option.stress : std::vector<std::string>();
}

}  // namespace assay
