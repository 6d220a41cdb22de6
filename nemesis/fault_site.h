// Where a fault is to be injected: what its options have to fit.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "targets/api/target.h"

namespace assay {

struct FaultSite {
  std::vector<DamageClaim> damage;         // as in Claims
  Durability durable = Durability::kSync;  // the same
  bool proxies = false;  // links pass through proxies, which forward ordered bytes
  // The types of the store's messages; absent outside the simulator.
  std::optional<std::vector<std::string_view>> message_types;
  bool simulated = false;
};

}  // namespace assay
