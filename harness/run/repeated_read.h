// Sends one read again and again, outside the history. On the Loop's thread.
#pragma once

#include "targets/api/target.h"

namespace assay {

struct RepeatedRead {
  std::function<void(Callback<std::unique_ptr<Client>>)> open;  // again after an unknown outcome
  Op read;
  Nanos timeout;
  int served = 1, failed = 1;  // it ends with so many of either
};

// `done` is told whether enough were served.
void repeat_read(Loop& loop, RepeatedRead request, std::function<void(bool is_served)> done);

}  // namespace assay
