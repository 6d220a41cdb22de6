// SIGINT and SIGTERM as a flag, while it lives: for work that looks at it between two steps. One
// inside another shares its flag; the handlers that were there before come back with its end.
#pragma once

#include <atomic>

#include "harness/signal_handlers.h"

namespace assay {

class SignalFlag {
 public:
  SignalFlag() : handlers_(lowered()) {}
  ~SignalFlag() { --alive_; }

  // Also after the end of the last one, until the next begins.
  static bool was_raised() { return raised_; }
  const std::atomic<bool>* flag() const { return &raised_; }

 private:
  static void raise(int) { raised_ = true; }
  // Before the handler is there: no signal is forgotten.
  static SignalHandlers::Handler lowered() {
    if (alive_++ == 0) raised_ = false;
    return raise;
  }

  static inline std::atomic<bool> raised_ = false;
  static inline std::atomic<int> alive_ = 0;
  SignalHandlers handlers_;
};

}  // namespace assay
