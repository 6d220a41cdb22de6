// Results hold a reference in place of each private setting of a described store
// (targets/api/secrets.h). That of free text ends in a digest, so that two values can be told
// apart. The digest leaves out what is known to be a credential, which may be weak or be renewed.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/base/error.h"

namespace assay {

// Replaces the private values. An input error, after all are replaced, if a reference has no value
// or another than it had. Call it on the main thread.
Result<void> seal_settings(const std::string& target, std::map<std::string, std::string>& settings);

// Whether `stored` is what results would hold for this value of the setting.
bool stands_for(const std::string& stored, std::string_view setting, const std::string& value);
// The same for the texts of two profiles.
bool stands_for_profile(const std::string& stored, const std::string& profile);

// The command line with these arguments, which shows no more than the `sealed` settings do.
std::string command_to_store(const std::vector<std::string>& arguments,
                             const std::map<std::string, std::string>& sealed);

}  // namespace assay
