// The declaration of a setting of a target, a workload or a fault: `--set OWNER.NAME=VALUE`.
// It is here because these three share no other module.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

// `= {}` spares users of this installed header a warning about missing initializers.
// NOLINTBEGIN(readability-redundant-member-init)
namespace assay {

enum class OptionRole : uint8_t;  // option_role.h

struct SettingInfo {
  std::string name;
  std::string fallback;  // its default
  std::string summary;
  // The rest applies only to targets and the simulator.
  bool canary = false;                   // makes the target wrong on purpose
  std::vector<std::string> swarm = {};   // --swarm draws one of these; empty: it is left alone
  std::vector<std::string> stress = {};  // values that force rare paths; --stress picks one
  std::string compared = {};  // replaces a random default in `compare`, where it would add noise
  // The values that serve each role; the seed picks one. `stress` holds those of the role kStress.
  std::map<OptionRole, std::vector<std::string>> roles = {};
  std::vector<std::string> changeable = {};  // a node with data may restart with any of these
};

}  // namespace assay
// NOLINTEND(readability-redundant-member-init)
