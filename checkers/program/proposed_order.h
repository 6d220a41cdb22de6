// A program's own search for a linearization, which saves a round trip for each step. It is only a
// proposal: Assay verifies an order, and concludes nothing if there is none.
#pragma once

#include <functional>

#include "checkers/linearizable/generic/general_problem.h"
#include "checkers/program/step_table.h"

namespace assay::own_workload {

class ProposedOrder {
 public:
  enum class Status : uint8_t { kSearching, kVerified, kGivenUp };

  // Which of the operations that fit it tries first.
  enum class Preference : uint8_t { kEarliestReturn, kEarliestCall };

  // Both must outlive it. A program has one search at a time.
  ProposedOrder(StepTable& table, const linearizable::GeneralProblem& problem,
                Preference preference = Preference::kEarliestReturn)
      : table_(table), problem_(problem), preference_(preference) {}

  // Continues until the program has visited `nodes` configurations in all. Throws Abandon.
  Status search(uint64_t nodes, const std::function<bool()>& exhausted);
  uint64_t nodes() const { return nodes_; }
  bool has_rejection() const { return has_rejection_; }  // as StepTable's

 private:
  uint32_t call_of(const linearizable::GeneralOp& op) const;
  Value operations() const;
  void verify(const Value& order);

  StepTable& table_;
  const linearizable::GeneralProblem& problem_;
  const Preference preference_;
  uint64_t nodes_ = 0;
  bool has_rejection_ = false;
};

}  // namespace assay::own_workload
