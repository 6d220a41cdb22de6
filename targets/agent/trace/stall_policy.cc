#include "targets/agent/trace/stall_policy.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace assay::agent {
namespace {

constexpr double kRareRunsPerSecond = 3, kRareBurst = 12;
constexpr Nanos kBusyWait = milliseconds(20);
// Rare code comes in bursts, such as a shutdown, which may overdraw its share by this much.
constexpr Nanos kRareCredit = seconds(4);

// The wait for a hit tells how often the site ran while it had no breakpoint. That is remembered
// for minutes, or an outage would make all code look rare, and its stalls would prolong the outage.
void count_runs(SiteHistory& site, Nanos now) {
  constexpr double kRunsMax = 600;
  const Nanos previous = std::exchange(site.hit_at, now), waited = now - site.set_at;
  if (previous == kNever) return;
  const auto passed = static_cast<double>((now - previous).count);
  const double runs = passed / static_cast<double>(std::max(waited, kBusyWait).count);
  site.runs = std::clamp(site.runs + runs - kRareRunsPerSecond * passed / 1e9, 0.0, kRunsMax);
  site.is_rare = site.runs <= kRareBurst && waited >= kBusyWait;
}

}  // namespace

void StallPolicy::begin(Nanos now, Nanos shortest, Nanos longest, uint64_t seed) {
  rng_ = Rng(seed ^ rng_.next());
  phase_ = Phase::kInForce;
  shortest_ = shortest;
  longest_ = longest;
  rare_paid_at_ = busy_due_ = now;
}

bool StallPolicy::may_set_breakpoint(size_t processes, Nanos now) {
  constexpr Nanos kPerBreakpoint = milliseconds(2), kPerProcess = microseconds(500);
  if (phase_ == Phase::kHealed || breakpoints_paid_at_ > now + seconds(1)) return false;
  breakpoints_paid_at_ = std::max(breakpoints_paid_at_, now) + kPerBreakpoint +
                         kPerProcess * static_cast<int64_t>(processes);
  return true;
}

double StallPolicy::uniform() { return std::ldexp(static_cast<double>(rng_.next() >> 11), -53); }

// Without an aim most stalls are short, so that many sites get one.
Nanos StallPolicy::draw_span() {
  const double ratio = static_cast<double>(longest_.count) / static_cast<double>(shortest_.count);
  const double factor = std::pow(ratio, std::pow(uniform(), aimed_ ? 0.5 : 1.5));
  return Nanos{std::llround(static_cast<double>(shortest_.count) * factor)};
}

// A race needs the other threads to run, so rare sites get a third of the time, and busy ones a
// tenth.
Nanos StallPolicy::choose_stall(const SiteHistory& site, Nanos now) {
  const double appeal = aimed_ ? 1 : (site.is_own ? 0.8 : 0.1) * 8 / (8 + site.stalls);
  const Nanos span = draw_span();
  if (!aimed_ && !site.is_rare) {
    if (now < busy_due_ || uniform() >= appeal) return {};
    busy_due_ = now + span * 10;
    return span;
  }
  // The chance falls as the credit is used, so that the end of a burst gets stalls too.
  rare_paid_at_ = std::max(rare_paid_at_, now);
  const double used = static_cast<double>((rare_paid_at_ - now).count) / kRareCredit.count;
  if (uniform() >= appeal * (1 - used)) return {};
  rare_paid_at_ = rare_paid_at_ + span * 3;
  busy_due_ = std::max(busy_due_, now + span);
  return span;
}

StallPolicy::Decision StallPolicy::hit(SiteHistory& site, Nanos now) {
  count_runs(site, now);
  const Nanos stall = phase_ == Phase::kInForce ? choose_stall(site, now) : Nanos{};
  site.stalls += stall > Nanos{};
  const Nanos rest = milliseconds(50 + (aimed_ ? 0 : std::llround(site.runs * 10)));
  return {stall, stall + Nanos{rng_.between(rest.count / 2, rest.count * 3 / 2)}};
}

}  // namespace assay::agent
