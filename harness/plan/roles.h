// Turns what a spec asks of any store into settings of one target: roles become values of its
// options, and times relative to its election timeout become milliseconds.
#pragma once

#include <vector>

#include "checkers/base/option_role.h"
#include "harness/plan/spec.h"
#include "targets/api/target.h"

namespace assay {

// The spec with a value, picked by the seed, for each option that serves one of its roles. Its own
// settings come first, then its roles in their order, then the role "stress".
TestSpec with_role_settings(TestSpec spec, uint64_t seed, const TargetInfo& target);

// The roles of the spec that no option of the target serves.
std::vector<OptionRole> unmapped_roles(const TestSpec& spec, const TargetInfo& target);

// The store's time scale: its shortest election timeout, or a usual one if it claims none.
Nanos time_scale(const Claims& claims);

// Replaces fault settings of the form "80% of the election timeout[, at most 1000ms]". A malformed
// one is an input error.
Result<void> scale_fault_settings(TestSpec& spec, Nanos election_timeout);

}  // namespace assay
