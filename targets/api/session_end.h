// When a client's session ends, and with it the process in the history.
#pragma once

#include "checkers/history/op.h"

namespace assay {

// After an unknown outcome, a late reply may yet come. A failure of the class "reset" has lost the
// connection, and a store's guarantees for a session may end with that.
inline bool is_end_of_session(const Op& completion) {
  static const Symbol reset("reset");
  return completion.type == OpType::kInfo || (completion.error && completion.error->cls == reset);
}

}  // namespace assay
