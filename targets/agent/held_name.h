// Names that have one holder at a time among all processes of a network, whoever their users are.
#pragma once

#include <string>

namespace assay::agent {

// Until this process ends; its children do not have it. False: another process holds it.
bool hold_name(const std::string& name);

}  // namespace assay::agent
