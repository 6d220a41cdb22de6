#include "checkers/events/leased_reads.h"

#include <algorithm>
#include <map>

#include "checkers/claims/claimed.h"
#include "checkers/history/op_classes.h"
#include "checkers/planted/planter.h"
#include "checkers/timeline/owed.h"
#include "checkers/witness/facts.h"

namespace assay {
namespace {

constexpr int64_t kFirstEarlyReader = 1 << 30;  // beyond the processes of any run

// By the id of a read: the earliest time whose state it may return.
using OldReads = std::map<size_t, Nanos>;

// Only a leader holds a lease, but any node's clock may end its promise to that leader too soon.
bool endangers_lease(const FaultInterval& fault, const Topology& topology,
                     const ClusterView& view) {
  const auto may_lead = [&](Symbol victim) {
    const int group = topology.group_of(victim);
    const Symbol leader = view.leader_at(fault.asked, group);
    return leader.empty() || leader == victim ||
           std::ranges::any_of(view.leader_changes(), [&](Nanos time) {
             return fault.asked <= time && time <= fault.healed_at &&
                    view.leader_at(time, group) != leader;
           });
  };
  return voids_leases(fault.effect) &&
         (fault.effect == FaultEffect::kClock || std::ranges::any_of(fault.victims, may_lead));
}

// A read that began before the fault can still be placed there, so only later ones may be old.
OldReads reads_without_lease(const History& history) {
  const Nanos aftermath = lease_aftermath(timing_of(history.header()).election_timeout_min);
  const ClusterTimeline timeline = cluster_timeline(history);
  OldReads reads;
  for (const FaultInterval& fault : timeline.faults) {
    if (!endangers_lease(fault, Topology(history.header()), timeline.view)) continue;
    // The faults that lead up to it may have deposed the leader already.
    Nanos since = fault.asked - aftermath;
    for (auto earlier = timeline.faults.rbegin(); earlier != timeline.faults.rend(); ++earlier)
      if (earlier->healed_at >= since) since = std::min(since, earlier->asked - aftermath);
    for (size_t id = 0; id < history.size(); ++id) {
      const Operation op = history[id];
      if (fault.asked <= op.invoke_time() && op.invoke_time() - aftermath <= fault.healed_at &&
          (op_class::looks_up(op) || op.f() == f::list || op.f() == f::api_read) &&
          op.type() == OpType::kOk && phase_of(op) != "final")
        reads.emplace(id, std::max(since, Nanos{}));
    }
  }
  return reads;
}

// An old answer is one that a slow read could have returned. So each of these reads begins earlier,
// in a process of its own, and every rule still applies to what it returned.
Result<History> with_earlier_reads(const History& history, const OldReads& reads) {
  std::vector<Op> lines;
  history.for_each_line([&](const Op& line) { lines.emplace_back(line).index = -1; });
  for (const auto& [id, since] : reads) {
    Op& invocation = lines[history[id].invoke_position()];
    invocation.time = since;
    invocation.process = {kFirstEarlyReader + static_cast<int64_t>(id)};
    lines[history[id].return_position()].process = invocation.process;
  }
  std::ranges::stable_sort(lines, {}, &Op::time);
  HistoryBuilder builder;
  builder.set_header(history.header());
  for (const Op& line : lines)
    if (auto added = builder.add(line); !added) return added.error();
  return builder.build();
}

}  // namespace

bool voids_leases(FaultEffect effect) {
  using enum FaultEffect;
  return effect == kPause || effect == kThreadStall || effect == kCpu || effect == kClock;
}

Nanos lease_aftermath(Nanos election_timeout) { return std::max(seconds(2), election_timeout * 2); }

Verdict excuse_leased_reads(const History& history, const Checker& checker, const Budget& budget,
                            Verdict verdict) {
  static constexpr ClaimReader<"leased_reads"> kLeasedReads;
  if (verdict.safety != Safety::kInvalid || !kLeasedReads(history.header().raw)) return verdict;
  OldReads reads = reads_without_lease(history);
  const Result<History> earlier = with_earlier_reads(history, reads);
  if (reads.empty() || !earlier) return verdict;
  Verdict again = checker.check(*earlier, budget);
  if (again.safety != Safety::kInvalid) {
    again.facts.emplace_back(
        fact::kNotClaimed,
        "fresh reads while a process is paused or a clock is wrong: " + verdict.worst()->reason);
    return again;
  }
  // The witness must be of the recorded history, and rest on no read that is merely old.
  const Witness witness = again.worst()->witness.value_or(Witness{});
  for (const size_t id : witness.operations)
    reads.erase(static_cast<size_t>((*earlier)[id].process().id - kFirstEarlyReader));
  PlantedError failures;
  for (const auto& [id, since] : reads) failures.lines.merge(planted::as_failed(history[id]));
  if (const Result<History> rest = with_error(history, failures))
    if (again = checker.check(*rest, budget); again.safety == Safety::kInvalid) return again;
  return verdict;
}

}  // namespace assay
