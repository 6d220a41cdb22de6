#include "checkers/cluster/joins.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/timeline/owed.h"

namespace assay {

std::optional<HungJoin> hung_join(const History& history) {
  constexpr Nanos kBeyondUsualRetries = seconds(70);
  const NemesisOp* last = nullptr;
  Nanos since = kNever;
  for (const NemesisOp& op : history.nemesis()) {
    if (op.return_position == kOpen ||
        !traits_of(history.header(), stopped_fault(op.invocation.f)).changes_members())
      continue;
    last = &op;
    since =
        op.completion.value["unjoined"].is_string() ? std::min(since, op.invocation.time) : kNever;
  }
  if (last == nullptr || since == kNever) return std::nullopt;
  const Nanos end = last->completion.time;
  const ClusterTimeline timeline = cluster_timeline(history);
  for (const FaultInterval& fault : timeline.faults)
    if (fault.installed && fault.kind != stopped_fault(last->invocation.f))
      since = std::max(since, fault.healed_at);
  std::optional<Nanos> longest;  // without an earlier join, the description may be at fault
  for (const NemesisOp& op : history.nemesis())
    if (op.invocation.f == last->invocation.f && op.completion.value.bool_or("joined", false))
      longest = std::max(longest.value_or(Nanos{}), op.completion.time - op.invocation.time);
  for (const FaultInterval& backoff : timeline.backoffs) since = std::max(since, backoff.healed_at);
  const std::string node(last->completion.value.text_or("unjoined", ""));
  for (const ClusterView::CatchUp& one : timeline.view.catch_ups())
    if (one.node.text() == node) since = std::max(since, one.end);
  const std::string_view evidence = last->completion.value.text_or("evidence", "");
  if (!longest || since >= end ||
      end - since < std::max({kBeyondUsualRetries, *longest * 4, audit_time_of(history.header())}))
    return HungJoin{
        {fmt::format("{} did not become a full member ({}): {}", node, evidence,
                     longest ? "raise membership.timeout to tell a slow join from a hung one"
                             : "no join had succeeded in that run, so check the membership "
                               "commands with `assay try`"),
         since,
         end,
         {node}},
        false};
  return HungJoin{
      {fmt::format("{} did not become a full member in {} without a fault, although earlier joins "
                   "took at most {} ({})",
                   node, format_duration(end - since), format_duration(*longest), evidence),
       since,
       end,
       {node}},
      true};
}

}  // namespace assay
