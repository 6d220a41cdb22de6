// HostMonitor: how the machine that runs the driver fared: gaps in the driver's own scheduling,
// CPU time stolen by the hypervisor, threads that want a core, and how long one fsync takes. A progress that is missing
// while the host itself stood still says nothing about a store.
//
// On the Loop's thread, but for the fsync, which has a thread of its own.
#pragma once

#include <memory>
#include <map>
#include <string>
#include <vector>

#include "harness/run/recorder.h"
#include "harness/run/cpu_quota.h"

namespace assay {

class HostMonitor {
 public:
  // The fsync is of a small file in this folder.
  HostMonitor(Loop& loop, Recorder& recorder, std::string folder);
  ~HostMonitor();
  // The threads below these processes are the nodes' own load, which excuses nothing.
  void start(std::vector<int> agents);
  void stop();

  // USER_HZ ticks of all CPUs since boot; 0 where the kernel does not say.
  struct CpuTicks {
    int64_t all = 0, idle = 0, stolen = 0;
  };

 private:
  struct Fsync;
  void tick();
  void report();
  void add_throttling(Value::Object& line);

  Loop& loop_;
  Recorder& recorder_;
  std::unique_ptr<Fsync> fsync_;
  std::vector<int> agents_;
  Nanos last_tick_{};
  Nanos last_report_{};
  Nanos stall_{};  // the longest gap since the last report
  CpuTicks cpu_;   // at the last report
  std::optional<CpuQuota> quota_ = cpu_quota();  // likewise
  std::map<int, int64_t> nodes_cpu_ms_;         // likewise, by process
  int64_t runnable_ = 0, ticks_ = 0;  // sums since the last report
  bool running_ = false;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace assay
