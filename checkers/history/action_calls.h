// The observer line "action": one call of an action on one node, recorded as it ends.
#pragma once

#include <string>
#include <vector>

#include "checkers/history/history.h"

namespace assay {

inline constexpr std::string_view kActionLine = "action";

enum class ActionOutcome : uint8_t {
  kDone,
  kFailed,      // its command did
  kTimedOut,    // likewise
  kRefuted,     // its command succeeded, and `verify` says that it has not done its work
  kUnverified,  // it may have done its work, and no `verify` says whether it has
};

struct ActionCall {
  std::string kind;
  Symbol node;
  ActionOutcome outcome = ActionOutcome::kFailed;
  std::string evidence;
  Nanos begin, end;
  bool in_audit = false;  // after the last heal and the final reads
  int backup = 0;         // Layout::backup, if the action has a restore; not recorded

  bool is_done() const { return outcome == ActionOutcome::kDone; }
};

Value action_call_to_value(const ActionCall& call);
std::vector<ActionCall> action_calls(const History& history);

}  // namespace assay
