// How one value is stored as JSON. A form writes it, reads it and gives its schema. A read returns
// false, and leaves the value alone, if it does not understand what it finds.
#pragma once

#include <algorithm>
#include <optional>
#include <string_view>

#include "checkers/base/time.h"
#include "checkers/base/value.h"

namespace assay {

Value parsed_schema(std::string_view text);  // aborts unless it is JSON
Value with_first_field(const Value& schema, const char* name, Value value);

// A list or a set. Items that cannot be read are left out.
template <class Item>
struct ListForm {
  Item item;

  Value write(const auto& list) const {
    Value::Array items;
    for (const auto& one : list) items.push_back(item.write(one));
    return Value::array(std::move(items));
  }
  template <class List>
  bool read(const Value& stored, List& list) const {
    if (!stored.is_array()) return false;
    for (const Value& element : stored.as_array())
      if (typename List::value_type one{}; item.read(element, one))
        list.insert(list.end(), std::move(one));
    return true;
  }
  template <class List>
  Value schema(const List& /*list*/) const {
    return Value::object(
        {{Symbol("type"), "array"}, {Symbol("items"), item.schema(typename List::value_type{})}});
  }
};
template <class Item>
ListForm(Item) -> ListForm<Item>;

// A map from texts.
template <class Item>
struct MapForm {
  Item item;

  Value write(const auto& map) const {
    Value::Object members;
    for (const auto& [name, one] : map) members.emplace_back(Symbol(name), item.write(one));
    return Value::object(std::move(members));
  }
  template <class Map>
  bool read(const Value& stored, Map& map) const {
    if (!stored.is_object()) return false;
    for (const auto& [name, element] : stored.as_object())
      if (typename Map::mapped_type one{}; item.read(element, one))
        map.emplace(name.text(), std::move(one));
    return true;
  }
  template <class Map>
  Value schema(const Map& /*map*/) const {
    return Value::object(
        {{Symbol("type"), "object"},
         {Symbol("additionalProperties"), item.schema(typename Map::mapped_type{})}});
  }
};
template <class Item>
MapForm(Item) -> MapForm<Item>;

// Null for none.
template <class Item>
struct OptionalForm {
  Item item;

  Value write(const auto& maybe) const { return maybe ? item.write(*maybe) : Value(); }
  template <class T>
  bool read(const Value& stored, std::optional<T>& maybe) const {
    T found{};
    if (stored.is_null() || !item.read(stored, found)) return false;
    maybe = std::move(found);
    return true;
  }
  template <class T>
  Value schema(const std::optional<T>& /*maybe*/) const {
    return item.schema(T{});
  }
};
template <class Item>
OptionalForm(Item) -> OptionalForm<Item>;

// An enumerator by its name, or "" for none. Its schema is any text, so that a word of a later
// release costs no more than the fallback.
template <class T, class Name, class Parse>
struct WordForm {
  Name name;
  Parse parse;
  std::optional<T> fallback;

  Value write(const std::optional<T>& word) const { return word ? Value(name(*word)) : Value(""); }
  bool read(const Value& stored, auto& word) const {
    std::optional<T> found = parse(stored.is_string() ? stored.as_text() : "");
    if (!found) found = fallback;
    if (found) word = *found;
    return found.has_value();
  }
  Value schema(const auto& /*word*/) const { return parsed_schema(R"({"type": "string"})"); }
};

template <class T>
auto word_form(auto name, auto parse, const std::optional<T>& fallback = std::nullopt) {
  return WordForm<T, decltype(name), decltype(parse)>{name, parse, fallback};
}

// `names` are in the order of the enumerators, and must outlive the form.
template <class T>
auto named_form(const auto& names, std::optional<T> fallback = std::nullopt) {
  const auto parse = [&names](std::string_view word) {
    const auto found = std::ranges::find(names, word);
    return found == std::end(names) ? std::nullopt
                                    : std::optional(static_cast<T>(found - std::begin(names)));
  };
  return word_form<T>([&names](T word) { return names[static_cast<size_t>(word)]; }, parse,
                      fallback);
}

// A number, or a time in `unit`, that is read into a range in which sums cannot overflow.
struct RangeForm {
  int64_t min = 0, max = 0;
  Nanos unit{1};

  static Value write(int64_t number) { return number; }
  Value write(Nanos time) const { return time.count / unit.count; }
  bool read(const Value& stored, int64_t& number) const;
  bool read(const Value& stored, Nanos& time) const;
  Value schema(const auto& /*number*/) const {
    return Value::object(
        {{Symbol("type"), "integer"}, {Symbol("minimum"), min}, {Symbol("maximum"), max}});
  }
};

// Another form, with a schema that says more, or that ends a recursion.
template <class Form>
struct DescribedForm : Form {
  const char* text;

  Value schema(const auto& /*value*/) const { return parsed_schema(text); }
};

template <class Form>
DescribedForm<Form> described_as(const Form& form, const char* schema) {
  return {form, schema};
}

}  // namespace assay
