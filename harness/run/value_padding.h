// --value-bytes: the store holds each value as [value, filler]. Strings are interned and never
// freed, so the fillers come from a small pool: the driver's memory does not grow with the volume.
#pragma once

#include <vector>

#include "checkers/base/rng.h"
#include "checkers/base/value.h"

namespace assay {

class ValuePadding {
 public:
  // `bytes` bounds the JSON of a padded value, if the value itself is short.
  ValuePadding(int64_t bytes, Rng rng);

  Value encode(Symbol key, const Value& value) const;
  // A wrong filler, or a padded value that is no longer JSON, becomes a value that nobody wrote.
  Value decode(Symbol key, const Value& stored) const;

 private:
  Symbol filler_of(Symbol key, const Value& value) const;

  Rng rng_;
  std::vector<Symbol> fillers_;
};

}  // namespace assay
