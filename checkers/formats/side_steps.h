// Steps such as a test's set-up, which a client process records as the nemesis does: in two info
// lines. They are no operations on the data. Private to the readers of histories.
#pragma once

#include <map>
#include <unordered_set>
#include <utility>

#include "checkers/formats/history_collector.h"

namespace assay {

class SideSteps {
 public:
  // Call it for each line of a client. True if the line is to be left out.
  bool takes(const Op& line, Place place);
  // An error if such a line may be an operation that has lost its invocation.
  Result<void> finish(HistoryCollector& collector) const;

 private:
  struct Step {
    Place first;
    int64_t lines = 0;
  };
  std::unordered_set<Symbol> invoked_;
  std::map<std::pair<int64_t, Symbol>, Step> steps_;  // by process and name
};

}  // namespace assay
