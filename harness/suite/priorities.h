// Which test cases matter most when there is no time for all. Pure.
#pragma once

#include <set>
#include <vector>

#include "harness/suite/records.h"
#include "harness/suite/suite.h"

namespace assay {

// The record of a test case in which everything goes as planned.
CertificateCell best_record(const SuiteCell& cell);

// Those of the `waiting` cells without which a guarantee would have less evidence than with all of
// them, and the negative controls. Earlier cells are preferred. One without a conclusive record is
// assumed to go as planned.
std::set<size_t> required_cases(const Suite& suite, const std::set<size_t>& waiting,
                                const RecordSet& records, const KnownFailures& known);

// The indexes of all cells. First come those with a workload, fault, sequence, cluster size or
// setting that no earlier one has. Otherwise the profile's order holds.
std::vector<size_t> cases_by_value(const Suite& suite);

}  // namespace assay
