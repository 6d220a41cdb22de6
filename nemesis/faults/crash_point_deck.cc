#include "nemesis/faults/crash_point_deck.h"

#include <algorithm>

namespace assay {

void CrashPointDeck::learn(int node, const Counts& passed) {
  if (baselines_.try_emplace(node, passed).second) return;
  for (const auto& [point, count] : passed) latest_[node][point] = count;
}

bool CrashPointDeck::crashed_at(const std::string& point) {
  constexpr int kCrashesWithoutNewsMax = 4;
  const bool is_new = ++crashes_[point] == 1 && !postponed_.contains(point);
  crashes_without_news_ = is_new ? 0 : crashes_without_news_ + 1;
  // The other runs may have been of another build.
  if (crashes_without_news_ == kCrashesWithoutNewsMax) postponed_.clear();
  return crashes_[point] == 1;
}

CrashPointDeck::Counts CrashPointDeck::totals() const {
  Counts totals;
  for (const auto& [point, crashes] : crashes_) totals[point] = 0;
  for (const auto& [node, passed] : latest_) {
    const Counts& baseline = baselines_.at(node);
    for (const auto& [point, count] : passed) {
      const auto before = baseline.find(point);
      if (const int64_t since = count - (before == baseline.end() ? 0 : before->second); since > 0)
        totals[point] += since;
    }
  }
  return totals;
}

std::vector<std::string> CrashPointDeck::take_new() {
  std::vector<std::string> points;
  for (const auto& [point, count] : totals())
    if (reported_.insert(point).second) points.push_back(point);
  return points;
}

CrashPointDeck::Plan CrashPointDeck::failure_plan() const {
  const auto call_of = [](const std::string& point) { return point.substr(point.find(' ') + 1); };
  std::set<std::string> failed;
  for (const auto& [point, times] : crashes_) failed.insert(call_of(point));
  Plan plan = make_plan(true);
  for (auto& [point, delay] : plan.delays)
    if (only_.empty() && !crashes_.contains(point))
      delay = postponed_.contains(point)        ? kFrequentDelay
              : failed.contains(call_of(point)) ? kFrequentDelay / 2
                                                : Nanos{};
  return plan;
}

CrashPointDeck::Plan CrashPointDeck::make_plan(bool with_covered) const {
  constexpr int64_t kRepeatsMax = 5;
  constexpr Nanos kRepeatDelay = milliseconds(100);
  const Counts counts = totals();
  int64_t most = 1, restarts = 1;
  for (const auto& [point, count] : counts) most = std::max(most, count);
  for (const auto& [point, crashes] : crashes_) restarts += crashes;

  Plan plan{.unlisted = only_.empty()};
  for (const auto& [point, count] : counts) {
    const int64_t crashes = crashes_.contains(point) ? crashes_.at(point) : 0;
    if (crashes > 0 || !only_.empty()) {
      plan.delays[point] =
          with_covered ? kCoveredDelay + kRepeatDelay * std::min(crashes, kRepeatsMax) : kNever;
    } else {
      // A point of recovery comes once in each restart, and at once.
      plan.delays[point] = kFrequentDelay * std::max<int64_t>(count - restarts, 0) / most;
    }
  }
  for (const std::string& point : postponed_)
    if (only_.empty() && !crashes_.contains(point))
      plan.delays[point] = with_covered ? plan.delays[point] + kFrequentDelay : kNever;
  if (!only_.empty()) plan.delays[only_] = {};
  return plan;
}

}  // namespace assay
