#include "results/report/run_facts.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "results/files/text_map.h"
#include "results/measure/performance.h"
#include "results/report/groups_text.h"
#include "results/report/headline.h"
#include "results/report/markup.h"

namespace assay::report {
namespace {

std::string changed_settings_text(const RunInfo& info) {
  std::vector<std::string> parts;
  for (const auto& [name, value] : text_map_from_value(info.spec["set"])) {
    std::string text = fmt::format("{}={}", name, shortened(value, 60));
    // Earlier releases did not record the defaults, so all of their settings are shown.
    if (info.replaced_defaults) {
      const auto replaced = info.replaced_defaults->find(name);
      if (replaced == info.replaced_defaults->end()) continue;
      if (!replaced->second.empty()) text += fmt::format(" (default {})", replaced->second);
    }
    parts.push_back(std::move(text));
  }
  return fmt::to_string(fmt::join(parts, ", "));
}

std::string frequent_errors_text(const Digest& digest) {
  constexpr size_t kClassesShown = 3;
  std::vector<std::string> parts;
  for (const auto& [error, count] : digest.by_error) {
    if (parts.size() == kClassesShown) break;
    std::string text = fmt::format("{} {}", grouped(count), shortened(error.text(), 30));
    if (parts.empty()) {
      text += fmt::format(" ({:.0f}% of all operations{})", 100.0 * count / digest.all.total(),
                          digest.error_example.empty()
                              ? ""
                              : fmt::format(": \"{}\"", shortened(digest.error_example, 80)));
    }
    parts.push_back(std::move(text));
  }
  return fmt::to_string(fmt::join(parts, ", "));
}

}  // namespace

std::vector<std::pair<std::string, std::string>> run_facts(const History& history,
                                                           const Digest& digest,
                                                           const RunInfo& info) {
  auto rows = scope_of(history, digest, info);
  const auto insert_after = [&](std::string_view earlier, const char* name, std::string text) {
    if (text.empty()) return;
    const auto at =
        std::ranges::find_if(rows, [&](const auto& row) { return row.first == earlier; });
    rows.emplace(at == rows.end() ? at : at + 1, name, std::move(text));
  };
  insert_after("target", "settings", changed_settings_text(info));
  if (const Topology topology(history.header()); topology.has_groups())
    insert_after("target", "groups", groups_text(topology));
  insert_after("operations", "errors", frequent_errors_text(digest));
  insert_after("operations", "rate", missed_rate(history));
  return rows;
}

}  // namespace assay::report
