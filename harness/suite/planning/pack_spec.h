// Merges the specs of test cases into that of one run. Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/plan/plan.h"
#include "harness/suite/suite.h"

namespace assay {

// What a test case asks of a run that it shares.
struct PackMember {
  const SuiteCell* cell = nullptr;
  std::string cluster;  // equal for those that may share a run
  std::string faults;   // equal for those that differ only in their load and length
  std::set<std::string> goals;
  std::vector<std::string> episodes;  // with each named pair written out
  std::vector<std::string> alone;     // as in a spec
  int situations = 0;                 // among the goals
  bool has_plain_registers = false;
};

std::set<std::string> goals_of(const Plan& plan);

// Nothing if the test case needs a run of its own. The cell must outlive the result.
std::optional<PackMember> pack_member(const SuiteCell& cell, const Plan& plan);

// For members of one `cluster`. Nothing if they disagree on a fault or a workload.
std::optional<TestSpec> pack_spec(const std::vector<PackMember>& members);

}  // namespace assay
