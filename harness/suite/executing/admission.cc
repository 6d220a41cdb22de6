#include "harness/suite/executing/admission.h"

#include <algorithm>
#include <cmath>

#include "checkers/base/formatting.h"

namespace assay {
namespace {

// Runs need their CPU in bursts, so the cores are full only if the last one may exceed them a
// little.
constexpr double kCoreShareMax = 0.95, kDemandMax = 1.1;
// A saturated machine hides how much more its runs would use. Taking the measurement as it is
// would replace each run that ends, and never back off.
constexpr double kSaturatedShare = 0.95, kHiddenDemand = 1.5;
// Other programs must share the cores, so a suite may use this much whatever they do.
constexpr double kFairShare = 0.5;
constexpr double kMemoryReserve = 256 << 20;
constexpr Nanos kSampleGapMin = milliseconds(200);  // the kernel counts CPU time in 10 ms ticks
// How long each estimate remembers, in seconds.
constexpr double kLoadMemory = 2, kCostMemory = 20, kFootprintMemory = 60;

}  // namespace

void Admission::observe(Nanos now, const MachineSample& sample) {
  const auto available = static_cast<double>(sample.memory_available);
  if (running_ == 0) idle_memory_ = available;
  if (last_) {
    if (now - last_time_ < kSampleGapMin) return;
    const double span = static_cast<double>((now - last_time_).count) / 1e9;
    double used = static_cast<double>((sample.cpu_used - last_->cpu_used).count) / 1e9;
    if (std::min(used / span, busy_cores_) >= kSaturatedShare * sample.cores) used *= kHiddenDemand;
    const auto kept = [span](double memory) { return std::exp(-span / memory); };
    busy_cores_ = std::lerp(used / span, busy_cores_, kept(kLoadMemory));
    if (running_ > 0) {
      cpu_seconds_ = cpu_seconds_ * kept(kCostMemory) + used;
      run_seconds_ = run_seconds_ * kept(kCostMemory) + span * running_;
      memory_per_run_ =
          std::max(memory_per_run_ * kept(kFootprintMemory), (idle_memory_ - available) / running_);
    }
  }
  last_ = sample;
  last_time_ = now;
}

void Admission::run_started() {
  ++running_;
  busy_cores_ += cores_per_run();
}

void Admission::run_ended(Nanos took, Nanos cpu) {
  own_time_ += took;
  own_cpu_ += cpu;
  --running_;
  ++ended_;
  busy_cores_ = std::max(0.0, busy_cores_ - cores_per_run());
}

bool Admission::has_room() const {
  if (running_ == 0) return true;
  if (!last_) return false;
  // The average guards against a quiet moment, and the recent load against a busy one.
  const double cores = std::max(busy_cores_, cores_per_run() * running_);
  // A run that fits by half is started, or a small machine would leave much of a core unused.
  const bool cpu_fits = cores + cores_per_run() / 2 <= kCoreShareMax * last_->cores &&
                        cores + cores_per_run() <= kDemandMax * last_->cores;
  const bool is_fair =
      own_cpu_ > Nanos{} && own_cores_per_run() * (running_ + 1) <= kFairShare * last_->cores;
  return (cpu_fits || is_fair) && memory_fits(*last_);
}

bool Admission::memory_fits(const MachineSample& sample) const {
  return std::min(static_cast<double>(sample.memory_available),
                  idle_memory_ - memory_per_run_ * running_) >= memory_per_run_ + kMemoryReserve;
}

std::string Admission::limit() const {
  if (!last_ || own_cpu_ == Nanos{} || has_room()) return "";
  if (!memory_fits(*last_))
    return fmt::format("a run takes {:.0f} MB of memory, and {} MB are free", memory_per_run_ / 1e6,
                       last_->memory_available / 1'000'000);
  const double others = std::min(busy_cores_, last_->cores) - own_cores_per_run() * running_;
  // The cheapest runs end first, so a few of them say little about those that still run.
  const bool has_others = ended_ >= running_ && others >= kFairShare * last_->cores;
  return fmt::format("a run takes {:.1f} of {:.3g} cores{}", own_cores_per_run(), last_->cores,
                     has_others ? fmt::format(", and other work about {:.1f}", others) : "");
}

}  // namespace assay
