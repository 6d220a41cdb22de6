// What a description gives to its programs, and results must not show (targets/api/secrets.h).
#pragma once

#include <string>
#include <vector>

#include "targets/adapters/exec/description.h"

namespace assay::exec {

// Whether results hold a reference in place of this value of the option.
bool is_private_setting(const Description& description, const std::string& option,
                        const std::string& value);

// What a stored value of the option stands for. Planning needs no private value, so a reference
// without its variable stays.
std::string real_setting(const Value& option, const std::string& name, std::string value);

// From now on, this process masks the credentials in the description and in the variables that it
// names. `commands` are those of the nodes.
void note_secrets_of(const Description& description, std::vector<const Command*> commands);

}  // namespace assay::exec
