// Collects the events that a client program prints during a watch (docs/reference/protocol.md).
// Errors say how the program broke the protocol.
#pragma once

#include "checkers/base/error.h"
#include "checkers/history/watch_value.h"

namespace assay::exec {

class ClientWatchStream {
 public:
  explicit ClientWatchStream(int64_t from) { seen_.next = from; }

  Result<void> add(const Value& event);
  // The operation's value in the history, given the value of the final ok response.
  Result<Value> finish(const Value& response);

 private:
  WatchSeen seen_;
};

}  // namespace assay::exec
