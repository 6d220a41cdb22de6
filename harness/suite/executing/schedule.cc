#include "harness/suite/executing/schedule.h"

#include <algorithm>
#include <cmath>

namespace assay {
namespace {

constexpr double kParallelMemory = 10;  // seconds
// Of the time left. Forecasts are rough, so a long case does not wait until the last moment.
constexpr double kUrgentShare = 0.4, kUrgentRequiredShare = 0.3;

}  // namespace

Nanos scaled_time(Nanos time, double factor) {
  return {static_cast<int64_t>(std::clamp(static_cast<double>(time.count) * factor, -1e18, 1e18))};
}

void Schedule::add(const ScheduledCase& one) {
  waiting_.insert(one.urgent ? waiting_.begin() : waiting_.end(), one);
  ++added_;
}

void Schedule::require(const std::set<size_t>& indexes) {
  for (ScheduledCase& one : waiting_) one.required = indexes.contains(one.index);
}

std::optional<size_t> Schedule::take(Nanos now) {
  const std::vector<ScheduledCase> cases = fitting(now);
  if (cases.empty()) return std::nullopt;
  ScheduledCase next = cases.front();
  if (!options_.in_order && !next.required) {
    const auto longest =
        std::ranges::max(cases, {}, [&](const auto& one) { return forecast(one); });
    if (options_.deadline == kNever ||
        forecast(longest) >= scaled_time(time_left(now), kUrgentShare))
      next = longest;
  }
  if (!options_.in_order && next.required && !next.urgent && !running_.empty()) {
    const auto longest = std::ranges::max(
        cases, {}, [&](const auto& one) { return one.required ? forecast(one) : Nanos{}; });
    if (forecast(longest) >= scaled_time(required_time_left(now), kUrgentRequiredShare))
      next = longest;
  }
  observe(now);
  std::erase_if(waiting_, [&](const ScheduledCase& one) { return one.index == next.index; });
  running_[next.index] = {next, now};
  return next.index;
}

void Schedule::attempt_ended(size_t index, Nanos took, Nanos cpu) {
  Running& run = running_.at(index);
  if (!run.planned.of_target) return;
  spent_ += took;
  cpu_ += cpu;
  if (run.measured) return;
  run.measured = true;
  expected_ += run.planned.expected;
  ++measured_;
}

void Schedule::retry(size_t index, int times_as_long, Nanos now) {
  running_.at(index).since = now;
  running_.at(index).times_as_long = times_as_long;
}

void Schedule::done(size_t index, Nanos now) {
  observe(now);
  running_.erase(index);
}

double Schedule::slowdown() const {
  if (expected_ > Nanos{}) return to_seconds(spent_) / to_seconds(expected_);
  // Until a run has ended, one that is overdue is the only sign of a slow store.
  double least = options_.slowdown;
  for (const auto& [index, run] : running_)
    if (run.planned.of_target && run.planned.expected > Nanos{})
      least = std::max(least, to_seconds(observed_ - run.since) / to_seconds(run.planned.expected));
  return least;
}

Nanos Schedule::time_left(Nanos now, size_t more) const {
  return time_for(fitting(now), false, now, more);
}

Nanos Schedule::required_time_left(Nanos now) const { return time_for(waiting_, true, now, 0); }

Nanos Schedule::time_for(const std::vector<ScheduledCase>& cases, bool only_required, Nanos now,
                         size_t more) const {
  Nanos work = scaled_time(forecast({}), static_cast<double>(more));
  Nanos longest = more > 0 ? forecast({}) : Nanos{};
  const auto count = [&](Nanos time) {
    work += time;
    longest = std::max(longest, time);
  };
  for (const auto& [index, run] : running_)
    if (run.planned.required || !only_required) count(rest_of(run, now));
  for (const ScheduledCase& one : cases)
    if (one.required || !only_required) count(forecast(one));
  return std::max(longest, scaled_time(work, 1 / parallel()));
}

// More runs fit while cheap ones, such as negative controls, are among them. That does not last.
double Schedule::parallel() const {
  if (options_.cores == 0 || cpu_ == Nanos{}) return parallel_;
  const double affordable = options_.cores * to_seconds(spent_) / to_seconds(cpu_);
  return std::min(parallel_, std::max(1.0, affordable));
}

Nanos Schedule::forecast(const ScheduledCase& one) const {
  if (!one.of_target) return one.expected;
  return std::max(one.at_least, one.expected > Nanos{} ? scaled_time(one.expected, slowdown())
                                                       : spent_ / std::max<int64_t>(1, measured_));
}

// The longer a run is overdue, the longer it is likely to go on.
Nanos Schedule::rest_of(const Running& run, Nanos now) const {
  const Nanos age = now - run.since;
  return std::max(forecast(run.planned) * run.times_as_long - age, age / 5);
}

std::vector<ScheduledCase> Schedule::fitting(Nanos now) const {
  std::vector<ScheduledCase> all = waiting_, cases;
  std::stable_partition(all.begin(), all.end(), [](const auto& one) { return one.required; });
  if (options_.deadline == kNever) return all;
  const Nanos left = options_.deadline - now;
  Nanos capacity = scaled_time(left, parallel());
  for (const auto& [index, run] : running_) capacity -= rest_of(run, now);
  for (const ScheduledCase& one : all) {
    const Nanos time = forecast(one);
    const bool fits =
        scaled_time(time, options_.margin) <= left && (time <= capacity || cases.empty());
    if (!one.required && !fits) continue;
    cases.push_back(one);
    capacity -= time;
  }
  return cases;
}

// Only while cases wait does the number of runs show what the machine can take.
void Schedule::observe(Nanos now) {
  if (!running_.empty() && !fitting(now).empty())
    parallel_ = std::lerp(static_cast<double>(running_.size()), parallel_,
                          std::exp(-to_seconds(now - observed_) / kParallelMemory));
  observed_ = now;
}

}  // namespace assay
