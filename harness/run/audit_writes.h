// The final audit's own writes, for what a random load may never ask after the last heal: old keys
// of each shard, a matching compare-and-set through each node, and a value of the claimed size.
//
// They follow the final reads, so that they cannot cover up a lost write.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "harness/run/recovery_wait.h"

namespace assay {

class AuditWrites {
 public:
  struct Options {
    RecoveryWait wait;
    bool cas = false;
    bool largest_value = false;
  };
  using OldKeys = std::map<int, std::vector<Symbol>>;  // by shard, oldest first; -1: not named

  explicit AuditWrites(Options options) : options_(std::move(options)) {}

  // Both generators may outlive this object.
  Gen observing(Gen load) const;  // learns the old keys
  // One at a time, each until it is served. One that never is ends them all.
  Gen writes() const;

 private:
  Options options_;
  std::shared_ptr<OldKeys> keys_ = std::make_shared<OldKeys>();
};

}  // namespace assay
