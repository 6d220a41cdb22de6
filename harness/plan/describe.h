// What a report says about where and with what a run was made.
#pragma once

#include <ctime>
#include <string>
#include <string_view>

#include "harness/plan/plan.h"
#include "results/files/run_info.h"
#include "results/stored/store.h"
#include "targets/digest/sha256.h"

namespace assay {

RunInfo describe(const Plan& plan, const RunFolder& folder, const std::string& command_line,
                 std::time_t now);

// spec.json of a run folder: the spec as used, and the member "run".
Value spec_file(const RunInfo& info);

// As hash_file(), of the plain bytes, also if the file is compressed.
Result<std::string> hash_history(const std::string& path);

// "name, Linux 6.1, 2 cores".
std::string describe_host();

// The folder that holds this program: where assay-agent and assay-raft are looked for.
std::string own_folder();
std::string own_program();

// The members in which the workloads of one run differ.
void describe_workload(const Plan& plan, const RunFolder& folder, RunInfo& info);

}  // namespace assay
