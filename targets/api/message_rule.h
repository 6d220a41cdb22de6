// Faults of single messages between nodes. Only a simulated network sees message boundaries.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/base/time.h"

namespace assay {

inline constexpr const char* kMessagesFault = "messages";

enum class MessageAction : uint8_t {
  kDrop,
  kDelay,      // later messages overtake it
  kDuplicate,  // the copy is delayed
  kReorder,    // it arrives just after the next message on its link
  kMixed,      // one of the above, at random
};

struct MessageRule {
  MessageAction action = MessageAction::kMixed;
  std::vector<std::string> types;  // empty: all
  int percent = 100;               // of the matching messages
  int64_t count = 0;               // the rule expires after so many; 0: never
  Nanos delay;
  Nanos jitter;  // the most that is added to the delay
};

}  // namespace assay
