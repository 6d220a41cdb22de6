#include "results/report/inventory_lines.h"

#include <algorithm>
#include <functional>
#include <map>

#include "checkers/base/formatting.h"

namespace assay::report {
namespace {

using NamesByKind = std::map<ItemKind, std::vector<std::string>>;

std::string kind_word(ItemKind kind, size_t count) {
  return fmt::format("{}{}",
                     kind == ItemKind::kRole        ? "preset"
                     : kind == ItemKind::kSituation ? "scenario"
                                                    : to_string(kind),
                     count == 1 ? "" : "s");
}

// "faults pause, kill; 7 situations"
std::string items_text(const NamesByKind& items, size_t names_max = SIZE_MAX) {
  std::vector<std::string> parts;
  for (const auto& [kind, names] : items) {
    const std::string word = kind_word(kind, names.size());
    parts.push_back(names.size() > names_max && kind != ItemKind::kAction
                        ? fmt::format("{} {}", names.size(), word)
                        : fmt::format("{} {}", word, fmt::join(names, ", ")));
  }
  return fmt::to_string(fmt::join(parts, "; "));
}

NamesByKind tested_names(const Inventory& inventory) {
  NamesByKind tested;
  for (const InventoryItem& one : inventory.items)
    if (one.status == ItemStatus::kTested) tested[one.id.kind].push_back(one.id.name);
  return tested;
}

std::vector<std::string> gap_lines(const Inventory& inventory, bool declared) {
  std::map<std::pair<ItemStatus, std::string>, NamesByKind> gaps;
  for (const InventoryItem& one : inventory.items)
    if (one.status != ItemStatus::kTested && one.declared == declared && !one.is_guarantee())
      gaps[{one.status, one.reason}][one.id.kind].push_back(one.id.name);
  std::vector<std::string> lines;
  lines.reserve(gaps.size());
  for (const auto& [cause, items] : gaps)
    lines.push_back(fmt::format("{}: {}{}", to_string(cause.first), items_text(items),
                                cause.second.empty() ? "" : " (" + cause.second + ")"));
  return lines;
}

}  // namespace

std::string tested_summary(const Inventory& inventory) {
  return items_text(tested_names(inventory), 0);
}

std::vector<std::string> tested_lines(const Inventory& inventory) {
  std::vector<std::string> lines;
  for (const auto& [kind, names] : tested_names(inventory))
    lines.push_back(fmt::format("{}: {}", kind_word(kind, 0), fmt::join(names, ", ")));
  return lines;
}

std::vector<std::string> declared_gap_lines(const Inventory& inventory) {
  return gap_lines(inventory, true);
}

std::vector<std::string> other_gap_lines(const Inventory& inventory) {
  return gap_lines(inventory, false);
}

std::vector<std::string> undeclared_lines(const Inventory& inventory) {
  constexpr size_t kNamesMax = 4;
  std::map<std::string, NamesByKind> gains;
  std::vector<std::string_view> plain_claims;  // that add nothing but their own test
  for (const InventoryItem& one : inventory.items) {
    if (one.status != ItemStatus::kImpossible || one.needs.empty()) continue;
    if (one.id.kind == ItemKind::kClaim && !one.is_guarantee()) {
      plain_claims.push_back(one.needs);
    } else {
      gains[one.needs][one.id.kind].push_back(one.id.name);
    }
  }
  std::vector<std::string> lines;
  lines.reserve(gains.size());
  for (const auto& [needs, items] : gains)
    lines.push_back(fmt::format("{} would add {}", needs, items_text(items, kNamesMax)));
  if (!plain_claims.empty())
    lines.push_back(fmt::format("{} would be tested if claimed", fmt::join(plain_claims, ", ")));
  return lines;
}

}  // namespace assay::report
