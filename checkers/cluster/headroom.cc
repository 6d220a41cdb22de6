#include "checkers/cluster/headroom.h"

#include <map>
#include <set>

#include "checkers/claims/claimed.h"
#include "checkers/cluster/recovery_time.h"

namespace assay {

// Most requests of one kind must have been prompt, for as long as an outage may last. A read does
// less than a write, so it must be faster to prove as much.
Headroom headroom_in(const HistoryHeader& header, std::span<const ClientRequest> requests,
                     Nanos from, Nanos to, Symbol node, int shard) {
  constexpr int kSlices = 5, kWritesPerTimeout = 10, kReadsPerTimeout = 50;
  struct Tally {
    int64_t lead = 0;          // of the prompt requests over the others
    std::set<int64_t> slices;  // of time, with a prompt one
  };
  const Nanos slice = std::max(gap_max_of(header), kDefaultGapMax) / kSlices;
  const Nanos timeout = timing_of(header).op_timeout;
  std::map<Symbol, Tally> kinds;
  for (const ClientRequest& one : requests) {
    if (one.begin < from || one.begin > to || (!node.empty() && one.node != node) ||
        (shard >= 0 && one.shard != shard) || one.declined ||
        one.outcome == RequestOutcome::kRedirected ||
        !(one.writes || (one.kind == f::read && claimed::linearizable_reads(header))))
      continue;
    const bool is_prompt =
        one.outcome == RequestOutcome::kServed &&
        one.end - one.begin < timeout / (one.writes ? kWritesPerTimeout : kReadsPerTimeout);
    kinds[one.kind].lead += is_prompt ? 1 : -1;
    if (is_prompt) kinds[one.kind].slices.insert((one.begin - from) / slice);
  }
  Headroom most = Headroom::kUnproven;
  for (const auto& [kind, tally] : kinds)
    if (tally.lead > 0 && tally.slices.size() >= kSlices)
      most = std::max(most, kind == f::read ? Headroom::kCpu : Headroom::kCpuAndDisk);
  return most;
}

}  // namespace assay
