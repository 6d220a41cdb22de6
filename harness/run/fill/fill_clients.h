// The fill's own clients, a few on each node. Their requests are not recorded. On the Loop's
// thread.
#pragma once

#include <deque>

#include "harness/plan/plan.h"
#include "harness/run/runner.h"

namespace assay {

// What may replace their clients: see SecondOpinion. Its workers are numbered from 0.
struct FillSessions {
  std::function<std::unique_ptr<Client>(Worker, const NodeInfo&)> client_for;  // null: the usual
  std::function<bool(Worker, const NodeInfo&, const Op& completion)> ends_session;
};

class FillClients {
 public:
  using Done = std::function<void(const Op& completion)>;

  // The references must outlive it. The members of `sessions` may be empty, and may change.
  FillClients(Loop& loop, const ClusterPlan& plan, const FillSessions& sessions);

  // `node` indexes Plan::client_nodes. The request waits for a free client, and `done` never runs
  // inside the call.
  void send(int node, Op op, Done done);
  bool has_room(int node) const { return open_[node] < per_node_; }
  bool is_idle() const;
  void stop();  // no `done` runs after it

 private:
  class Dispatcher;
  using Request = std::pair<Op, Done>;

  const int per_node_;
  std::vector<std::deque<Request>> queues_;  // by node
  std::vector<int> open_;                    // likewise: queued or under way
  HistoryWriter no_file_;
  Recorder unrecorded_;
  Runner runner_;
};

}  // namespace assay
