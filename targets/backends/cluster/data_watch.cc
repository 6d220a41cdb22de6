// Whether the load writes to the nodes' data folders. If it does not, the store keeps its data
// where no power is lost. One node is enough, because a spare or an idle shard need not write.
#include "targets/backends/cluster/cluster_state.h"

namespace assay {
namespace {

constexpr const char* kPowerLossKind = "power-loss";  // a look at it tells when the data changed
constexpr Nanos kDataLook = milliseconds(100);
constexpr Nanos kStartUpWrites = milliseconds(500);  // may follow a restarted node's first answer

// What a process writes as it starts or ends, such as its id, is not the load's.
bool is_steady(const ClusterState::Member& member) {
  return member.running && !member.starting && !member.shutting_down &&
         member.restarting_since == kNever && !member.has(&NodeFault::ends_daemon);
}

}  // namespace

bool ClusterState::loses_power(const NodeFault& fault) {
  return fault.kind.starts_with(kPowerLossKind);
}

// A simulated machine has no other place for files than its disk.
void ClusterState::watch_data() {
  if (data_use != DataUse::kUnwatched || members.front().hand->agent() == nullptr ||
      std::ranges::none_of(options.prepared, loses_power))
    return;
  data_use = DataUse::kUnwritten;
  for (Member& member : members) member.data = {.starts = member.starts};
  poll_data();
}

void ClusterState::poll_data() {
  if (closing || data_use == DataUse::kWritten) return;
  look_at_data([self = shared_from_this()] {
    self->loop.at(self->loop.now() + kDataLook, [self] { self->poll_data(); });
  });
}

// A look that fails shows no write. The loss of an agent is reported elsewhere.
void ClusterState::look_at_data(const std::function<void()>& done) {
  const auto looked = after_all(members.size(), [done](const Result<void>&) { done(); });
  for (int node = 0; node < std::ssize(members); ++node) {
    const Member& member = members[node];
    if (!is_steady(member) || topology[topology.group_of(node)].type != GroupType::kData) {
      looked({});
      continue;
    }
    member.hand->look_at_fault(kPowerLossKind,
                               [self = shared_from_this(), node, starts = member.starts,
                                looked](const Result<FaultReport>& seen) {
                                 if (seen) self->note_data(node, starts, seen->figure);
                                 looked({});
                               });
  }
}

void ClusterState::note_data(int node, int starts, int64_t change) {
  Member& member = members[node];
  if (!is_steady(member) || member.starts != starts) return;
  DataLook& last = member.data;
  if (last.starts != starts) last = {starts, loop.now() + kStartUpWrites};
  if (loop.now() < last.settled) return;
  if (last.change && change != *last.change) data_use = DataUse::kWritten;
  last.change = change;
}

}  // namespace assay
