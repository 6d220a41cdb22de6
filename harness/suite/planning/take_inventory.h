// Lists all that there is to test in a target on a machine, whatever the profile.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/suite/planning/case_fitter.h"

namespace assay {

// What a test case needs in order to test an item. Items whose recipes have one name share a case.
struct Recipe {
  std::string name;
  std::vector<FaultSpec> faults;
  std::string workload;  // empty: any
  std::function<void(TestSpec&)> set_up = [](TestSpec&) {};
  bool always = false;    // the case is required even if others cover its item
  bool stressed = false;  // as the profile's defaults are, whatever its "cover" says
};

struct Testable {
  InventoryItem item;
  std::optional<Recipe> recipe;  // empty: it gets no test case of its own
};

std::vector<Testable> take_inventory(const CaseFitter& fitter, const Obligations& obligations);

// Of any of the guarantees.
std::vector<FaultEffect> required_faults(const Obligations& obligations);

}  // namespace assay
