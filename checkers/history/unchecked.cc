#include "checkers/history/unchecked.h"

#include <algorithm>

#include "checkers/history/value.h"

namespace assay {
namespace {

constexpr std::string_view kFactKindNames[] = {"answer", "exit", "action", "hash",
                                               "source", "gap",  "copy",   "soak"};
static_assert(std::size(kFactKindNames) == static_cast<size_t>(FactKind::kCount));

}  // namespace

std::string_view to_string(FactKind kind) { return kFactKindNames[static_cast<size_t>(kind)]; }

Value unchecked_to_value(const Unchecked& facts) {
  return Value::object({{Symbol("kind"), to_string(facts.kind)},
                        {Symbol("count"), facts.count},
                        {Symbol("text"), facts.text}});
}

// A kind of a later release must not get lost, so it counts as an answer.
Unchecked unchecked_from_value(const Value& value) {
  const auto* name = std::ranges::find(kFactKindNames, value.text_or("kind", ""));
  return {name == std::end(kFactKindNames) ? FactKind::kAnswer
                                           : static_cast<FactKind>(name - kFactKindNames),
          std::string(value.text_or("text", "")),
          std::clamp<int64_t>(value.int_or("count", 1), 1, INT32_MAX)};
}

}  // namespace assay
