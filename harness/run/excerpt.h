// The few lines of a running history that can prove an anomaly of the cluster as a whole: those of
// the nemesis, each new claim about a term's leader, and between two lines of the nemesis the first
// success of each kind of operation on each node.
#pragma once

#include <map>
#include <set>
#include <utility>

#include "checkers/checker.h"

namespace assay {

class Excerpt {
 public:
  // With more than `lines_max` lines it proves nothing further.
  explicit Excerpt(size_t lines_max) : lines_max_(lines_max) {}

  // Takes the history's next line. True if refuting() is worth asking again.
  bool take(const Op& line);
  // Some lines of clients were skipped.
  void note_gap() { invocations_.clear(); }
  // One of the header's checkers that finds the lines so far invalid, or null.
  const Checker* refuting(const HistoryHeader& header) const;

 private:
  void take_client(const Op& line);

  const size_t lines_max_;
  std::map<int64_t, Op> lines_;                    // by index
  std::map<Process, Op> invocations_;              // open, and later than the nemesis's last line
  std::set<std::pair<Symbol, Symbol>> succeeded_;  // node and f, since that line
  std::set<std::pair<int64_t, Symbol>> leaders_;   // by term
};

}  // namespace assay
