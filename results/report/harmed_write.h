// From a wrong read back to the write that it lacks. Pure.
#pragma once

#include <span>
#include <string>

#include "checkers/history/history.h"

namespace assay::report {

// When each node was last seen to have that write, and first seen to lack it. Empty if the witness
// has no acknowledged change that the read should have shown.
std::string fate_of_harmed_write(const History& history, std::span<const Operation> witness,
                                 const Operation& wrong);

}  // namespace assay::report
