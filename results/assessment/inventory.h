// The inventory: all that there is to test in a store, and what became of each item. The planner
// lists the items, and the histories decide which were tested. See docs/release.md.
#pragma once

#include <string>
#include <vector>

#include "checkers/claims/item_id.h"

namespace assay {

enum class ItemStatus : uint8_t { kTested, kNotReached, kImpossible, kExcluded };
std::string_view to_string(ItemStatus status);

struct InventoryItem {
  ItemId id;
  bool declared = false;  // by the description or a setting, or called for by a claim
  ItemStatus status = ItemStatus::kNotReached;
  std::string reason;  // why it is not tested
  std::string needs;   // what the description would have to declare to make it possible
  bool asked = false;  // a test case or a guarantee had to do without it

  bool is_ruled_out() const { return status >= ItemStatus::kImpossible; }
  // Then the guarantee's own rules decide its status, and what that means for the verdict.
  bool is_guarantee() const;
};

struct Inventory {
  std::vector<InventoryItem> items;
  bool binding = false;  // a declared item that is not tested makes the certificate vacuous

  InventoryItem* find(const ItemId& id);
  // The declared items with a status, other than guarantees.
  ItemSet declared(ItemStatus status) const;
  ItemSet required() const { return binding ? declared(ItemStatus::kNotReached) : ItemSet{}; }

  // The lists that earlier releases stored instead.
  std::vector<std::string> exclusions() const;  // "pause: why", "workload lease: why"
  std::vector<std::string> unmapped_roles() const;
  static Inventory from_lists(const std::vector<std::string>& exclusions,
                              const std::vector<std::string>& unmapped_roles);
};

InventoryItem ruled_out(ItemId id, std::string reason);  // for a test case that asked for it
InventoryItem unmapped_role(std::string_view name);

}  // namespace assay
