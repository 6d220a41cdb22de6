// Decides the consistency models of a history of transactions, and collects its anomalies.
#pragma once

#include <map>

#include "checkers/txn/anomalies.h"

namespace assay::txn {

class Analysis {
 public:
  // The arguments must outlive it.
  Analysis(const History& history, const Writes& writes, TxnModel model, const Budget& budget);

  Outcome decide(ConsistencyModel model);
  // Each model that fails forbids at least one of them. Decides all models. The worst come first,
  // except that a fractured read is last, since it is also a cycle.
  std::vector<Anomaly> anomalies();
  size_t reads() const { return evidence_.reads; }

 private:
  Outcome outcome_of(ConsistencyModel model);  // decide_alone(), once
  Outcome decide_alone(ConsistencyModel model);
  void add_refutation(ConsistencyModel model, std::vector<Anomaly>& anomalies);
  void add_cycles(IsolationLevel level, std::vector<Anomaly>& anomalies);

  TxnModel model_;
  const Budget& budget_;
  Evidence evidence_;
  Graph graph_;
  std::map<ConsistencyModel, Outcome> outcomes_;
  std::map<ConsistencyModel, Refutation> refutations_;
  std::map<ConsistencyModel, Witness> fractured_reads_;
};

}  // namespace assay::txn
