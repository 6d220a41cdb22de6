// One list of a stored struct's fields gives its writer, its reader and its schema:
//
//   void fields(JsonFields& f, Excuse& x) {
//     f(kSparse, "cause", x.cause);
//     f(kAlways, "evidence", x.evidence, "a title for the schema");
//   }
//
// The order of the fields, and which are left out, are part of a released format.
#pragma once

#include <string>
#include <type_traits>
#include <utility>

#include "checkers/base/json_forms.h"

namespace assay {

class JsonFields;
struct Unchecked;
void fields(JsonFields& f, Unchecked& x);  // histories, verdicts and certificates all have it

enum class FieldPresence : uint8_t {
  kIfSet,     // unless it is null, false, 0 or empty
  kSparse,    // unless it is null, "" or []
  kAlways,    // but an older file may lack it
  kRequired,  // by the schema too
  kKey,       // a record in which it cannot be read is left out
};

// A struct, by a function that lists its fields.
template <class List>
struct RecordForm {
  List list;

  template <class T>
  Value write(const T& record) const;
  bool read(const Value& stored, auto& record) const;
  template <class T>
  Value schema(const T& record) const;
};
template <class List>
RecordForm(List) -> RecordForm<List>;

// The form that follows from the type. An enum needs a json_form(), and a struct its fields().
struct PlainForm {
  template <class T>
  Value write(const T& value) const {
    if constexpr (kIsScalar<T>) {
      return write_scalar(value);
    } else {
      return form_of(value).write(value);
    }
  }
  template <class T>
  bool read(const Value& stored, T& value) const {
    if constexpr (kIsScalar<T>) {
      return read_scalar(stored, value);
    } else {
      return form_of(value).read(stored, value);
    }
  }
  template <class T>
  Value schema(const T& value) const {
    if constexpr (std::is_same_v<T, Value>) {
      return Value::object({});
    } else if constexpr (kIsScalar<T>) {
      const bool is_number = std::is_integral_v<T> || std::is_same_v<T, Nanos>;
      return Value::object({{Symbol("type"), std::is_same_v<T, bool> ? "boolean"
                                             : is_number             ? "integer"
                                                                     : "string"}});
    } else {
      return form_of(value).schema(value);
    }
  }

 private:
  template <class T>
  static constexpr bool kIsScalar =
      std::is_integral_v<T> || std::is_same_v<T, Nanos> || std::is_convertible_v<T, Value>;

  template <class T>
  auto form_of(const T& value) const {
    if constexpr (requires { json_form(value); }) {
      return json_form(value);
    } else if constexpr (requires { value.has_value(); }) {
      return OptionalForm{*this};
    } else if constexpr (requires { typename T::mapped_type; }) {
      return MapForm{*this};
    } else if constexpr (requires { value.begin(); }) {
      return ListForm{*this};
    } else {
      return RecordForm{[](JsonFields& f, T& record) { fields(f, record); }};
    }
  }

  // A time is in ns, and left out if it is kNever.
  template <class T>
  static Value write_scalar(const T& value) {
    if constexpr (std::is_same_v<T, Nanos>) {
      return value == kNever ? Value() : Value(value.count);
    } else if constexpr (std::is_integral_v<T> && !std::is_same_v<T, bool>) {
      return static_cast<int64_t>(value);
    } else {
      return value;
    }
  }
  template <class T>
  static bool read_scalar(const Value& stored, T& value) {
    if constexpr (std::is_same_v<T, Value>) {
      value = stored;
    } else if constexpr (std::is_same_v<T, bool>) {
      if (!stored.is_bool()) return false;
      value = stored.as_bool();
    } else if constexpr (std::is_same_v<T, Nanos>) {
      return read_scalar(stored, value.count);
    } else if constexpr (std::is_integral_v<T>) {
      if (!stored.is_int()) return false;
      value = static_cast<T>(stored.as_int());
    } else {
      if (!stored.is_string()) return false;
      value = T(stored.as_text());
    }
    return true;
  }
};

inline DescribedForm<PlainForm> described_as(const char* schema) { return {{}, schema}; }

class JsonFields {
 public:
  template <class T, class Form = PlainForm>
  void operator()(FieldPresence presence, const char* name, T& member, const char* title = "",
                  const Form& form = {}) {
    if (mode_ == Mode::kRead) return note(presence, form.read((*source_)[name], member));
    put(presence, name, mode_ == Mode::kWrite ? form.write(member) : form.schema(member), title);
  }

  // A field that is no member: `get` makes it, and `set` takes it if the file has it.
  template <class Form = PlainForm>
  void through(FieldPresence presence, const char* name, const auto& get, const auto& set,
               const char* title = "", const Form& form = {}) {
    if (mode_ != Mode::kRead) return derived(presence, name, get, title, form);
    std::decay_t<decltype(get())> value{};
    const bool is_read = form.read((*source_)[name], value);
    if (is_read) set(std::move(value));
    note(presence, is_read);
  }

  // A field for other readers, which is not read back.
  template <class Form = PlainForm>
  void derived(FieldPresence presence, const char* name, const auto& get, const char* title = "",
               const Form& form = {}) {
    if (mode_ == Mode::kRead) return;
    put(presence, name,
        mode_ == Mode::kWrite ? form.write(get()) : form.schema(std::decay_t<decltype(get())>{}),
        title);
  }

  // Whether to list a field that is written only under this condition.
  bool wants(bool is_written) const { return is_written || mode_ != Mode::kWrite; }
  const Value* source() const { return source_; }  // while it reads; else nullptr
  void allow_no_others() { is_closed_ = true; }

 private:
  template <class List>
  friend struct RecordForm;
  enum class Mode : uint8_t { kWrite, kRead, kDescribe };

  explicit JsonFields(Mode mode, const Value* source = nullptr) : mode_(mode), source_(source) {}
  void note(FieldPresence presence, bool is_read) {
    is_whole_ &= is_read || presence != FieldPresence::kKey;
  }
  void put(FieldPresence presence, const char* name, Value value, const char* title);
  Value take();

  const Mode mode_;
  const Value* const source_;
  Value::Object members_;
  Value::Array required_;
  bool is_whole_ = true, is_closed_ = false;
};

template <class List>
template <class T>
Value RecordForm<List>::write(const T& record) const {
  JsonFields f(JsonFields::Mode::kWrite);
  list(f, const_cast<T&>(record));  // the one list needs members that it could also read
  return f.take();
}

template <class List>
bool RecordForm<List>::read(const Value& stored, auto& record) const {
  JsonFields f(JsonFields::Mode::kRead, &stored);
  list(f, record);
  return f.is_whole_ && stored.is_object();
}

template <class List>
template <class T>
Value RecordForm<List>::schema(const T& /*record*/) const {
  JsonFields f(JsonFields::Mode::kDescribe);
  T blank{};
  list(f, blank);
  return f.take();
}

// What is not understood keeps its default.
template <class T>
T read_json_as(const Value& stored) {
  T value{};
  PlainForm().read(stored, value);
  return value;
}

}  // namespace assay
