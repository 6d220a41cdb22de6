// What the faults of a node's disk share. The data folder lies on the disk program
// (disk_program.h), or on a real file system (loop_disk.h), from the daemon's first start on;
// `prepare` mounts it.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "targets/agent/disk/disk_mount.h"
#include "targets/agent/disk/loop_disk.h"
#include "targets/agent/disk/stray_files.h"
#include "targets/agent/disk/sync_relay.h"
#include "targets/agent/node_fault.h"

namespace assay::agent {

struct NodeDisk {
  explicit NodeDisk(const std::string& name) : fuse(name), real(name) {}

  std::string folder, scratch;
  SyncRelay relay;
  DiskMount fuse;
  LoopDisk real;
  std::optional<StrayFiles> strays;
  std::set<std::string> outside;        // the first few that were found; each voids a power loss
  bool used = false;                    // the store has had a file in the folder
  const NodeFault* armed_by = nullptr;  // the one fault that may arm crash points now
};

class DiskFault : public NodeFault {
 public:
  explicit DiskFault(const FaultContext& context);

  Result<void> probe(bool* leftover) override;
  Facility facility() const override { return {"fuse"}; }
  void prepare(const Settings& settings, Done<Environment> done) override;
  bool owns(pid_t child) const override;
  void program_ended(pid_t child, const ExitStatus& exit) override;
  Result<void> heal() override { return {}; }
  Result<void> remove() override;

 protected:
  static constexpr Nanos kDeathTimeout = seconds(4);
  static constexpr Nanos kEffectTimeout = seconds(4);  // until the daemon meets the fault

  static std::string setting(const Settings& settings, const char* name, const char* fallback);
  static uint64_t number_in(const std::string& answer, const std::string& name);  // of "name=2"

  // Such a fault must see every sync, or the store would lose what it had synced.
  virtual bool discards_unsynced() const { return false; }
  virtual bool has_real_file_system() const { return false; }  // to work without the disk program
  // A command for the disk program, once it is mounted.
  virtual std::string first_command(const Settings& /*settings*/) const { return ""; }
  Result<std::string> ask(const std::string& command) const { return disk_->fuse.ask(command); }
  bool is_prepared() const { return prepared_; }
  bool skipped() const { return context_.skip.contains("no-" + kind()); }
  std::string next_seed(const Settings& settings);  // differs between faults and between nodes

  // For a power loss. Call the first at each start, and the second while the daemon still runs.
  void watch_for_strays();
  void look_for_strays(const std::string& daemon);
  // Once the daemon is dead. It has no effect on a store whose data is elsewhere, as the setting
  // "unwritten" says too: the load has changed no file in the data folder of any node.
  Result<FaultSeen> discard_unsynced(const Settings& settings);
  std::string files() const;  // a path to the data folder on which no fault lies
  void keep_files() const;    // as they are now, while the daemon is dead

  FaultContext context_;
  std::shared_ptr<NodeDisk> disk_;

 private:
  Result<void> mount(const Settings& settings);

  bool prepared_ = false;
  uint64_t draws_ = 0;
};

}  // namespace assay::agent
