// The names of what there is to test in a store. Plans promise these items, histories show them,
// and a certificate's inventory (results/assessment/inventory.h) compares the two.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "checkers/history/fault_effect.h"

namespace assay {

// In the order in which they are shown.
enum class ItemKind : uint8_t {
  kClaim,
  kOperation,
  kWorkload,
  kPlace,
  kFault,
  kAction,  // what an operator does to a healthy store
  kSituation,
  kRole,
  kTestCase,
};
std::string_view to_string(ItemKind kind);

struct ItemId {
  ItemKind kind = ItemKind::kClaim;
  std::string name;

  std::string text() const;  // "operation delete", as in files
  bool operator==(const ItemId&) const = default;
  bool operator<(const ItemId& other) const {
    return kind != other.kind ? kind < other.kind : name < other.name;
  }
};
using ItemSet = std::set<ItemId>;
std::optional<ItemId> parse_item_id(std::string_view text);

namespace item {

ItemId fault(std::string_view kind, FaultEffect effect, bool is_custom);
ItemId place_under(const std::string& group, FaultEffect effect);
ItemId place_at_crash_points(const std::string& group);
// A response has named the shard, so its outages can be told from those of the others.
inline ItemId named_shard(const std::string& group) { return {ItemKind::kPlace, group}; }

// The claims that no guarantee stands for.
inline const ItemId kLargestValue{ItemKind::kClaim, "value_bytes_max"};
inline const ItemId kPosixNames{ItemKind::kClaim, "posix_names"};
inline const ItemId kSendOnly{ItemKind::kClaim, "tolerates_send_only"};
inline const ItemId kSafeRetries{ItemKind::kClaim, "safe_retries"};
inline const ItemId kDiskFailover{ItemKind::kClaim, "disk_failover"};
inline const ItemId kExpiryDelay{ItemKind::kClaim, "expiry_delay"};
inline ItemId view(const std::string& name) { return {ItemKind::kClaim, "views." + name}; }
inline ItemId restore(const std::string& action) {
  return {ItemKind::kClaim, "actions." + action + ".restore"};
}

// A member of a history's header: the items that the run tests by its settings alone.
inline constexpr const char* kConfigured = "configured_items";

}  // namespace item
}  // namespace assay
