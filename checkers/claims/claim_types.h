// The types that a claim (claims.h) can have, and their JSON forms.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/claims/damage.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/history/message_calls.h"

namespace assay {

enum class ApiFeature : uint8_t;  // api_call.h

enum class ReadLevel : uint8_t { kLinearizable, kSequential, kStale, kReadAfterWrite };
inline bool sees_acknowledged_writes(std::optional<ReadLevel> level) {
  return level == ReadLevel::kLinearizable || level == ReadLevel::kReadAfterWrite;
}
using Durability = DurabilityNeeded;
enum class ClockSkew : uint8_t { kLibfaketime, kHook, kNone, kAuto };
enum class LockLevel : uint8_t { kFenced, kExclusive };

// In the order of the enumerators.
std::span<const std::string_view> choice_names(ReadLevel);
std::span<const std::string_view> choice_names(Durability);
std::span<const std::string_view> choice_names(ClockSkew);
std::span<const std::string_view> choice_names(LockLevel);
std::span<const std::string_view> choice_names(Delivery);

template <typename Enum>
std::string_view choice_name(Enum choice) {
  return choice_names(choice)[static_cast<size_t>(choice)];
}

// parse() gives nothing for a value of another type. Only types that a header records have write().
namespace claim_type {

struct Syntax {
  std::string expected;  // for a warning; empty: the code that uses the claim refuses a bad value
  std::string schema;    // members of a JSON schema
  bool is_duration = false;  // which a schema cannot check
};

struct Flag {
  using Type = bool;
  static std::optional<Type> parse(const Value& json);
  static Value write(Type flag) { return flag; }
  static Syntax syntax();
};

Syntax choice_syntax(std::span<const std::string_view> names);

template <typename Enum>
struct Choice {
  using Type = Enum;
  static std::optional<Type> parse(const Value& json) {
    const auto names = choice_names(Enum{});
    for (size_t i = 0; json.is_string() && i < names.size(); ++i)
      if (names[i] == json.as_text()) return static_cast<Enum>(i);
    return std::nullopt;
  }
  static Value write(Type choice) { return choice_name(choice); }
  static Syntax syntax() { return choice_syntax(choice_names(Enum{})); }
};

struct Text {
  using Type = std::string;
  static std::optional<Type> parse(const Value& json);
  static Value write(const Type& text) { return text; }
  static Syntax syntax();
};

// The name of a consistency model, as the user spelled it.
struct ModelName : Text {
  static Syntax syntax();
};

// Text such as "10s" in a description, nanoseconds in a header.
struct Duration {
  using Type = Nanos;
  static std::optional<Type> parse(const Value& json);
  static Value write(Type time) { return time.count; }
  static Syntax syntax();
};

struct Bytes {
  using Type = int64_t;
  static std::optional<Type> parse(const Value& json);
  static Value write(Type bytes) { return bytes; }
  static Syntax syntax();
};

struct Features {
  using Type = std::set<ApiFeature>;
  static std::optional<Type> parse(const Value& json);
  static Value write(const Type& features);
  static Syntax syntax();
};

struct Operations {
  using Type = std::vector<Symbol>;
  static std::optional<Type> parse(const Value& json);
  static Value write(const Type& operations);
  static Syntax syntax();
};

struct FileNames {
  using Type = std::vector<std::string>;
  static std::optional<Type> parse(const Value& json);
  static Syntax syntax();
};

struct TextsByFault {
  using Type = std::map<std::string, std::vector<std::string>>;
  static std::optional<Type> parse(const Value& json);
  static Value write(const Type& texts);
  static Syntax syntax();
};

struct Damages {
  using Type = std::vector<DamageClaim>;
  static std::optional<Type> parse(const Value& json);
  static Syntax syntax();
};

}  // namespace claim_type
}  // namespace assay
