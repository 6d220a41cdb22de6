// Waits until a cluster works, before the load: a bring-up that fails says nothing about the store.
#pragma once

#include <functional>

#include "harness/plan/plan.h"
#include "harness/run/observer.h"
#include "results/stored/store.h"
#include "targets/backends/cluster/node_cluster.h"

namespace assay {

struct Readiness {
  Loop& loop;
  const ClusterPlan& plan;
  const RunFolder& folder;
  Observer& observer;              // already started
  NodeCluster* cluster = nullptr;  // null if the run starts no nodes
  std::function<bool()> abandoned;
  Callback<void> done;  // not called once it is abandoned
  std::function<void(const std::string& what)> awaited = [](const std::string&) {};
};

// Target::try_clients, which says after a few seconds what it waits for.
void try_clients_aloud(Loop& loop, Target& target, std::function<void(const std::string&)> awaited,
                       const Callback<void>& done);

// Starts the cluster's daemons, if there is one, and checks a leader, the clients and the members.
void await_readiness(Readiness readiness);

}  // namespace assay
