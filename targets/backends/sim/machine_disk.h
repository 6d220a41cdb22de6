// A simulated machine's disk: the timing of its operations, and its faults.
#pragma once

#include <optional>
#include <string>

#include "targets/backends/sim/world.h"
#include "targets/stores/raft/sim/sim_disk.h"

namespace assay::sim {

enum class DiskCall : uint8_t { kWrite, kSync, kRead };

class MachineDisk {
 public:
  // Runs a function in the machine's current process after a delay.
  using InProcess = std::function<void(Nanos delay, std::function<void()>)>;

  MachineDisk(const World& world, Rng rng, InProcess in_process);
  MachineDisk(const MachineDisk&) = delete;
  MachineDisk& operator=(const MachineDisk&) = delete;

  raft::SimDisk& files() { return files_; }
  uint64_t bytes();
  // The injected error that this call meets; null if it succeeds.
  const char* error_of(DiskCall call, size_t bytes);

  void hang_syncs() { syncs_hang_ = true; }  // until the power fails
  // Until a call with no delay. `on_first` is posted when a sync is delayed.
  void delay_syncs(Nanos by, std::function<void()> on_first);
  int64_t delayed_syncs() const { return delayed_syncs_; }
  std::string lose_power();  // returns the evidence
  // Posts `fn` just before one of the next few operations that are not the log's appends or syncs.
  void before_rare_operation(std::function<void()> fn);

  // "disk-error" or "disk-full". `on_first_error` is posted.
  void begin_errors(const NodeFault& fault, std::function<void()> on_first_error);
  int64_t errors(const std::string& kind) const;
  void end_errors(const std::string& kind);

  // Flips a bit that was durable before its file's last synced write, so that a store can tell it
  // from a torn write. Returns the evidence; empty if there is no such bit.
  std::string corrupt();
  void set_log_files(std::string glob) { log_files_ = std::move(glob); }  // for corrupt()
  bool has_damaged_file();
  void repair();

 private:
  struct Errors {
    bool full = false;
    DiskCall call = DiskCall::kWrite;
    int64_t left = 0;  // calls or bytes that still succeed
    int64_t count = 0;
    std::function<void()> on_first;
  };
  struct Damage {
    std::string file;
    size_t offset = 0;
    char original = 0;
    char damaged = 0;
  };

  void schedule(const raft::DiskOp& op);
  void work();

  const World& world_;
  Rng rng_;
  raft::SimRandom loss_random_;
  const InProcess in_process_;
  raft::SimDisk files_;
  bool syncs_hang_ = false;
  Nanos sync_delay_{};
  int64_t delayed_syncs_ = 0;
  std::function<void()> on_first_delay_;
  std::function<void()> before_rare_;
  uint64_t rare_to_skip_ = 0;
  std::map<std::string, Errors> errors_;  // by the fault's kind
  std::vector<Damage> damage_;
  std::string log_files_;
};

}  // namespace assay::sim
