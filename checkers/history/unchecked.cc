#include "checkers/history/unchecked.h"

#include "checkers/base/json_fields.h"

namespace assay {
namespace {

constexpr std::string_view kFactKindNames[] = {"answer", "exit", "action", "hash",
                                               "source", "gap",  "copy",   "soak"};
static_assert(std::size(kFactKindNames) == static_cast<size_t>(FactKind::kCount));

}  // namespace

std::string_view to_string(FactKind kind) { return kFactKindNames[static_cast<size_t>(kind)]; }

void fields(JsonFields& f, Unchecked& x) {
  using enum FieldPresence;
  // A kind of a later release must not get lost, so it counts as an answer.
  f(kRequired, "kind", x.kind, "", named_form<FactKind>(kFactKindNames, FactKind::kAnswer));
  f(kRequired, "count", x.count, "", RangeForm{1, INT32_MAX});
  f(kRequired, "text", x.text);
}

Value unchecked_to_value(const Unchecked& facts) { return PlainForm().write(facts); }
Unchecked unchecked_from_value(const Value& value) { return read_json_as<Unchecked>(value); }

}  // namespace assay
