// What a store must show, given its claims. Neither the profile nor the machine has a say.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/base/value.h"
#include "checkers/history/fault_effect.h"
#include "results/assessment/guarantee.h"
#include "results/files/trigger.h"

namespace assay {

struct Obligation {
  Guarantee guarantee = Guarantee::kSingleHistory;
  std::string not_claimed;          // why; empty: it is claimed
  std::string level;                // "serializable"; empty where there is only one
  std::set<std::string> checks;     // paths in a verdict; any of them exercises it
  std::vector<FaultEffect> faults;  // each must take effect in a run that exercises it
  std::string untestable;           // why no check can exercise it, although it is claimed
  std::vector<std::string> shards;  // responses must name each of them

  bool is_claimed() const { return not_claimed.empty(); }
};

struct Obligations {
  std::vector<Obligation> guarantees;
  std::vector<std::string> token_kinds;  // that are compared, the store's usual one first
  bool ordered_revisions = true;         // they tell a lost write from a stale read

  // nullptr: it has no row. The level chooses among several.
  const Obligation* find(Guarantee guarantee, std::string_view level = {}) const;
  bool claims(Guarantee guarantee) const;
};

// A member of a history's header: the listed workloads whose checks notice a lost write and a stale
// read.
inline constexpr const char* kAuditingWorkloads = "auditing_workloads";

// From a history's header. One that says nothing claims all that
// the bundled store does.
Obligations obligations_of(const Value& header, std::vector<std::string> token_kinds = {});

// The checks that exercise a guarantee in a store that claims all it can.
std::set<std::string> usual_checks(Guarantee guarantee);

// Whether a check is no evidence for the guarantee by itself, but must be met for others to be.
bool is_precondition(std::string_view check, Guarantee guarantee);

// The faults that a guarantee can require, and their names in certificates and --allow-untested.
inline constexpr FaultEffect kRequiredFaults[] = {FaultEffect::kPartition, FaultEffect::kPause,
                                                  FaultEffect::kCrash, FaultEffect::kPowerLoss};
std::optional<FaultEffect> parse_required_fault(std::string_view name);
std::string_view property_under(FaultEffect fault);  // "crash recovery"

}  // namespace assay
