// Finds the test cases that test nothing new once they are fitted to a target.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/plan/plan.h"
#include "harness/suite/planning/profile.h"

namespace assay {

// A test case before and after it was fitted.
struct FittedCase {
  std::string name;
  std::string workload;
  std::string asked;   // equal for cases that the profile itself repeats
  std::string fitted;  // equal for cases that differ only in their seed and length
  std::set<std::string> faults;
  // It has lost all its faults, or its scenarios, or it is about the size of a cluster and has one
  // node or groups. It sets no option either.
  bool emptied = false;
  bool lost_scenarios = false;  // it is about some that run only if named, and none is possible
  bool paired = false;          // it also runs with other kinds of token
  bool has_groups = false;
  bool all_partitions = false;
};
FittedCase fitted_case(const ProfileCase& entry, const Profile& profile, const TestSpec& fitted,
                       const Plan& plan, bool paired);

// For each case, why it adds nothing to those that are kept; empty for those.
std::vector<std::string> redundancies(const std::vector<FittedCase>& cases);

}  // namespace assay
