// Numbers values densely, from 0, in order of first appearance. Not thread-safe.
#pragma once

#include <unordered_map>

#include "checkers/linearizable/interner.h"
#include "checkers/witness/findings.h"

namespace assay::linearizable {

class ValueNumbers {
 public:
  static constexpr ValueId kNone = Interner::kNone;

  explicit ValueNumbers(size_t expected = 0) : numbers_(expected) {}

  ValueId id(const Value& value) {
    if (const auto scalar = plain_scalar(value)) return numbers_.id(*scalar);
    const auto ordinal = static_cast<int64_t>(others_.size());
    return numbers_.id({kOther, others_.try_emplace(value, ordinal).first->second});
  }
  ValueId find(const Value& value) const {
    if (const auto scalar = plain_scalar(value)) return numbers_.find(*scalar);
    const auto other = others_.find(value);
    return other == others_.end() ? kNone : numbers_.find({kOther, other->second});
  }
  uint32_t size() const { return numbers_.size(); }

 private:
  enum Kind : uint8_t { kNull, kInteger, kString, kOther };

  static std::optional<Scalar> plain_scalar(const Value& value) {
    if (value.is_int()) return Scalar{kInteger, value.as_int()};
    if (value.is_string()) return Scalar{kString, value.as_symbol().id()};
    if (value.is_null()) return Scalar{};
    const auto whole = value.is_double() ? whole_number(value.as_double()) : std::nullopt;
    return whole ? std::optional(Scalar{kInteger, *whole}) : std::nullopt;
  }

  Interner numbers_;
  std::unordered_map<Value, int64_t, ValueHasher> others_;
};

}  // namespace assay::linearizable
