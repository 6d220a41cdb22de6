// Anomalies with their names and witnesses. Each edge of a cycle is derived again from the steps of
// its transactions, so a mistake in the inference cannot become a witness.
#pragma once

#include <optional>

#include "checkers/checker.h"
#include "checkers/txn/version_search.h"

namespace assay::txn {

struct Anomaly {
  std::string name;               // "G-single-realtime"
  ConsistencyModel forbidden_by;  // the weakest such model
  int64_t count = 1;
  std::optional<Witness> witness;  // none if the history does not confirm it
  bool assumes_failures = false;   // it holds only if a failed transaction had no effect
  bool is_missed_write = false;    // of visibility.h; stronger models see it as a cycle too
};

IsolationLevel level_forbidding(ReadAnomaly anomaly);

Anomaly anomaly_of(ReadAnomaly kind, const Sighting& sighting);
// Without a witness.
Anomaly classify(const Cycle& cycle);
// Empty if the history does not show the edge.
std::string edge_sentence(const Edge& edge, const Evidence& evidence);
std::string label_of(const Edge& edge, const Evidence& evidence);
void sort_operations(Witness& witness);
std::optional<Witness> cycle_witness(const Cycle& cycle, const Evidence& evidence);
Anomaly anomaly_of(const Refutation& refutation, ConsistencyModel refuted,
                   const Evidence& evidence);

}  // namespace assay::txn
