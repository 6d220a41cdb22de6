// What `--set sim.OPTION=VALUE` says about the simulated world.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "targets/api/target.h"
#include "targets/stores/raft/planted/catalog.h"

namespace assay::sim {

inline constexpr std::string_view kSettingPrefix = "sim.";

struct TimeRange {
  Nanos min, max;
};

struct Settings {
  TimeRange latency;
  TimeRange sync;
  bool tight_limits = false;
  bool aim_crashes = false;
  bool invariants = true;
  bool trace = false;
  const BugInfo* bug = nullptr;
  const BugInfo* second_bug = nullptr;
};

const std::vector<SettingInfo>& options();

// Takes the entries that begin with kSettingPrefix.
Result<Settings> read_settings(const std::map<std::string, std::string>& set);

}  // namespace assay::sim
