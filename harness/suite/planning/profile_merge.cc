#include "harness/suite/planning/profile_merge.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "checkers/base/formatting.h"
#include "harness/suite/planning/profile.h"
#include "results/files/json_lists.h"

namespace assay {
namespace {

// Objects are merged member by member; any other value replaces the one before.
Value overlaid(const Value& base, const Value& top) {
  if (!base.is_object() || !top.is_object()) return top;
  Value::Object members = base.as_object();
  for (auto& [name, value] : members)
    if (const Value& own = top[name.text()]; !own.is_null()) value = overlaid(value, own);
  for (const auto& [name, value] : top.as_object())
    if (std::ranges::count(members, name, &Value::Object::value_type::first) == 0)
      members.emplace_back(name, value);
  return Value::object(std::move(members));
}

Value merged_cases(const Value& base, const Value& extension, std::string_view list) {
  Value::Array cases;
  for (const Value& inherited : items_in(base[list]))
    if (std::ranges::count(items_in(extension["without"]), inherited["name"]) == 0)
      cases.push_back(inherited);
  for (const Value& own : items_in(extension[list])) {
    const auto same =
        std::ranges::find_if(cases, [&](const Value& item) { return item["name"] == own["name"]; });
    if (same == cases.end()) {
      cases.push_back(own);
    } else {
      *same = overlaid(*same, own);
    }
  }
  return Value::array(std::move(cases));
}

// The planner must know what was taken out, or it would generate cases in its place.
void note_removals(const Value& base, const Value& extension, Value::Object& members) {
  Value::Array removed = items_in(base["removed"]), generated = items_in(base["without"]);
  for (const Value& name : items_in(extension["without"])) {
    if (is_generated_case(name.as_text())) generated.push_back(name);
    std::erase_if(removed, [&](const Value& earlier) { return earlier["name"] == name; });
    for (const Value& inherited : items_in(base["cases"]))
      if (inherited["name"] == name) removed.push_back(inherited);
  }
  if (!removed.empty() && (base["cover"].is_object() || extension["cover"].is_object()))
    members.emplace_back(Symbol("removed"), Value::array(std::move(removed)));
  if (!generated.empty())
    members.emplace_back(Symbol("without"), Value::array(std::move(generated)));
}

}  // namespace

Value merge_profiles(const Value& base, const Value& extension, Author author) {
  Value::Object inherited = base.as_object();
  // A profile that accepts an untested fault, or test cases that do not run, has to say so itself.
  std::erase_if(inherited, [](const auto& member) {
    const std::string_view name = member.first.text();
    return name == "allow_untested" || name == "target_time" || name == "description";
  });
  Value::Object members = overlaid(Value::object(std::move(inherited)), extension).as_object();
  std::erase_if(members, [](const auto& member) {
    return member.first.text() == "extends" || member.first.text() == "without" ||
           member.first.text() == "removed";
  });
  if (author == Author::kUser) note_removals(base, extension, members);
  for (auto& [name, value] : members)
    if (name.text() == "cases" || name.text() == "negative_controls")
      value = merged_cases(base, extension, name.text());
  return Value::object(std::move(members));
}

Value without_retired_fields(const Value& profile, const std::string& name,
                             std::vector<std::string>& warnings) {
  std::set<std::string_view> found;
  const auto without = [&](const Value& object, const std::set<std::string_view>& retired) {
    if (!object.is_object()) return object;
    Value::Object members = object.as_object();
    std::erase_if(members, [&](const auto& member) {
      if (!retired.contains(member.first.text())) return false;
      found.insert(member.first.text());
      return true;
    });
    return Value::object(std::move(members));
  };
  if (!profile.is_object()) return profile;
  Value::Object members = without(profile, {"pack", "later_episodes"}).as_object();
  for (auto& [list, cases] : members)
    if ((list.text() == "cases" || list.text() == "removed") && cases.is_array())
      cases = list_to_value(cases.as_array(), [&](const Value& one) {
        return without(one, {"regression_of", "runs_last"});
      });
  for (const std::string_view field : found)
    warnings.push_back(fmt::format("{}: {:?} has no effect any more; remove it", name, field));
  return Value::object(std::move(members));
}

}  // namespace assay
