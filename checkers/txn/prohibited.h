// Anomalies that are prohibited by name, as Elle's option `anomalies` does, beside those that the
// claimed models forbid.
#pragma once

#include <string>
#include <vector>

#include "checkers/txn/isolation.h"

namespace assay::txn {

struct Prohibited {
  std::string name;
  ConsistencyModel absent_under;   // the weakest model that rules it out
  std::vector<std::string> cases;  // the anomalies that are instances of it
  bool is_cycle = false;           // so another cycle among the same transactions can hide it
};

// Those of the header's `anomalies`; an input error for an unknown name.
Result<std::vector<Prohibited>> prohibited_anomalies(const HistoryHeader& header);

}  // namespace assay::txn
