// Write probes: a steady trickle of writes to every node, each to a key of its own.
//
// They have enough workers to keep their pace while every request hangs, so they see a failover end
// while the workload's clients still wait for their timeouts. Reading them back counts lost writes.
#pragma once

#include <memory>
#include <vector>

#include "workloads/gen/generator.h"

namespace assay {

class WriteProbes {
 public:
  struct Options {
    Worker first = 0;  // worker `first + i` is pinned to node `i % nodes`
    int workers = 0;   // a multiple of `nodes`
    int nodes = 1;
    Nanos op_timeout;
  };
  explicit WriteProbes(const Options& options) : options_(options) {}

  // Both generators may outlive this object.
  Gen beside(Gen load) const;  // probes until the load is done
  Gen read_back() const;       // asks every node for every acknowledged probe

 private:
  Options options_;
  std::shared_ptr<std::vector<Symbol>> keys_ = std::make_shared<std::vector<Symbol>>();
};

}  // namespace assay
