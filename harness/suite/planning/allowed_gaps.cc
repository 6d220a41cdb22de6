#include "harness/suite/planning/allowed_gaps.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/unmatched_name.h"
#include "nemesis/selection.h"
#include "results/assessment/gaps.h"
#include "targets/api/target.h"

namespace assay {
namespace {

// The weak contract has fewer workloads, and the simulator fewer faults.
bool asks_to_do_without(const CertifyRequest& request, ItemKind kind) {
  if (kind == ItemKind::kFault) return request.backend == BackendKind::kSim;
  return (kind == ItemKind::kOperation || kind == ItemKind::kWorkload) &&
         request.contract == "weak";
}

}  // namespace

std::set<std::string> allowed_gaps(const CertifyRequest& request, const Inventory& inventory) {
  std::set<std::string> names = request.allow_untested;
  names.insert(request.profile.allow_untested.begin(), request.profile.allow_untested.end());
  // Nobody releases a demo store, and its certificate must work on any machine.
  const TargetInfo* info = find_target(request.target);
  const bool is_demo = info != nullptr && info->demo;
  const ItemId power_loss = standard_fault(FaultEffect::kPowerLoss);
  for (const InventoryItem& one : inventory.items)
    if (is_demo && one.id == power_loss && one.status == ItemStatus::kImpossible)
      names.insert(power_loss.name);
  if (request.no_trace) names.emplace(standard_nemesis(FaultEffect::kClock).kind());

  std::vector<InventoryItem> impossible = inventory.items;
  std::erase_if(impossible, [](const InventoryItem& one) {
    return !one.declared || one.status != ItemStatus::kImpossible || one.is_guarantee();
  });
  // To name a fault is to accept what its obstacle also rules out.
  std::set<std::string> obstacles;
  for (const InventoryItem& one : impossible)
    if (names.contains(one.id.name)) obstacles.insert(one.reason);
  for (const InventoryItem& one : impossible)
    if (!parse_required_fault(one.id.name) &&
        (is_demo || obstacles.contains(one.reason) || asks_to_do_without(request, one.id.kind)))
      names.insert(one.id.name);
  return names;
}

Result<void> check_gap_names(const std::set<std::string>& names, const Inventory& inventory) {
  std::vector<std::string> known;
  std::ranges::copy(all_unchecked_gaps(), std::back_inserter(known));
  for (const FaultEffect fault : kRequiredFaults) known.emplace_back(required_fault_name(fault));
  for (const InventoryItem& one : inventory.items) known.push_back(one.id.name);
  for (const std::string& name : names)
    if (std::ranges::count(known, name) == 0)
      return input_error(fmt::format(
          "--allow-untested: expected a fault, claim, operation or action, found {:?}{}", name,
          did_you_mean(name, known)));
  return {};
}

}  // namespace assay
