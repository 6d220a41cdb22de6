#include "checkers/foreign/rejected_changes.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/foreign/doubts.h"
#include "checkers/formats/field_audit.h"
#include "checkers/formats/independent_keys.h"
#include "checkers/formats/reading_notes.h"
#include "checkers/formats/record_mapping.h"

namespace assay {
namespace {

Value extra_of(const Operation& op, Symbol field, Symbol member) {
  Value value = op.return_extra()[field.text()];
  if (value.is_null()) value = op.invoke_extra()[field.text()];
  return member.empty() ? value : value[member.text()];
}

bool is_named_like_effect(Symbol name) {
  constexpr std::string_view kEffects[] = {"row",   "affect", "match",   "modif",
                                           "updat", "chang",  "appl",    "swap",
                                           "succe", "commit", "written", "stored"};
  return mentions(name, kEffects);
}

// Changes have one other flag or count in such a place.
std::optional<std::string> mark_in(const History& history, Symbol field, Symbol member,
                                   bool is_invalid) {
  constexpr size_t kWordsMax = 12;
  const Symbol path =
      member.empty() ? field : Symbol(fmt::format("{}.{}", field.text(), member.text()));
  std::set<std::string> of_no_effect, effects, of_others;
  std::set<std::string_view> rejected, flagged, unflagged;  // operations
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    if (op.type() != OpType::kOk) continue;
    const Value value = extra_of(op, field, member);
    if (!value.is_null() && !value.is_scalar()) return std::nullopt;
    const std::string word = value.is_null() ? "null" : plain_word(key_named(value).text());
    if (value.is_null() || is_read_name(op.f())) {
      // Where a field says the outcome, a missing word must not make a failure ok.
      if (!value.is_null() || history.header().reading->assumes_outcomes) of_others.insert(word);
      unflagged.insert(op.f().text());
    } else if (word == "false" || word == "0" || word.ends_with(" 0")) {
      of_no_effect.insert(word);
      rejected.insert(op.f().text());
    } else {
      effects.insert(word.substr(word.rfind(' ') + 1));
      of_others.insert(word);
      if (word == "true") flagged.insert(op.f().text());
    }
    if (effects.size() > 1 || of_no_effect.size() + of_others.size() > kWordsMax)
      return std::nullopt;
  }
  if (of_no_effect.empty() && is_named_like_effect(path)) {
    std::ranges::set_intersection(flagged, unflagged, std::inserter(rejected, rejected.end()));
    of_no_effect = {"null"};
  }
  if (rejected.empty() || effects.empty() || is_named_like_participant(path)) return std::nullopt;
  // Any other count, such as that of retries, would spoil a valid history too.
  if (!is_invalid && !is_named_like_effect(path) && !of_no_effect.begin()->ends_with(" 0"))
    return std::nullopt;
  return fmt::format("fail@{0}={1}:{2},ok={1}:{3}", fmt::join(rejected, "|"), path.text(),
                     fmt::join(of_no_effect, "|"), fmt::join(of_others, "|"));
}

}  // namespace

std::vector<std::string> marks_of_no_effect(const History& history, Symbol field, bool is_invalid) {
  constexpr size_t kPlacesMax = 32;  // an object with more members holds data
  std::set<std::string_view> members = {""};
  for (size_t id = 0; id < history.size() && members.size() < kPlacesMax; ++id)
    if (const Value whole = extra_of(history[id], field, {});
        whole.is_object() && whole.as_object().size() < kPlacesMax)
      for (const auto& [name, value] : whole.as_object()) members.insert(name.text());
  std::vector<std::string> marks;
  for (const std::string_view member : members)
    if (auto mark = mark_in(history, field, Symbol(member), is_invalid)) marks.push_back(*mark);
  return marks;
}

}  // namespace assay
