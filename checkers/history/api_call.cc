#include "checkers/history/api_call.h"

#include <algorithm>
#include <span>
#include <utility>

namespace assay {
namespace {

constexpr std::string_view kApiFeatureNames[] = {
    "binary",      "transactions", "nested",      "compare-only", "order", "revisions",
    "consecutive", "history",      "txn-history", "filters",      "stale", "watch"};
constexpr std::string_view kApiFieldNames[] = {"key", "value", "created", "modified", "version"};
constexpr std::string_view kApiRelationNames[] = {"=", "!=", "<", ">"};

template <typename Enum>
std::optional<Enum> enum_named(std::span<const std::string_view> names, std::string_view name) {
  const auto found = std::ranges::find(names, name);
  if (found == names.end()) return std::nullopt;
  return static_cast<Enum>(found - names.begin());
}

// An object whose optional members are left out where they have their default.
class SparseObject {
 public:
  SparseObject& always(const char* name, const Value& value) {
    members_.emplace_back(Symbol(name), value);
    return *this;
  }
  SparseObject& flag(const char* name, bool set) { return set ? always(name, true) : *this; }
  SparseObject& number(const char* name, int64_t n) { return n != 0 ? always(name, n) : *this; }
  SparseObject& range(const KeyRange& range) {
    always("key", range.key);
    if (range.kind == KeyRange::Kind::kUntilEnd) always("end", range.end);
    return flag("open", range.kind == KeyRange::Kind::kOpen);
  }
  SparseObject& list(const char* name, const auto& items, const auto& write) {
    Value::Array values;
    for (const auto& item : items) values.push_back(write(item));
    return values.empty() ? *this : always(name, Value::array(std::move(values)));
  }
  Value done() { return Value::object(std::move(members_)); }

 private:
  Value::Object members_;
};

Value api_value_of(const ApiGet& get) {
  SparseObject object;
  object.always("op", "get").range(get.range);
  object.number("limit", get.limit).number("revision", get.revision);
  object.flag("keys_only", get.keys_only).flag("count_only", get.count_only);
  if (get.sort != ApiField::kKey) object.always("sort", kApiFieldNames[static_cast<int>(get.sort)]);
  object.flag("descending", get.descending);
  object.number("min_created", get.created.min).number("max_created", get.created.max);
  object.number("min_modified", get.modified.min).number("max_modified", get.modified.max);
  return object.done();
}

Value api_value_of(const ApiPut& put) {
  SparseObject object;
  object.always("op", "put").always("key", put.key).always("value", put.value);
  if (!put.lease.empty()) object.always("lease", put.lease);
  return object.flag("previous", put.previous).done();
}

Value api_value_of(const ApiDelete& del) {
  return SparseObject()
      .always("op", "delete")
      .range(del.range)
      .flag("previous", del.previous)
      .done();
}

Value api_comparison_value(const ApiComparison& comparison) {
  const bool of_value = comparison.field == ApiField::kValue;
  return SparseObject()
      .range(comparison.range)
      .always("field", kApiFieldNames[static_cast<int>(comparison.field)])
      .always("is", kApiRelationNames[static_cast<int>(comparison.relation)])
      .always("operand", of_value ? Value(comparison.value) : Value(comparison.number))
      .done();
}

Value api_value_of(const ApiTxn& txn) {
  const auto write = [](const ApiCall& call) { return to_value(call); };
  return SparseObject()
      .always("op", "txn")
      .list("if", txn.comparisons, api_comparison_value)
      .list("then", txn.success, write)
      .list("else", txn.failure, write)
      .done();
}

// Reads the members of one object, and remembers whether any had the wrong type.
class ApiMembers {
 public:
  explicit ApiMembers(const Value& object) : object_(object), fits_(object.is_object()) {}

  bool flag(const char* name) { return has(name, &Value::is_bool) && object_[name].as_bool(); }
  int64_t number(const char* name) {
    return has(name, &Value::is_int) ? object_[name].as_int() : 0;
  }
  Symbol text(const char* name) {
    return has(name, &Value::is_string) ? object_[name].as_symbol() : Symbol();
  }
  template <typename Enum>
  Enum choice(const char* name, std::span<const std::string_view> names) {
    if (!has(name, &Value::is_string)) return {};
    const auto found = enum_named<Enum>(names, object_[name].as_text());
    fits_ &= found.has_value();
    return found.value_or(Enum{});
  }
  KeyRange range() {
    using enum KeyRange::Kind;
    const auto kind = flag("open") ? kOpen : has("end", &Value::is_string) ? kUntilEnd : kOneKey;
    return {text("key"), kind, text("end")};
  }
  template <typename T>
  std::vector<T> list(const char* name, std::optional<T> (*read)(const Value&)) {
    std::vector<T> items;
    if (!has(name, &Value::is_array)) return items;
    for (const Value& value : object_[name].as_array()) {
      std::optional<T> item = read(value);
      fits_ &= item.has_value();
      if (item) items.push_back(std::move(*item));
    }
    return items;
  }
  template <typename T>
  std::optional<T> unless_wrong(T value) const {
    return fits_ ? std::optional<T>(std::move(value)) : std::nullopt;
  }

 private:
  bool has(const char* name, bool (Value::*is_kind)() const) {
    const Value& member = object_[name];
    fits_ &= member.is_null() || (member.*is_kind)();
    return (member.*is_kind)();
  }

  const Value& object_;
  bool fits_;
};

std::optional<ApiComparison> api_comparison_in(const Value& value) {
  ApiMembers in(value);
  ApiComparison comparison{in.range(), in.choice<ApiField>("field", kApiFieldNames),
                           in.choice<ApiRelation>("is", kApiRelationNames)};
  if (comparison.field == ApiField::kKey) return std::nullopt;
  if (comparison.field == ApiField::kValue) {
    comparison.value = in.text("operand");
  } else {
    comparison.number = in.number("operand");
  }
  return in.unless_wrong(comparison);
}

std::optional<ApiEntry> api_entry_in(const Value& value) {
  if (!value.is_array()) return std::nullopt;
  const Value::Array& row = value.as_array();
  if ((row.size() != 2 && row.size() != 5) || !row[0].is_string() || !row[1].is_string() ||
      !std::all_of(row.begin() + 2, row.end(), [](const Value& n) { return n.is_int(); }))
    return std::nullopt;
  if (row.size() == 2) return ApiEntry{row[0].as_symbol(), row[1].as_symbol()};
  return ApiEntry{row[0].as_symbol(), row[1].as_symbol(), row[2].as_int(), row[3].as_int(),
                  row[4].as_int()};
}

}  // namespace

ApiFeatures all_api_features() {
  ApiFeatures all;
  for (size_t i = 0; i < std::size(kApiFeatureNames); ++i) all.insert(static_cast<ApiFeature>(i));
  return all;
}

std::string_view to_string(ApiFeature feature) {
  return kApiFeatureNames[static_cast<int>(feature)];
}

std::optional<ApiFeature> parse_api_feature(std::string_view name) {
  return enum_named<ApiFeature>(kApiFeatureNames, name);
}

ApiFeatures usable_api_features(ApiFeatures features) {
  if (!features.contains(ApiFeature::kRevisions))
    features.erase(features.lower_bound(ApiFeature::kRevisions), features.end());
  return features;
}

Value to_value(const ApiFeatures& features) {
  Value::Array names;
  for (const ApiFeature feature : features) names.emplace_back(to_string(feature));
  return Value::array(std::move(names));
}

ApiFeatures api_features_in(const Value& names) {
  ApiFeatures features;
  if (!names.is_array()) return features;
  for (const Value& name : names.as_array())
    if (const auto feature = name.is_string() ? parse_api_feature(name.as_text()) : std::nullopt)
      features.insert(*feature);
  return features;
}

std::string text_of_bytes(std::string_view bytes) {
  std::string text;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte >= 0x80) text += static_cast<char>(0xc0 | byte >> 6);
    text += static_cast<char>(byte < 0x80 ? byte : 0x80 | (byte & 0x3f));
  }
  return text;
}

std::string bytes_of_text(std::string_view text) {
  std::string bytes;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool two = (text[i] == '\xc2' || text[i] == '\xc3') && i + 1 < text.size();
    bytes += two ? static_cast<char>((text[i] & 3) << 6 | (text[i + 1] & 0x3f)) : text[i];
    i += two;
  }
  return bytes;
}

bool KeyRange::contains(std::string_view other) const {
  if (kind == Kind::kOneKey) return other == key.text();
  return other >= key.text() && (kind == Kind::kOpen || other < end.text());
}

bool may_write(const ApiCall& call) {
  bool writes = false;
  for_each_call(call, [&](const ApiCall& one) {
    writes |= one.as<ApiPut>() != nullptr || one.as<ApiDelete>() != nullptr;
  });
  return writes;
}

Value to_value(const ApiCall& call) {
  return std::visit([](const auto& body) { return api_value_of(body); }, call.body);
}

Value to_value(const ApiEntry& entry) {
  if (entry == ApiEntry{entry.key, entry.value}) return Value::pair(entry.key, entry.value);
  return Value::array({entry.key, entry.value, entry.created, entry.modified, entry.version});
}

Value to_value(const ApiAnswer& answer) {
  const auto write = [](const auto& part) { return to_value(part); };
  return SparseObject()
      .list("entries", answer.entries, write)
      .number("count", answer.count)
      .flag("more", answer.more)
      .flag("succeeded", answer.succeeded)
      .list("steps", answer.steps, write)
      .done();
}

std::optional<ApiCall> api_call_in(const Value& value) {
  ApiMembers in(value);
  const std::string_view op = in.text("op").text();
  ApiCall call;
  if (op == "get") {
    call.body = ApiGet{in.range(),
                       in.number("limit"),
                       in.number("revision"),
                       in.flag("keys_only"),
                       in.flag("count_only"),
                       in.choice<ApiField>("sort", kApiFieldNames),
                       in.flag("descending"),
                       {in.number("min_created"), in.number("max_created")},
                       {in.number("min_modified"), in.number("max_modified")}};
  } else if (op == "put") {
    call.body = ApiPut{in.text("key"), in.text("value"), in.flag("previous"), in.text("lease")};
  } else if (op == "delete") {
    call.body = ApiDelete{in.range(), in.flag("previous")};
  } else if (op == "txn") {
    call.body = ApiTxn{in.list("if", api_comparison_in), in.list("then", api_call_in),
                       in.list("else", api_call_in)};
  } else {
    return std::nullopt;
  }
  return in.unless_wrong(std::move(call));
}

std::optional<ApiAnswer> api_answer_in(const Value& value) {
  ApiMembers in(value);
  return in.unless_wrong(ApiAnswer{in.list("entries", api_entry_in), in.number("count"),
                                   in.flag("more"), in.flag("succeeded"),
                                   in.list("steps", api_answer_in)});
}

Value with_scope(const Value& wish, const WatchScope& scope) {
  Value::Object members = wish.as_object();
  SparseObject object;
  object.range(scope.range).flag("no_puts", !scope.puts).flag("no_deletes", !scope.deletes);
  members.emplace_back(Symbol("scope"), object.done());
  return Value::object(std::move(members));
}

std::optional<WatchScope> watch_scope_in(const Value& wish) {
  ApiMembers in(wish["scope"]);
  return in.unless_wrong(WatchScope{in.range(), !in.flag("no_puts"), !in.flag("no_deletes")});
}

}  // namespace assay
