// An inventory in words, for --plan and the pages of a certificate. Plain text, not yet escaped.
#pragma once

#include <string>
#include <vector>

#include "results/assessment/inventory.h"

namespace assay::report {

// One line: the tested actions by name, and the other kinds by number. Empty if there are none.
std::string tested_summary(const Inventory& inventory);
// A line for each kind, such as "operations: read, write".
std::vector<std::string> tested_lines(const Inventory& inventory);

// A line for each status and reason, such as "impossible: fault pause (why)".
std::vector<std::string> declared_gap_lines(const Inventory& inventory);  // without guarantees
std::vector<std::string> other_gap_lines(const Inventory& inventory);

// A line for each thing that the description could declare, with what that would add.
std::vector<std::string> undeclared_lines(const Inventory& inventory);

}  // namespace assay::report
