// Which test cases matter most when there is no time for all. Pure.
#pragma once

#include <set>
#include <vector>

#include "harness/suite/recording/records.h"
#include "harness/suite/suite.h"

namespace assay {

// The record of a test case in which everything goes as planned.
CertificateCell best_record(const SuiteCell& cell);

// Those of the `waiting` cells without which a guarantee would have less evidence than with all of
// them or a required item none, and the negative controls. Earlier cells are preferred. One without
// a conclusive record is assumed to go as planned.
std::set<size_t> required_cases(const Suite& suite, const std::set<size_t>& waiting,
                                const Ledger& records, const KnownFailures& known);

// Whether a cell has missed a required item that no other one has tested or can still test.
bool is_last_chance(const Suite& suite, const SuiteCell& cell, const Ledger& records);

// The indexes of all cells. First come, in the profile's order, those with an item, cluster size or
// setting that no earlier one has. The others follow by the pairs of items that they add.
std::vector<size_t> cases_by_value(const Suite& suite);

}  // namespace assay
