// Reads blocks of the fill back through every node, while nothing changes them. On the Loop's
// thread.
#pragma once

#include "harness/run/fill/fill_store.h"

namespace assay {

struct SweepRequest {
  std::vector<FillKey> blocks;  // their first keys
  std::vector<int> nodes;       // as in FillSource
  const StoreView* view = nullptr;
  bool may_list = true;
  // Where the store lists, each key is then read singly on one node, and on those that were too
  // slow to list it. After this time, only the keys that no node has returned are.
  Nanos read_time = {};
  Nanos timeout = {};  // without progress
  std::function<bool(FillKey, FillVersion)> accepts;
  std::function<KeyMismatch(FillKey, FillVersion, const std::string& foreign)> describe;
};

// A source that may lag is read again while its wrong answers change. The result has no kind or
// name, and no request is open any more. If the store is stopped, `done` runs only for a proven
// flaw.
void sweep_fill(FillStore& store, SweepRequest request, std::function<void(CopyCheck)> done);

}  // namespace assay
