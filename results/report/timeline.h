// Timeline: the run cut into columns of equal time, for plots: how many operations ended in each,
// how, on which node, and how long they took. One pass over the history; the size does not depend
// on it.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "checkers/cluster/latency.h"
#include "checkers/history/history.h"
#include "results/report/digest.h"

namespace assay::report {

struct Timeline {
  Nanos end;                                   // of the run; columns share [0, end)
  std::vector<Outcomes> all;                   // per column, by time of completion
  std::vector<std::vector<Outcomes>> by_node;  // in the order of Digest::nodes, per column
  std::vector<LatencyDistribution> latency;    // per column, of ok operations
  std::vector<std::pair<Symbol, LatencyDistribution>> by_f;  // of ok operations, order of Digest::by_f
  int64_t load_peak = 0;  // the most operations in a column, apart from the final reads

  double column_seconds() const { return to_seconds(end) / static_cast<double>(all.size()); }
};

// A history without times gives one without operations.
Timeline timeline_of(const History& history, const Digest& digest, size_t columns);

}  // namespace assay::report
