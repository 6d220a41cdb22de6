#include "results/report/outage_timeline.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/history/api_call.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/own_calls.h"
#include "results/report/fault_reach.h"
#include "results/report/words.h"

namespace assay::report {
namespace {

// The nodes are sampled one after another, so one change can look like several.
constexpr Nanos kOneChange = milliseconds(50);
constexpr Nanos kOutageMin = seconds(1);

using NodeNames = std::set<std::string_view>;

struct OutageWindow {
  Nanos begin, end;
};

struct ClusterState {
  Nanos since;
  std::vector<const FaultInterval*> faults;
  std::map<std::string_view, int64_t> leaders;  // node -> term
  NodeNames down;
  NodeNames candidates;  // at any time in this state: they alternate too fast for a row each

  bool continues(const ClusterState& other) const {
    return faults == other.faults && leaders == other.leaders && down == other.down;
  }
};

// The longest time in which a healthy majority was offered writes and acknowledged none. A run
// without one is blocked by its final state, so its window begins with the last fault.
OutageWindow outage_window(const Report& report) {
  std::vector<Nanos> acknowledged, unsuccessful;
  for (size_t id = 0; id < report.history.size(); ++id) {
    const Operation op = report.history[id];
    if (op.f() == f::read || op.f() == f::api_read || op.f() == f::watch) continue;
    if (declares_change(op.invoke_extra()) == false) continue;
    if (is_message_call(op.f()) && !stores_message(op.f())) continue;
    op.type() == OpType::kOk ? acknowledged.push_back(op.return_time())
                             : unsuccessful.push_back(op.invoke_time());
  }
  std::sort(acknowledged.begin(), acknowledged.end());
  std::sort(unsuccessful.begin(), unsuccessful.end());
  const std::vector<FaultInterval>& faults = report.digest.intervals;
  OutageWindow longest;
  for (const MajoritySpan& span :
       majority_spans(report.history.header(), faults, report.digest.end)) {
    auto next = std::upper_bound(acknowledged.begin(), acknowledged.end(), span.begin);
    for (Nanos from = span.begin; from < span.end;) {
      const Nanos to = next == acknowledged.end() ? span.end : std::min(span.end, *next++);
      const auto offer = std::lower_bound(unsuccessful.begin(), unsuccessful.end(), from);
      if (offer != unsuccessful.end() && *offer < to && to - from > longest.end - longest.begin)
        longest = {from, to};
      from = to;
    }
  }
  if (longest.end - longest.begin >= kOutageMin) return longest;
  return {faults.empty() ? Nanos{} : faults.back().asked, report.digest.end};
}

ClusterState cluster_state_at(Nanos time, const Digest& digest,
                              const std::map<std::string_view, const StatusSample*>& latest) {
  ClusterState state{.since = time};
  for (const FaultInterval& fault : digest.intervals)
    if (fault.installed && fault.begin <= time && time < fault.end) state.faults.push_back(&fault);
  for (const auto& [node, sample] : latest) {
    if (sample->role == "leader") state.leaders[node] = sample->term;
    if (sample->role == "candidate" || sample->role == "pre-candidate")
      state.candidates.insert(node);
    if (!sample->reachable()) state.down.insert(node);
  }
  return state;
}

std::vector<ClusterState> cluster_states(const Digest& digest) {
  std::vector<Nanos> times;
  times.reserve(digest.samples.size());
  for (const StatusSample& sample : digest.samples) times.push_back(sample.time);
  for (const FaultInterval& fault : digest.intervals)
    for (const Nanos time : {fault.begin, fault.end})
      if (time != kNever) times.push_back(time);
  std::sort(times.begin(), times.end());

  std::vector<ClusterState> states;
  std::map<std::string_view, const StatusSample*> latest;
  auto sample = digest.samples.begin();
  for (const Nanos time : times) {
    for (; sample != digest.samples.end() && sample->time <= time; ++sample)
      latest[sample->node.text()] = &*sample;
    ClusterState state = cluster_state_at(time, digest, latest);
    if (!states.empty() && state.continues(states.back())) {
      states.back().candidates.merge(state.candidates);
      continue;
    }
    if (!states.empty() && time - states.back().since < kOneChange &&
        state.faults == states.back().faults) {
      state.since = states.back().since;
      states.pop_back();
    }
    states.push_back(std::move(state));
  }
  return states;
}

OutageRow outage_row(const ClusterState& state, bool has_leaders) {
  std::vector<std::string> faults, roles;
  faults.reserve(state.faults.size());
  for (const FaultInterval* fault : state.faults) faults.push_back(fault_label(*fault));
  if (faults.empty()) faults.emplace_back("no fault");
  for (const auto& [node, term] : state.leaders)
    roles.push_back(
        fmt::format("leader {}{}", node, term < 0 ? "" : fmt::format(" (term {})", term)));
  if (roles.empty() && has_leaders) roles.emplace_back("no leader");
  if (!state.candidates.empty())
    roles.push_back(fmt::format("candidate {}", fmt::join(state.candidates, ", ")));
  if (!state.down.empty())
    roles.push_back(fmt::format("not responding {}", fmt::join(state.down, ", ")));
  return {point_text(state.since, 2), fmt::to_string(fmt::join(faults, "; ")),
          fmt::to_string(fmt::join(roles, "; "))};
}

}  // namespace

std::vector<OutageRow> outage_timeline(const Report& report, size_t rows_max) {
  if (report.headline.outcome != Outcome::kBlocked || !report.digest.timed) return {};
  const std::vector<ClusterState> states = cluster_states(report.digest);
  const bool has_leaders =
      std::ranges::any_of(states, [](const ClusterState& state) { return !state.leaders.empty(); });
  const OutageWindow window = outage_window(report);
  std::vector<OutageRow> rows;
  // Includes the state before the outage, and the first one after it.
  size_t first = 0;
  while (first + 1 < states.size() && states[first + 1].since < window.begin - kOneChange) ++first;
  if (first > 0 && has_leaders && states[first].leaders.empty()) --first;
  for (size_t i = first; i < states.size(); ++i) {
    rows.push_back(outage_row(states[i], has_leaders));
    if (states[i].since > window.end) break;
  }
  if (rows.size() <= rows_max) return rows;
  const auto omitted = static_cast<ptrdiff_t>(rows.size() - rows_max + 1);
  const auto last = rows.erase(rows.end() - 1 - omitted, rows.end() - 1);
  rows.insert(last, {.faults = fmt::format("{} more changes", omitted)});
  return rows;
}

}  // namespace assay::report
