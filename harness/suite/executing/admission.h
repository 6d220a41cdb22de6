// Decides from the measured load whether this machine can take one more run. Runs mostly wait, and
// differ a hundredfold in cost between stores, so no fixed number per core fits. Pure.
#pragma once

#include <optional>
#include <string>

#include "harness/suite/executing/machine_load.h"

namespace assay {

class Admission {
 public:
  // Several times a second.
  void observe(Nanos now, const MachineSample& sample);
  void run_started();
  void run_ended(Nanos took = {}, Nanos cpu = {});
  // Always true when nothing runs.
  bool has_room() const;
  // Why there is no room, for people; empty until a run has shown its cost.
  std::string limit() const;

 private:
  double cores_per_run() const { return cpu_seconds_ / run_seconds_; }

  double own_cores_per_run() const { return to_seconds(own_cpu_) / to_seconds(own_time_); }
  bool memory_fits(const MachineSample& sample) const;

  Nanos own_time_, own_cpu_;  // of the runs that have ended
  int running_ = 0, ended_ = 0;
  std::optional<MachineSample> last_;
  Nanos last_time_;
  double busy_cores_ = 0;  // lately; runs that just started count at their expected cost
  // Fading sums, which begin with a cautious guess.
  double cpu_seconds_ = 1.2;
  double run_seconds_ = 1;
  double idle_memory_ = 0;             // available when nothing ran
  double memory_per_run_ = 512 << 20;  // the highest lately
};

}  // namespace assay
