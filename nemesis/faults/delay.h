// The settings of slow links, as --set and scripts give them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "checkers/base/error.h"
#include "nemesis/nemesis.h"
#include "targets/api/link_delay.h"

namespace assay {

inline constexpr Nanos kDelayMax = seconds(60);  // of delay and of jitter

// Settings by name (delay_options); what is absent has its default. An input error names the
// setting, what was expected and what was found.
Result<LinkDelay> read_delay(const std::map<std::string, std::string>& settings);
std::vector<SettingInfo> delay_options();
// Of a step of a script, in which absent options are off.
Result<LinkDelay> read_delay_step(const Value& step);

}  // namespace assay
