// Writes new keys of the fill as fast as the store takes them. On the Loop's thread.
#pragma once

#include "harness/run/fill/fill_store.h"

namespace assay {

struct WriteRequest {
  // Adds keys to the fill until it has so many, or until `end`.
  int64_t size = 0;
  Nanos end = kNever;
  Nanos timeout = {};             // without an acknowledgement
  std::function<bool()> is_over;  // before its end
};

// The result is the last error if the time ran out, and otherwise empty.
void write_fill(FillStore& store, WriteRequest request, std::function<void(std::string)> done);

}  // namespace assay
