#include "results/files/known_failures.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "results/files/files.h"
#include "results/files/json_lists.h"
#include "results/files/schema.h"

namespace assay {
namespace {

std::optional<std::time_t> end_of_utc_day(const std::string& date) {
  constexpr std::time_t kSecondsPerDay = 86'400;
  std::tm day{};
  if (::strptime(date.c_str(), "%Y-%m-%d", &day) == nullptr) return std::nullopt;
  const std::time_t start = ::timegm(&day);  // turns February 30 into a day in March
  if (date != fmt::format("{:04}-{:02}-{:02}", day.tm_year + 1900, day.tm_mon + 1, day.tm_mday))
    return std::nullopt;
  return start + kSecondsPerDay;
}

// The fingerprint of a panic once had this prefix. Before a `*` it stays, because "crash: *" would
// accept every crash.
void drop_panic_prefix(std::string& name) {
  if (name.starts_with("crash: panic: ") && !name.starts_with("crash: panic: *"))
    name.replace(0, std::size("crash: panic:"), "crash: ");
}

// What the schema cannot say: nullptr, or what was expected.
const char* flaw_in(const Trigger& trigger, const Value& given) {
  const auto is_given = [&](const char* member) { return !given[member].is_null(); };
  if (std::ranges::count_if(std::array{"fault", "action", "operation", "preset"}, is_given) != 1 ||
      trigger.item.name.empty())
    return R"(in each exactly one of "fault", "action", "operation" and "preset")";
  if (is_given("victim") && !trigger.is_fault()) return R"("victim" only with a fault or action)";
  if (!is_given("files") && !is_given("outcome")) return nullptr;
  const FaultEffect loss = FaultEffect::kPowerLoss;
  if (!trigger.item.name.starts_with(standard_fault(loss).name) || trigger.on_leader)
    return R"("files" only with a power loss on any node)";
  const auto spared = parse_spared_files("lost:" + trigger.files);
  return spared && spared->front().pattern == trigger.files
             ? nullptr
             : R"("files" to be a pattern in ASCII, with * for a space)";
}

}  // namespace

std::string entry_text(const KnownFailure& entry) {
  std::vector<std::string> members;
  const auto add = [&](const char* name, const Value& value) {
    if (value != Value("") && value != Value::array({}))
      members.push_back(fmt::format(R"("{}": {})", name, value.to_json()));
  };
  if (entry.symptoms.empty()) add("fingerprint", entry.fingerprint);
  add("symptoms", list_to_value(entry.symptoms));
  add("secondary", list_to_value(entry.secondary));
  add("cases", list_to_value(entry.cases));
  add("faults", list_to_value(entry.faults));
  add("triggers", PlainForm().write(entry.triggers));
  add("seek", entry.seek);
  if (entry.max_keys > 0) add("max_keys", entry.max_keys);
  add("reason", entry.reason);
  add("expires", entry.expires);
  return fmt::format("{{{}}}", fmt::join(members, ", "));
}

const KnownFailure* KnownFailures::find(const std::string& fingerprint) const {
  const auto entry = std::ranges::find(entries, fingerprint, &KnownFailure::fingerprint);
  return entry == entries.end() ? nullptr : &*entry;
}

Triggers KnownFailures::triggers() const {
  Triggers all;
  for (const KnownFailure& entry : entries)
    if (!entry.expired) add_new_triggers(entry.triggers, all);
  return all;
}

Result<KnownFailures> parse_known_failures(const std::string& text, const std::string& file,
                                           std::time_t now) {
  const auto json = parse_config(text, file);
  if (!json) return json.error();
  if (auto valid = validate_form(*json, "known-failures", text, file); !valid) return valid.error();
  KnownFailures known;
  std::set<std::string> single;
  for (const Value& item : json->as_array()) {
    const auto refuse = [&](const char* member, const char* wanted) {
      const std::string place =
          locate_json(text, {std::to_string(known.entries.size()), member}, false);
      return input_error(fmt::format("{}:{}: {}: expected {}, found {}", file, place, member,
                                     wanted, item[member].to_json()));
    };
    KnownFailure entry{.fingerprint = std::string(item.text_or("fingerprint", "")),
                       .reason = std::string(item.text_or("reason", "")),
                       .expires = std::string(item.text_or("expires", "")),
                       .seek = std::string(item.text_or("seek", "")),
                       .max_keys = item.int_or("max_keys", 0)};
    for (const Value& given : items_in(item["triggers"]))
      if (const char* wanted =
              flaw_in(entry.triggers.emplace_back(read_json_as<Trigger>(given)), given))
        return refuse("triggers", wanted);
    for (const auto& [name, list] : {std::pair{"symptoms", &entry.symptoms},
                                     {"secondary", &entry.secondary},
                                     {"cases", &entry.cases},
                                     {"faults", &entry.faults}}) {
      *list = texts_in(item[name]);
      if (std::ranges::count(*list, "") > 0) return refuse(name, "non-empty strings");
    }
    drop_panic_prefix(entry.fingerprint);
    std::ranges::for_each(entry.symptoms, drop_panic_prefix);
    std::ranges::for_each(entry.secondary, drop_panic_prefix);
    if (entry.symptoms.empty()) {
      if (entry.fingerprint.empty()) return refuse("fingerprint", "a non-empty string");
      if (!single.emplace(item.text_or("fingerprint", "")).second)
        return refuse("fingerprint", "each fingerprint only once");
    } else {
      if (item["fingerprint"].is_string())
        return refuse("fingerprint", R"(none beside "symptoms")");
      entry.fingerprint = entry.symptoms.front();
    }
    if (entry.reason.empty()) return refuse("reason", "a non-empty string");
    if (item["expires"].is_string()) {
      const auto end = end_of_utc_day(entry.expires);
      if (!end) return refuse("expires", "a date such as 2027-01-31");
      entry.expired = now >= *end;
    }
    known.entries.push_back(std::move(entry));
  }
  known.file = file;
  return known;
}

Result<KnownFailures> read_known_failures(const std::string& path, std::time_t now) {
  if (path.empty()) return KnownFailures{};
  const auto text = read_file(path);
  if (!text) return text.error();
  return parse_known_failures(*text, path, now);
}

}  // namespace assay
