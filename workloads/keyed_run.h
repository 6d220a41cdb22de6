// KeyedRun: a run whose load is many keys, each worked on by one group of workers, and what every
// workload shares at the end of a run.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <unordered_set>
#include <vector>

#include "workloads/final_operations.h"
#include "workloads/gen/keys.h"
#include "workloads/workload.h"

namespace assay {

// How the runs of a workload differ from that of a register.
struct KeyedShape {
  // The generator of a key says itself when the key is used up (it is made for so many operations
  // as drawn below), and leaves nothing in the middle; there is no bound of processes.
  bool whole = false;
  // The operation that looks at a key in the end; without: a read of it.
  std::function<Op(Symbol key)> last_look;
  // For a workload that also uses keys of its own: sees every completion, even after the group has
  // moved to another key, and names those keys for the final reads.
  std::function<void(const Op& completion, Nanos now)> on_completion;
  std::function<std::vector<Symbol>()> other_keys;
  std::vector<Symbol> unused_ops;  // those of the workload that this run does without
  std::vector<Symbol> added_ops;   // and those that only this run sends
};
// So many operations for this key, of a `whole` shape.
int64_t operations_of_key(const WorkloadOptions& options, const Rng& key_stream);

class KeyedRun final : public WorkloadRun {
 public:
  // An input error when the options do not fit together.
  static Result<std::unique_ptr<WorkloadRun>> start(const Workload& workload,
                                                    const WorkloadOptions& options,
                                                    gen::ConcurrentKeys::KeyGenerator make,
                                                    KeyedShape shape = {});

  KeyedRun(const Workload& workload, const WorkloadOptions& options,
           gen::ConcurrentKeys::KeyGenerator make, KeyedShape shape);
  Gen load() override;
  // The keys in use, then all others.
  Gen final_reads() override;
  std::vector<Symbol> ops() const override;
  bool guarded() const override { return workload_.guarded(); }

 private:
  void remember_keys();
  std::vector<Symbol> final_keys();

  const Workload& workload_;
  const WorkloadOptions options_;
  const KeyedShape shape_;
  gen::ConcurrentKeys keys_;
  std::vector<Symbol> used_;  // keys that had an operation, oldest first
  std::unordered_set<Symbol> remembered_;
};

// Of a group, so many workers (the first ones) only read: writes that hang must not keep all
// workers from seeing what is wrong.
int readers_of_group(int group_size);

// For workloads whose keys are all in use throughout.
Result<void> check_fixed_keys(const WorkloadOptions& options);

// final_operations() of the keys that `keys` gives when it is asked.
Gen final_reads_of(const WorkloadOptions& options, std::function<std::vector<Symbol>()> keys);

// Header members of a workload that is judged as a cas-register per key, null at first.
Value cas_register_header();

}  // namespace assay
