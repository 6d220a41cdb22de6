// How the driver's connection to a remote node fares.
#pragma once

#include <cstdint>

#include "checkers/base/time.h"

namespace assay {

enum class ConnectionState : uint8_t {
  kSilent,  // heartbeats go unanswered, but it may recover
  kBack,
  kLost,  // or never made; an agent that crashes on a reachable host is not this
};

struct ConnectionChange {
  ConnectionState state = ConnectionState::kLost;
  Nanos silence;  // since the last answer
};

}  // namespace assay
