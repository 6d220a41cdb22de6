// The load of a benchmark: plain reads and writes of a fixed set of records, which are written
// first. Values are unique, so that even the hottest key is checked without a search.
//
// Source: Cooper et al., Benchmarking Cloud Serving Systems with YCSB (2010).
#pragma once

#include "workloads/workload.h"

namespace assay {

enum class KeyDistribution : uint8_t { kUniform, kZipfian };

struct RecordMix {
  KeyDistribution distribution = KeyDistribution::kUniform;
  int64_t read_percent = 50;
};

Result<std::unique_ptr<WorkloadRun>> start_record_mix(const WorkloadOptions& options,
                                                      RecordMix mix);

}  // namespace assay
