// Which workload a name means for a target.
#pragma once

#include "harness/plan/plan.h"

namespace assay {

// An input error for a program with a built-in name, or a listed stock workload that the target
// cannot serve.
Result<void> check_listed_workloads(const Target& target);
bool lists_workload(const Target& target, std::string_view name);
// The name that still selects a built-in workload where the target lists the stock one.
std::string built_in_name(const Target& target, const std::string& name);

// The workload that tests it when the faults are what matters.
std::string basic_workload_of(const Target& target);

// Sets the plan's `workload`, `own_workload` and `stock_calls`. Starts no program.
Result<void> resolve_workload(Plan& plan, const std::string& name);

// Passes `done` a client that serves the plan's workload, given one of its target.
Callback<std::unique_ptr<Client>> for_workload(const Plan& plan,
                                               Callback<std::unique_ptr<Client>> done);

}  // namespace assay
