#include "checkers/history/fill_records.h"

#include <algorithm>
#include <span>

namespace assay {
namespace {

// In the order of the enumerators.
constexpr std::string_view kCopyKinds[] = {"keys", "view", "restore"};
constexpr std::string_view kCopyFlaws[] = {"none",     "unwritten", "stale",     "lost",
                                           "outdated", "torn",      "failed",    "stuck",
                                           "unserved", "undecided", "undeclared"};

template <typename Enum>
Enum copy_word(std::span<const std::string_view> names, std::string_view name, Enum fallback) {
  const auto found = std::ranges::find(names, name);
  return found == names.end() ? fallback : static_cast<Enum>(found - names.begin());
}

}  // namespace

std::string_view to_string(CopyKind kind) { return kCopyKinds[static_cast<size_t>(kind)]; }
std::string_view to_string(CopyFlaw flaw) { return kCopyFlaws[static_cast<size_t>(flaw)]; }

Value to_value(const FillSize& size) {
  return Value::object({{Symbol("keys"), size.keys},
                        {Symbol("bytes"), size.bytes},
                        {Symbol("loaded"), size.loaded},
                        {Symbol("stalled"), size.stalled},
                        {Symbol("load_error"), size.load_error}});
}

Value to_value(const CopyCheck& check) {
  return Value::object({{Symbol("kind"), to_string(check.kind)},
                        {Symbol("name"), check.name},
                        {Symbol("flaw"), to_string(check.flaw)},
                        {Symbol("text"), check.text},
                        {Symbol("since"), check.since.count}});
}

std::optional<FillSize> fill_size(const History& history) {
  std::optional<FillSize> size;
  for (const auto& [line, position] : history.observations())
    if (const Value& value = line.value; line.f.text() == kFillLine)
      size = FillSize{value.int_or("keys", 0), value.int_or("bytes", 0), value.int_or("loaded", 0),
                      std::string(value.text_or("stalled", "")),
                      std::string(value.text_or("load_error", ""))};
  return size;
}

std::vector<CopyCheck> copy_checks(const History& history) {
  std::vector<CopyCheck> checks;
  for (const auto& [line, position] : history.observations())
    if (const Value& value = line.value; line.f.text() == kCopyLine)
      checks.push_back({copy_word(kCopyKinds, value.text_or("kind", ""), CopyKind::kKeys),
                        std::string(value.text_or("name", "")),
                        copy_word(kCopyFlaws, value.text_or("flaw", ""), CopyFlaw::kUndecided),
                        std::string(value.text_or("text", "")),
                        std::min(line.time, Nanos{std::max<int64_t>(0, value.int_or("since", 0))}),
                        line.time});
  return checks;
}

}  // namespace assay
