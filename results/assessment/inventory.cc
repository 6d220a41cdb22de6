#include "results/assessment/inventory.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "results/assessment/guarantee.h"

namespace assay {

std::string_view to_string(ItemStatus status) {
  constexpr std::string_view kNames[] = {"tested", "not reached", "impossible", "excluded"};
  return kNames[static_cast<size_t>(status)];
}

bool InventoryItem::is_guarantee() const {
  return id.kind == ItemKind::kClaim && parse_guarantee(id.name);
}

InventoryItem* Inventory::find(const ItemId& id) {
  const auto found = std::ranges::find(items, id, &InventoryItem::id);
  return found == items.end() ? nullptr : &*found;
}

ItemSet Inventory::declared(ItemStatus status) const {
  ItemSet ids;
  for (const InventoryItem& one : items)
    if (one.declared && one.status == status && !one.is_guarantee()) ids.insert(one.id);
  return ids;
}

std::vector<std::string> Inventory::exclusions() const {
  std::vector<std::string> lines;
  for (const InventoryItem& one : items) {
    if (!one.asked || !one.is_ruled_out() || one.id.kind == ItemKind::kRole) continue;
    const bool is_fault = one.id.kind == ItemKind::kFault || one.id.kind == ItemKind::kAction;
    lines.push_back(fmt::format("{}: {}", is_fault ? one.id.name : one.id.text(), one.reason));
  }
  return lines;
}

std::vector<std::string> Inventory::unmapped_roles() const {
  std::vector<std::string> names;
  for (const InventoryItem& one : items)
    if (one.id.kind == ItemKind::kRole && one.asked) names.push_back(one.id.name);
  return names;
}

Inventory Inventory::from_lists(const std::vector<std::string>& exclusions,
                                const std::vector<std::string>& unmapped_roles) {
  Inventory inventory;
  for (const std::string& line : exclusions) {
    const std::string subject = line.substr(0, line.find(": "));
    auto id = parse_item_id(subject);
    if (!id || id->kind == ItemKind::kFault) id = ItemId{ItemKind::kFault, subject};
    inventory.items.push_back(
        ruled_out(*id, line.substr(std::min(subject.size() + 2, line.size()))));
  }
  for (const std::string& name : unmapped_roles) inventory.items.push_back(unmapped_role(name));
  return inventory;
}

InventoryItem ruled_out(ItemId id, std::string reason) {
  return {.id = std::move(id),
          .status = ItemStatus::kImpossible,
          .reason = std::move(reason),
          .asked = true};
}

InventoryItem unmapped_role(std::string_view name) {
  InventoryItem role =
      ruled_out({ItemKind::kRole, std::string(name)}, "the target maps no option to it");
  role.needs = "options with roles";
  return role;
}

}  // namespace assay
