#include "harness/plan/spec.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <set>

#include "checkers/checker.h"
#include "checkers/base/json_text.h"
#include "checkers/history/vocabulary.h"
#include "results/files/files.h"
#include "results/spec/run_options.h"

namespace assay {

namespace {

std::string dashed(std::string name) {
  std::replace(name.begin(), name.end(), '_', '-');
  return name;
}
std::string underscored(std::string name) {
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
}

// The spelling that the command line would have used.
std::string as_text(const Value& value) {
  return value.is_string() ? std::string(value.as_text()) : value.to_json();
}

// Reads the members of a spec file. Errors come without a place; read() adds that of the member.
class Reader {
 public:
  explicit Reader(TestSpec& spec) : spec_(spec) {}

  Result<void> read(const std::string& text, const std::string& file) {
    auto json = parse_config(text, file);
    if (!json) return json.error();
    if (!json->is_object())
      return input_error(file + ":1:1: expected an object, found " + json->to_json());
    for (const auto& [key, value] : json->as_object()) {
      const std::string name(key.text());
      const bool known = name.find('-') == std::string::npos && is_member(name);
      auto done =
          known ? member(name, value)
                : Result<void>(input_error(
                      is_member(underscored(name))
                          ? "expected " + underscored(name) + ", with underscores instead of hyphens, found \"" + name + "\""
                          : "expected a field from `assay schema spec`, found \"" + name + "\""));
      if (!done)
        return input_error(file + ":" + locate_json(text, {name}, !known) + ": " +
                           done.error().message);
    }
    return {};
  }

 private:
  static bool is_member(const std::string& key) {
    static const std::set<std::string> others = {"format", "version", "run", "thresholds",
                                                 "script", "covered"};
    return others.count(key) > 0 || find_run_option(dashed(key)) != nullptr;
  }

  Result<void> member(const std::string& key, const Value& value) {
    if (key == "format") return same(value, "assay-spec");
    if (key == "version") return same(value, 1);
    if (key == "run") return {};  // what a run folder adds: who made it, where, with which binaries
    if (key == "set")
      return each(value, [&](const auto& k, const Value& v) {
        return set_option(spec_, "set", k + "=" + as_text(v));
      });
    if (key == "expect" && value.is_object()) {
      return each(value, [&](const auto& k, const Value& v) {
        return set_option(spec_, "expect", as_text(v) + (k.empty() ? "" : ":" + k));
      });
    }
    if (key == "thresholds")
      return each(value, [&](const auto& k, const Value& v) { return threshold(k, v); });
    if (key == "require" && value.is_array()) {
      for (const Value& item : value.as_array())
        if (auto set = set_option(spec_, key, as_text(item)); !set) return set;
      return {};
    }
    if (key == "script") return script(value);
    if (key == "covered") return covered(value);
    if (key == "nemesis" && value.is_array()) return nemesis_list(value);
    if (!value.is_scalar() || value.is_null())
      return input_error("expected a string, a number or true/false, found " + value.to_json());
    return set_option(spec_, dashed(key), as_text(value));
  }

  static Result<void> same(const Value& value, const Value& wanted) {
    if (value == wanted) return {};
    return input_error("expected " + wanted.to_json() + ", found " + value.to_json());
  }
  static Result<void> each(
      const Value& object,
      const std::function<Result<void>(const std::string&, const Value&)>& fn) {
    if (!object.is_object()) return input_error("expected an object, found " + object.to_json());
    for (const auto& [key, value] : object.as_object()) {
      if (auto done = fn(std::string(key.text()), value); !done) return done;
    }
    return {};
  }
  Result<void> threshold(const std::string& name, const Value& value) {
    if (std::find(std::begin(kThresholds), std::end(kThresholds), name) == std::end(kThresholds)) {
      std::string known;
      for (std::string_view one : kThresholds)
        known += (known.empty() ? "" : ", ") + std::string(one);
      return input_error("unknown threshold \"" + name + "\": expected one of " + known);
    }
    if (!value.is_int() || value.as_int() < 0)
      return input_error(name + ": expected a non-negative integer, found " + value.to_json());
    spec_.thresholds[name] = value.as_int();
    return {};
  }
  Result<void> script(const Value& value) {
    if (!value.is_array()) return input_error("expected a list of steps, found " + value.to_json());
    spec_.script = value;
    return {};
  }
  Result<void> covered(const Value& list) {
    if (!list.is_array() || !std::ranges::all_of(list.as_array(), &Value::is_string))
      return input_error("expected a list of crash points, found " + list.to_json());
    for (const Value& item : list.as_array()) spec_.covered.emplace_back(item.as_text());
    return {};
  }
  Result<void> nemesis_list(const Value& list) {
    std::string text;
    for (const Value& item : list.as_array()) {
      if (!item.is_string())
        return input_error("expected strings such as \"kill:leader\", found " + item.to_json());
      text += (text.empty() ? "" : ",") + std::string(item.as_text());
    }
    return set_option(spec_, "nemesis", text.empty() ? "none" : text);
  }

  TestSpec& spec_;
};

}  // namespace

Result<void> set_option(TestSpec& spec, const std::string& name, const std::string& value) {
  const RunOption* option = find_run_option(name);
  ASSAY_CHECK(option, "option %s", name.c_str());
  return option->set(spec, value);
}

Result<void> parse_spec(const std::string& text, const std::string& name, TestSpec& spec) {
  return Reader(spec).read(text, name);
}

Result<void> read_spec(const std::string& path, TestSpec& spec) {
  auto text = read_file(path);
  if (!text) return text.error();
  const std::string earlier = spec.target;
  if (auto parsed = parse_spec(*text, path, spec); !parsed) return parsed;
  // The working directory comes first, as in earlier releases.
  const bool is_file = spec.target.find('/') != std::string::npos || spec.target.ends_with(".json");
  const std::filesystem::path beside = std::filesystem::path(path).parent_path() / spec.target;
  if (std::error_code ignored; is_file && spec.target != earlier && !std::filesystem::exists(spec.target, ignored) &&
                               std::filesystem::exists(beside, ignored))
    spec.target = beside;
  return {};
}

Value spec_to_value(const TestSpec& spec) {
  Value::Object members;
  const auto put = [&](std::string_view key, Value value) {
    if (!value.is_null()) members.emplace_back(Symbol(key), std::move(value));
  };
  for (const RunOption& option : run_options()) put(option.key, option.stored(spec));
  Value::Object thresholds;
  for (const auto& [name, number] : spec.thresholds) thresholds.emplace_back(Symbol(name), number);
  if (!thresholds.empty()) put("thresholds", Value::object(std::move(thresholds)));
  if (!spec.covered.empty()) put("covered", Value::array({spec.covered.begin(), spec.covered.end()}));
  put("script", spec.script);
  return Value::object(std::move(members));
}

}  // namespace assay
