// The settings of message faults, as --set and scripts give them.
#pragma once

#include <map>
#include <string>

#include "nemesis/nemesis.h"

namespace assay {

// Absent settings have the defaults of the nemesis. Types are checked by whoever knows the store.
Result<MessageRule> read_message_rule(const std::map<std::string, std::string>& settings);
// The same for a script's step, which by default affects the next matching message.
Result<MessageRule> read_message_step(const Value& step);
// Whether the store at a site has the types of message that a rule names: else an input error.
Result<void> check_message_types(const FaultSite& site, const MessageRule& rule);

}  // namespace assay
