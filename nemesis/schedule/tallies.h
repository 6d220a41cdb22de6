// Tallies: how the store has answered one workload lately. A schedule waits for those of every
// workload of its run. Pure.
#pragma once

#include <optional>
#include <vector>

#include "checkers/claims/topology.h"
#include "workloads/gen/generator.h"

namespace assay {

using NodeSet = std::vector<int>;  // node indexes

bool shows_a_working_node(const Op& completion);

// What became of the operations that were sent to one node since Tallies::restart.
struct Tally {
  bool asked = false;     // includes operations that were already open
  bool invoked = false;   // excludes them
  bool answered = false;  // ok, or a refusal that only a working node gives
  bool write_asked = false;
  bool write_answered = false;
  int writes_open = 0;
  Nanos write_ended;  // the latest
  int ok = 0;
  int writes_ok = 0;
  int compactions = 0;
};

// Which requests make up one service.
enum class ServiceGrain : uint8_t { kReadsOrWrites, kEachKind };

class Tallies {
 public:
  // The workers from `workers` on are probes.
  Tallies(std::vector<int> node_of_worker, int workers, int nodes, Topology topology);

  void sent(Worker worker, const Op& op);
  void ended(Worker worker, const Op& completion, Nanos now);

  void restart();
  // Successes on other shards than this group say nothing of its failover, and are not tallied.
  void count_only(std::optional<int> shard) { shard_ = shard; }
  bool has_open_write() const;
  Tally of(const NodeSet& nodes) const;
  // Whether these nodes have failed a service since that time or keep it waiting, and have not
  // served it since.
  bool has_outage(const NodeSet& nodes, Nanos since, ServiceGrain grain) const;

 private:
  // One kind of request to one node.
  struct Service {
    int node = 0;
    Symbol kind;
    bool writes = false;
    int open = 0;
    Nanos served{-1}, failed{-1};  // the latest
  };

  struct Request {
    bool open = false;
    bool tallied = false;  // it was invoked since restart()
    bool writes = false;
    size_t service = 0;  // its index, while it is tallied
  };

  std::vector<int> node_of_worker_;
  int workers_;
  Topology topology_;
  std::optional<int> shard_;
  std::vector<Request> requests_;  // by worker
  std::vector<Tally> tallies_;     // by node
  std::vector<Service> services_;
};

}  // namespace assay
