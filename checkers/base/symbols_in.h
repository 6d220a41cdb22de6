// Reads names and hashes from a history's lines, where they may also be numbers.
#pragma once

#include <vector>

#include "checkers/base/value.h"

namespace assay {

inline Symbol symbol_in(const Value& value) {
  if (value.is_null()) return {};
  return value.is_string() ? value.as_symbol() : Symbol(value.to_json());
}

inline std::vector<Symbol> symbols_in(const Value& list) {
  std::vector<Symbol> names;
  if (list.is_array())
    for (const Value& name : list.as_array()) names.push_back(symbol_in(name));
  return names;
}

}  // namespace assay
