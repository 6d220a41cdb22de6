// Decides the consistency models of a history of transactions, and collects its anomalies. Nothing
// is computed for a model until it is asked for.
#pragma once

#include <map>

#include "checkers/txn/anomalies.h"

namespace assay::txn {

class Analysis {
 public:
  // The arguments must outlive it.
  Analysis(const History& history, const Writes& writes, TxnModel model, const Budget& budget);

  Outcome decide(ConsistencyModel model, Effort effort = Effort::kFull);
  Outcome known(ConsistencyModel model) const;  // what follows from the decisions so far
  // Decides, briefly, all models that these imply. Each one that fails forbids at least one of the
  // anomalies. The worst come first, except that missed writes are last, since they are also
  // cycles.
  std::vector<Anomaly> anomalies(const std::vector<ConsistencyModel>& strongest);
  size_t reads() const { return evidence_.reads_checked; }

 private:
  struct Attempt {
    Outcome outcome;
    Effort effort;
  };

  void attempt(ConsistencyModel model, Effort effort);  // unless it could add nothing
  Outcome decide_alone(ConsistencyModel model, SearchLimit limit);
  bool needs_search(ConsistencyModel model) const;
  const Graph& graph_for(ConsistencyModel model);  // valid until a call for a stronger model
  void add_refutation(ConsistencyModel model, std::vector<Anomaly>& anomalies);
  bool add_cycles(ConsistencyModel model, std::vector<Anomaly>& anomalies);

  const Budget& budget_;
  Evidence evidence_;
  std::optional<Graph> weak_graph_;  // without real time, and perhaps without rw edges
  std::optional<Graph> full_graph_;
  std::map<ConsistencyModel, Attempt> attempts_;
  std::map<ConsistencyModel, Anomaly> refutations_;  // of failures that no plain cycle shows
};

}  // namespace assay::txn
