// The suites of certificates whose folders store no profile. They are frozen, and used only to
// verify, merge and resume such folders.
#pragma once

#include "harness/suite/planning/profile.h"

namespace assay {

Result<Profile> legacy_profile(const std::string& name);

}  // namespace assay
