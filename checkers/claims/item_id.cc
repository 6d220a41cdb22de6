#include "checkers/claims/item_id.h"

#include <array>

#include "checkers/base/formatting.h"
#include "checkers/claims/fault_traits.h"

namespace assay {
namespace {

constexpr auto kItemKindNames =
    std::to_array<std::string_view>({"claim", "operation", "workload", "place", "fault", "action",
                                     "situation", "role", "test case"});
static_assert(kItemKindNames.size() == static_cast<size_t>(ItemKind::kTestCase) + 1);

}  // namespace

std::string_view to_string(ItemKind kind) { return kItemKindNames[static_cast<size_t>(kind)]; }

std::string ItemId::text() const { return fmt::format("{} {}", to_string(kind), name); }

std::optional<ItemId> parse_item_id(std::string_view text) {
  for (size_t i = 0; i < kItemKindNames.size(); ++i)
    if (const std::string prefix = fmt::format("{} ", kItemKindNames[i]); text.starts_with(prefix))
      return ItemId{static_cast<ItemKind>(i), std::string(text.substr(prefix.size()))};
  return std::nullopt;
}

ItemId item::fault(std::string_view kind, FaultEffect effect, bool is_custom) {
  const bool is_action = is_custom || custom_traits(effect).is_procedure();
  return {is_action ? ItemKind::kAction : ItemKind::kFault, std::string(kind)};
}

ItemId item::place_under(const std::string& group, FaultEffect effect) {
  return {ItemKind::kPlace, fmt::format("{}/{}", group, to_string(effect))};
}

ItemId item::place_at_crash_points(const std::string& group) {
  return {ItemKind::kPlace, group + "/crash-points"};
}

}  // namespace assay
