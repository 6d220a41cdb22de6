// Numbers and scalars as bytes, for the values that a History packs. Private to this folder.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "checkers/history/txn_steps.h"

namespace assay::packed_scalars {

// Takes a string, or anything else with its +=.
void put_varint(uint64_t number, auto& bytes) {
  for (; number >= 0x80; number >>= 7) bytes += static_cast<char>(number | 0x80);
  bytes += static_cast<char>(number);
}

inline uint64_t take_varint(const char*& at) {
  uint64_t number = 0;
  for (int shift = 0;; shift += 7) {
    const auto byte = static_cast<uint8_t>(*at++);
    number |= uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80) return number;
  }
}

void put_scalar(Scalar scalar, auto& bytes) {
  bytes += static_cast<char>(scalar.kind);
  put_varint(static_cast<uint64_t>(scalar.bits), bytes);
}

inline bool put_scalar(const Value& value, std::string& bytes) {
  const std::optional<Scalar> scalar = plain_scalar(value);
  if (scalar) put_scalar(*scalar, bytes);
  return scalar.has_value();
}

inline Scalar take_scalar(const char*& at) {
  const auto kind = static_cast<uint8_t>(*at++);
  return {kind, static_cast<int64_t>(take_varint(at))};
}

}  // namespace assay::packed_scalars
