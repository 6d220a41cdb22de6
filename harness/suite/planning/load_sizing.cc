#include "harness/suite/planning/load_sizing.h"

#include <algorithm>

namespace assay {
namespace {

constexpr double kUsableShare = 0.7;   // of the cores, over a whole suite
constexpr double kTypicalCores = 0.4;  // of a run at the profile's load
// Of a run's CPU time. Starts, heartbeats, bursts and final reads cost the same at any idle rate.
constexpr double kFixedShare = 0.6;
// A rate that would take more only builds up queues. Above kUsualRate, that is the intent.
constexpr double kCoresAtFullRate = 1.2;
constexpr double kUsualRate = 300;
// Below these, runs last longer to get their evidence.
constexpr double kRateMin = 75, kIdleRateMin = 40;

}  // namespace

void LoadSizing::measure(const RunAttempt& attempt, Nanos expected, double cost) {
  if (cost == 0 || attempt.cpu == Nanos{} || !attempt.verdict || attempt.rechecked ||
      attempt.number > 1)
    return;
  cpu_seconds_ += to_seconds(attempt.cpu);
  full_cpu_seconds_ += to_seconds(attempt.cpu) / cost;
  run_seconds_ += to_seconds(attempt.took);
  expected_seconds_ += to_seconds(expected);
  operations_ += static_cast<double>(attempt.printed["operations"].int_or("ok", 0));
}

double LoadSizing::usable_cores() const { return kUsableShare * options_.cores; }

// Cheaper runs help only until the suite fits, or until the most runs at a time do.
double LoadSizing::affordable_share() const {
  const double cores = usable_cores();
  const auto cores_in = [this](double seconds) {
    return seconds > 0 ? full_cpu_seconds_ / seconds : kTypicalCores;
  };
  const double whole_suite = cores_in(expected_seconds_) * to_seconds(options_.work);
  return std::max(cores * to_seconds(options_.budget) / whole_suite,
                  cores / (options_.jobs * cores_in(run_seconds_)));
}

double LoadSizing::lower(TestSpec& spec) const {
  // A measurement must be of the load that was asked for.
  if (spec.rate == 0 || spec.measure || !spec.require.empty()) return 1;
  const auto asked = static_cast<double>(spec.rate);
  const double usual = std::min(asked, kUsualRate);
  // The cost per operation includes the cluster's start, so alone it would overstate the load.
  const bool overloads = operations_ > 0 && cpu_seconds_ > kCoresAtFullRate * run_seconds_;
  const double full =
      overloads ? std::min(usual, std::max(kRateMin, kCoresAtFullRate * operations_ / cpu_seconds_))
                : usual;
  const double idle =
      std::max(kIdleRateMin, usual * (affordable_share() - kFixedShare) / (1 - kFixedShare));
  const bool idles = idle < full && spec.idle_rate == 0;
  if (full < usual) spec.rate = static_cast<int64_t>(asked * full / usual);
  if (idles) spec.idle_rate = static_cast<int64_t>(idle);
  if (full < usual) return 0;
  return idles ? kFixedShare + (1 - kFixedShare) * idle / usual : 1;
}

}  // namespace assay
