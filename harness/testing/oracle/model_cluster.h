// The nodes of a model store: one FlawedStore, or one for each shard behind correct routers.
#pragma once

#include <deque>
#include <map>

#include "harness/testing/oracle/flawed_store.h"
#include "harness/testing/oracle/model_copies.h"

namespace assay::oracle {

class ModelCluster {
 public:
  ModelCluster(const Design& design, Truth& truth, Loop& loop, Rng rng);

  // As in FlawedStore and Replication, but by a node's index in the whole cluster.
  void boot(sim::Machine& machine);
  void crash(int node);
  void shut_down(int node);  // before crash()
  void tick(int node);
  void receive(int node, std::string_view message);
  void request(int node, const Op& op, const Reply& reply);
  Op deliver(int node, const Op& request, Op answer);
  void end_run();
  sim::Machine* ready_machine(int node);
  Value status(int node);
  Replication& group_of(int node) { return store_of(node).replication(); }

  void back_up(int number) { copies_.back_up(number); }
  void restore(int number);

 private:
  void load(int node, const Op& op, size_t row, const Reply& reply);
  bool is_router(int node) const { return node >= design_.shards * design_.replicas(); }
  FlawedStore& store_of(int node) { return shards_[node / design_.replicas()]; }
  int replica(int node) const { return node % design_.replicas(); }
  void forget_if_leader(int node);
  int shard_of(const Op& op) const;
  void send(int from, int to, std::function<void()> deliver);
  void route(int router, const Op& op, const Reply& reply);

  const Design design_;
  Loop& loop_;
  Rng rng_;
  ModelCopies copies_{design_.copies, loop_, rng_.stream("copies")};
  std::deque<FlawedStore> shards_;
  std::set<int> forgetful_;  // shards
  std::set<int> shutting_down_;
  Nanos lists_busy_until_;
  bool has_crashed_ = false, has_ignored_largest_ = false;
  std::vector<sim::Machine*> machines_;
  std::map<std::pair<int, int>, Nanos> offered_;  // when a router last heard that a node can serve
  std::deque<std::function<void()>> messages_;    // of routers, as in Replication
};

}  // namespace assay::oracle
