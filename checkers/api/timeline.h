// What revisions and real time alone say about API calls, across all prefixes and without a model.
// Only for stores with revisions.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "checkers/api/calls.h"

namespace assay::api {

class Timeline {
 public:
  // `calls` must outlive it.
  Timeline(const History& history, const Calls& calls);

  // The call with the highest revision among those that completed before `op` began; or null.
  const Call* latest_before(const Operation& op) const;
  int64_t revision_before(const Operation& op) const;
  // Whether an acknowledged call made this revision.
  bool is_taken(int64_t revision) const { return taken_.contains(revision); }
  // Whether the store may have discarded this revision by the time that `op` completed.
  bool may_be_compacted(int64_t revision, const Operation& op) const;

  // Of the order of revisions, and of which revisions are served.
  std::vector<Violation> violations() const;

 private:
  void check_order(std::vector<Violation>& found) const;
  void check_consecutive(std::vector<Violation>& found) const;
  void check_past_reads(const Call& call, std::vector<Violation>& found) const;
  void check_refusal(const Call& call, std::vector<Violation>& found) const;
  void check_compaction(const Operation& op, std::vector<Violation>& found) const;
  const Operation* compaction_completed_before(const Operation& op) const;

  const Calls& calls_;
  const bool compacts_itself_;
  std::vector<const Call*> records_;  // by completion: each has a higher revision than all before
  std::vector<Operation> acknowledged_compactions_;  // by completion, with rising revisions
  std::vector<Operation> possible_compactions_;      // by invocation, with rising revisions
  std::set<int64_t> taken_;
};

}  // namespace assay::api
