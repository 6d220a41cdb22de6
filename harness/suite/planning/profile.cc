#include "harness/suite/planning/profile.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <set>
#include <sstream>

#include "checkers/base/formatting.h"
#include "checkers/base/json_schema.h"
#include "checkers/base/json_text.h"
#include "checkers/base/unmatched_name.h"
#include "harness/suite/planning/profile_merge.h"
#include "results/files/files.h"
#include "results/files/json_lists.h"
#include "results/report/markup.h"
#include "targets/api/target.h"
#include "workloads/workload.h"

namespace assay {
namespace {

constexpr std::string_view kProfileSchema = R"json({
  "$schema": "https://json-schema.org/draft/2020-12/schema",
  "title": "a profile: the test cases of `assay certify` and `assay calibrate`",
  "type": "object",
  "properties": {
    "$schema": {"type": "string"},
    "format": {"const": "assay-profile"},
    "version": {"const": 1},
    "description": {"type": "string"},
    "extends": {"type": "string", "title": "a built-in profile, or a file relative to this one"},
    "without": {"type": "array", "items": {"type": "string"}, "title": "cases and negative controls that are not inherited, and generated cases that are not wanted"},
    "cover": {"type": "object", "title": "generates cases for all that the target declares and no case tests, and lets the search draw runs; fields of a run file and a fallback for them"},
    "removed": {"type": "array", "title": "in a certificate's copy: the cases that `without` took out",
                "items": {"type": "object", "required": ["name"], "properties": {"name": {"type": "string"}}}},
    "jobs_per_core": {"type": "number", "title": "the most concurrent runs per CPU core (default 1)"},
    "rounds": {"type": "integer", "minimum": 1, "maximum": 1000000,
               "title": "the most turns of a test case; default 1, or as many as fit into the time"},
    "time_budget": {"type": "string", "title": "such as 40m; every case runs, and the search gets the rest of this time"},
    "target_time": {"type": "string", "title": "such as 5m; the checklist runs whole, and the other cases are part of the search"},
    "allow_untested": {"type": "string", "title": "as --allow-untested, such as power-loss"},
    "defaults": {"type": "object", "title": "fields of a run file (`assay schema spec`) for every case"},
    "cases": {"type": "array", "title": "required unless the profile extends another", "items": {
      "title": "all other fields are fields of a run file",
      "type": "object",
      "required": ["name"],
      "properties": {
        "name": {"type": "string"},
        "description": {"type": "string"},
        "fallback": {"type": "string", "title": "used if the target cannot serve the workload"},
        "with_transactions": {"type": "string", "title": "the workload for a target that has its own transactions"},
        "required": {"type": "boolean", "title": "put it on the checklist"},
        "with_actions": {"type": "boolean", "title": "add the actions that can be repeated to its faults"},
        "soak_percent": {"type": "integer", "minimum": 1, "maximum": 100, "title": "make it a soak of this share of the time budget, unless it has a soak of its own"},
        "repetitions": {"type": "integer", "minimum": 1, "title": "`compare` runs it only so often, unless --repetitions is given"},
        "fewest_nodes": {"type": "boolean", "title": "if the target states nodes_min, use that size and require the case"},
        "each_token_kind": {"type": "boolean", "title": "repeat with each kind of token"},
        "each_listed_workload": {"type": "boolean", "title": "repeat for each of the description's workloads"},
        "if_listed": {"type": "boolean", "title": "skip the case where the target does not list its workload, instead of refusing the profile"},
        "needs_first_fault": {"type": "boolean", "title": "skip the case where its first fault is not possible, and has no stand-in"},
        "each_fault": {"type": "boolean", "title": "repeat for each fault, with all the others"},
        "each_action": {"type": "boolean", "title": "repeat for each one-time action of the target"},
        "each_remaining_fault": {"type": "boolean", "title": "repeat for each fault that no case names"}
      }
    }},
    "negative_controls": {"type": "array", "items": {
      "title": "a broken store that must violate a guarantee; all other fields are fields of a run file",
      "type": "object",
      "required": ["name", "target", "clause"],
      "properties": {
        "name": {"type": "string"},
        "description": {"type": "string"},
        "target": {"type": "string"},
        "clause": {"type": "string"}
      }
    }}
  },
  "additionalProperties": false
})json";

constexpr int kExtendsDepthMax = 8;

bool names_a_profile_file(const std::string& name) {
  return name.find('/') != std::string::npos || name.ends_with(".json");
}

// The error says what was expected and found.
Result<std::string> profile_text(const std::string& name_or_file) {
  if (names_a_profile_file(name_or_file)) return read_file(name_or_file);
  std::vector<std::string_view> known;
  for (const auto& [file, text] : profile_files()) {
    known.push_back(file.substr(0, file.rfind('.')));
    if (known.back() == name_or_file) return std::string(text);
  }
  return input_error(fmt::format("expected {} or a JSON file, found {}", fmt::join(known, ", "),
                                 Value(name_or_file).to_json()));
}

class ProfileReader {
 public:
  ProfileReader(const std::string& text, const std::string& file, int depth = 0)
      : file_(file), depth_(depth) {
    profile_.name = std::filesystem::path(file).filename();
    profile_.text = text;
    profile_.defaults.workload = "register";
  }

  Result<Profile> read() {
    auto json = parse_config(profile_.text, file_);
    if (!json) return json.error();
    *json = without_retired_fields(*json, profile_.name, profile_.warnings);
    auto done = validate(*json, kProfileSchema, profile_.text, file_);
    if (done) done = read_limits(*json);
    if (done) done = read_members((*json)["defaults"], {"defaults"}, {}, profile_.defaults);
    const Names of_case{"name",
                        "description",
                        "fallback",
                        "with_transactions",
                        "each_token_kind",
                        "each_remaining_fault",
                        "if_listed",
                        "needs_first_fault",
                        "each_listed_workload",
                        "each_fault",
                        "each_action",
                        "required",
                        "with_actions",
                        "fewest_nodes",
                        "soak_percent",
                        "repetitions"};
    if (done) done = read_cases(*json, "removed", of_case, profile_.removed_cases);
    if (done) done = read_cases(*json, "cases", of_case, profile_.cases);
    if (done) done = read_cover(*json);
    if (done)
      done = read_cases(*json, "negative_controls", {"name", "description", "target", "clause"},
                        profile_.negative_controls);
    if (!done) return done.error();
    if (!(*json)["extends"].is_null()) return extended(*json);
    if (!std::ranges::all_of(texts_in((*json)["without"]), is_generated_case))
      return error_at({}, "without", "without: expected only beside \"extends\", found it alone");
    if (profile_.cases.empty())
      return error_at({}, "cases", "cases: expected at least one test case, found none");
    return std::move(profile_);
  }

 private:
  using Path = std::vector<std::string>;
  using Names = std::set<std::string_view>;

  Error error_at(Path path, std::string_view member, std::string_view message) const {
    path.emplace_back(member);
    return input_error(report::printable(
        fmt::format("{}:{}: {}", file_, locate_json(profile_.text, path, false), message)));
  }

  Error expected(const Value& object, const Path& path, std::string_view member,
                 std::string_view what) const {
    return error_at(
        path, member,
        fmt::format("{}: expected {}, found {}", member, what, object[member].to_json()));
  }

  // Each file was read by itself before, so that a mistake is reported where it was made.
  Result<Profile> extended(const Value& json) const {
    if (depth_ == kExtendsDepthMax)
      return expected(json, {}, "extends",
                      fmt::format("at most {} levels and no cycle", kExtendsDepthMax));
    std::string name(json["extends"].as_text());
    if (names_a_profile_file(name)) name = std::filesystem::path(file_).parent_path() / name;
    const auto text = profile_text(name);
    if (!text) return error_at({}, "extends", "extends: " + text.error().message);
    const auto base = ProfileReader(*text, name, depth_ + 1).read();
    if (!base) return base.error();
    std::set<std::string> inherited;
    for (const auto* list : {&base->cases, &base->negative_controls})
      for (const ProfileCase& entry : *list) inherited.insert(entry.name);
    for (const std::string& left_out : texts_in(json["without"]))
      if (!inherited.contains(left_out.substr(0, left_out.find('.'))) &&
          !left_out.starts_with(kGeneratedPrefix))
        return error_at(
            {}, "without",
            fmt::format("without: expected a case of {}, found {:?}; the nearest is {:?}", name,
                        left_out, nearest_name(left_out, {inherited.begin(), inherited.end()})));
    const auto base_json = parse_config(base->text, name);
    if (!base_json) return base_json.error();
    const Author author = names_a_profile_file(file_) ? Author::kUser : Author::kAssay;
    auto merged =
        ProfileReader(pretty_json(merge_profiles(*base_json, json, author)), file_).read();
    if (merged && author == Author::kUser) {
      merged->warnings = base->warnings;
      std::ranges::copy(profile_.warnings, std::back_inserter(merged->warnings));
      warn_of_new_cases(json, {inherited.begin(), inherited.end()}, merged->warnings);
    }
    if (merged)
      for (auto& [workload, error] : merged->own_workloads)
        error = (profile_.own_workloads.contains(workload) ? profile_ : *base)
                    .own_workloads.at(workload);
    return merged;
  }

  // A misspelled name adds a case instead of changing one. A case that is meant to be new says what
  // it runs.
  static void warn_of_new_cases(const Value& json, const std::vector<std::string>& inherited,
                                std::vector<std::string>& warnings) {
    for (const Value& entry : items_in(json["cases"])) {
      const std::string_view name = entry["name"].as_text();
      const bool has_load = !entry["workload"].is_null(),
                 has_faults = !entry["nemesis"].is_null() || !entry["script"].is_null();
      const bool is_whole = is_likely_typo(name, nearest_name(name, inherited))
                                ? has_load && has_faults
                                : has_load || has_faults;
      if (!is_whole && std::ranges::count(inherited, name) == 0)
        warnings.push_back(
            unmatched_name("cases", name, "inherited case, so it is a new one", inherited));
    }
  }

  Result<void> read_cover(const Value& json) {
    for (const std::string& name : texts_in(json["without"]))
      if (is_generated_case(name)) profile_.without_generated.insert(name);
    const Value& cover = json["cover"];
    if (cover.is_null()) return {};
    if (!cover["nemesis"].is_null())
      return expected(cover, {"cover"}, "nemesis", "no faults, because each item has its own");
    profile_.cover = ProfileCase{.spec = profile_.defaults,
                                 .fallback = std::string(cover.text_or("fallback", ""))};
    return read_members(cover, {"cover"}, {"fallback"}, profile_.cover->spec);
  }

  Result<void> read_limits(const Value& json) {
    if (const Value& jobs = json["jobs_per_core"]; !jobs.is_null()) {
      profile_.jobs_per_core =
          jobs.is_int() ? static_cast<double>(jobs.as_int()) : jobs.as_double();
      if (profile_.jobs_per_core <= 0 || profile_.jobs_per_core > 64)
        return expected(json, {}, "jobs_per_core", "a number above 0 and at most 64");
    }
    for (const auto& [name, member] : {std::pair{"time_budget", &profile_.time_budget},
                                       {"target_time", &profile_.target_time}}) {
      if (json[name].is_null()) continue;
      const auto time = parse_duration(json[name].as_text());
      if (!time || *time <= Nanos{}) return expected(json, {}, name, "a time such as 40m");
      *member = *time;
    }
    profile_.allow_untested = names_in_list(std::string(json.text_or("allow_untested", "")));
    if (json["rounds"].is_int()) profile_.rounds = static_cast<int>(json["rounds"].as_int());
    return {};
  }

  // Applies all members except `own` to the spec.
  Result<void> read_members(const Value& object, const Path& path, const Names& own,
                            TestSpec& spec) {
    static const Names reserved = {"target", "seed",          "out",     "net",
                                   "hosts",  "base_port",     "bin_dir", "contract",
                                   "expect", "leave_running", "require", "backend"};
    if (object.is_null()) return {};
    for (const auto& [key, value] : object.as_object()) {
      const std::string_view name = key.text();
      if (own.contains(name)) continue;
      if (reserved.contains(name))
        return error_at(
            path, name,
            fmt::format("expected an option of a test case, found \"{}\", which the suite sets",
                        name));
      if (auto read = parse_spec(Value::object({{key, value}}).to_json(), "", spec); !read) {
        const std::string& message = read.error().message;  // ":1:column: text"
        return error_at(path, name, message.substr(message.find(' ') + 1));
      }
    }
    for (const char* member : {"workload", "fallback", "with_transactions"}) {
      const std::string name(object.text_or(member, ""));
      if (object[member].is_null() || find_workload(name) != nullptr || path.front() == "removed")
        continue;
      Error unknown = expected(
          object, path, member,
          R"(a built-in workload, or a stock or own one that the target lists in "workloads")");
      if (name.empty() || own.contains("clause")) return unknown;
      if (!object.bool_or("if_listed", false))
        profile_.own_workloads.emplace(name, std::move(unknown));
    }
    return {};
  }

  Result<void> read_cases(const Value& json, const char* list, const Names& own,
                          std::vector<ProfileCase>& cases) {
    if (json[list].is_null()) return {};
    std::set<std::string> names;
    for (const Value& item : json[list].as_array()) {
      const Path path{list, std::to_string(cases.size())};
      ProfileCase entry{.name = std::string(item["name"].as_text()),
                        .spec = profile_.defaults,
                        .fallback = std::string(item.text_or("fallback", "")),
                        .with_transactions = std::string(item.text_or("with_transactions", "")),
                        .each_token_kind = item.bool_or("each_token_kind", false),
                        .each_remaining_fault = item.bool_or("each_remaining_fault", false),
                        .needs_first_fault = item.bool_or("needs_first_fault", false),
                        .each_listed_workload = item.bool_or("each_listed_workload", false),
                        .control_for = parse_guarantee(item.text_or("clause", "")),
                        .each_fault = item.bool_or("each_fault", false),
                        .each_action = item.bool_or("each_action", false),
                        .required = item.bool_or("required", false),
                        .with_actions = item.bool_or("with_actions", false),
                        .fewest_nodes = item.bool_or("fewest_nodes", false),
                        .soak_percent = item.int_or("soak_percent", 0),
                        .repetitions = item.int_or("repetitions", 0)};
      if (!is_plain_name(entry.name) || !names.insert(entry.name).second)
        return expected(item, path, "name", "a unique name of 1 to 80 letters, digits, - and _");
      if (auto read = read_members(item, path, own, entry.spec); !read) return read;
      if (own.contains("clause")) {
        entry.spec.target = item["target"].as_text();
        if (find_target(entry.spec.target) == nullptr)
          return expected(item, path, "target", "a name from `assay list targets`");
        if (!entry.control_for)
          return expected(item, path, "clause", "an id from `assay list clauses`");
      }
      cases.push_back(std::move(entry));
    }
    return {};
  }

  const std::string& file_;
  const int depth_;  // of "extends"
  Profile profile_;
};

}  // namespace

std::set<std::string> names_in_list(const std::string& list) {
  std::set<std::string> names;
  std::istringstream text(list);
  for (std::string name; std::getline(text >> std::ws, name, ',');) names.insert(name);
  return names;
}

bool is_plain_name(std::string_view name) {
  return !name.empty() && name.size() <= 80 &&
         std::all_of(name.begin(), name.end(),
                     [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; });
}

std::string_view profile_schema() { return kProfileSchema; }

Result<Profile> parse_profile(const std::string& text, const std::string& file) {
  return ProfileReader(text, file).read();
}

Result<Profile> load_profile(const std::string& name_or_file) {
  const auto text = profile_text(name_or_file);
  if (text) return parse_profile(*text, name_or_file);
  if (names_a_profile_file(name_or_file)) return text.error();
  return input_error("--profile: " + text.error().message);
}

}  // namespace assay
