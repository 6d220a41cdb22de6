#include "checkers/timeline/voters.h"

#include <algorithm>

namespace assay {
namespace {

// A change that a fault interrupted may be completed, and so reported, only after the heal.
constexpr Nanos kReportDelay = seconds(1);

bool tells_of_voters(const Observation& line) {
  return line.op.f == f::status &&
         (line.op.value["voters"].is_array() ||
          suffrage_of({.role = line.op.value.text_or("role", "")}) > Suffrage::kVoter);
}

uint64_t taken_out(const Topology& topology, const std::vector<FaultInterval>& faults, Nanos time) {
  uint64_t nodes = 0;
  for (const FaultInterval& fault : faults)
    if (fault.effect == FaultEffect::kMembership && fault.asked <= time &&
        time - kReportDelay <= fault.healed_at)
      nodes |= topology.mask_of(fault.victims);
  return nodes;
}

// Whether a member lists a voter that the change had removed.
bool shows_return(const Topology& topology, const StatusSample& sample,
                  const FaultInterval& change) {
  if (!change.knows_members(sample.time, sample.time)) return false;
  const uint64_t voters = topology.mask_of(sample.voters),
                 members = topology.mask_of(change.members);
  return (voters & members & topology.mask_of({sample.node})) != 0 && (voters & ~members) != 0;
}

}  // namespace

std::optional<Suffrage> suffrage_of(const StatusSample& sample) {
  if (sample.role == "learner") return Suffrage::kLearner;
  if (sample.role == "spare") return Suffrage::kSpare;
  if (sample.role == "leader" || sample.role == "follower" || sample.role == "candidate")
    return Suffrage::kVoter;
  return std::nullopt;
}

VoterLog::VoterLog(const History& history, const std::vector<FaultInterval>& faults) {
  if (std::ranges::none_of(history.observations(), tells_of_voters)) return;
  const Topology topology(history.header());
  for (const NodeGroup& group : topology.groups()) groups_.push_back({group.mask()});
  // Nodes often join a new cluster as learners.
  const Nanos formed =
      faults.empty() ? Nanos{} : std::ranges::min(faults, {}, &FaultInterval::asked).asked;
  for (const StatusSample& sample : status_samples(history)) {
    Group& group = groups_[topology.group_of(sample.node)];
    const uint64_t members = group.nodes & ~taken_out(topology, faults, sample.time);
    if (const auto suffrage = suffrage_of(sample)) {
      const uint64_t node = topology.mask_of({sample.node}) & members;
      const bool votes = suffrage == Suffrage::kVoter;
      (votes ? group.voting : group.not_voting) |= node;
      if (sample.time < formed) (votes ? group.not_voting : group.voting) &= ~node;
    }
    const uint64_t voters = topology.mask_of(sample.voters) & group.nodes;
    if (voters == 0) continue;
    for (const FaultInterval& fault : faults)
      if (shows_return(topology, sample, fault)) undone_.insert(fault.begin);
    group.omits_members |= (members & ~voters) != 0;
    const auto add_to = [&](std::vector<Listing>& listings) {
      if (listings.empty() || listings.back().voters != voters)
        listings.push_back({voters, sample.time});
      listings.back().last = sample.time;
    };
    add_to(group.by_all);
    if (sample.role == "leader") add_to(group.by_leaders);
  }
}

std::vector<VoterRange> VoterLog::during(Nanos from, Nanos to) const {
  std::vector<VoterRange> ranges;
  for (int i = 0; i < std::ssize(groups_); ++i) {
    const Group& group = groups_[i];
    const auto add = [&](uint64_t certain, uint64_t possible) {
      if (std::ranges::count(ranges, VoterRange{i, certain, possible}) == 0)
        ranges.push_back({i, certain, possible});
    };
    // A node may hear of its own promotion at any later time, so its role dates nothing.
    if (group.by_all.empty() && group.not_voting != 0)
      add(group.nodes & ~group.not_voting, (group.nodes & ~group.not_voting) | group.voting);
    if (!group.omits_members) continue;
    const auto& listings = group.by_leaders.empty() ? group.by_all : group.by_leaders;
    if (from < listings.front().first || listings.back().last < to) add(0, group.nodes);
    const auto meets = [&](Nanos begin, Nanos end) {
      return begin - kReportDelay <= to && from <= end;
    };
    for (auto one = listings.begin(); one != listings.end(); ++one) {
      if (meets(one->first, one->last)) add(one->voters, one->voters);
      // The steps between two samples may have come in any order.
      if (const auto next = std::next(one); next != listings.end() && meets(one->last, next->first))
        add(one->voters & next->voters, one->voters | next->voters);
    }
  }
  return ranges;
}

void VoterLog::annotate(std::vector<FaultInterval>& faults) const {
  for (FaultInterval& fault : faults) {
    fault.voters = during(fault.asked, fault.healed_at);
    if (undone_.contains(fault.begin)) fault.members.clear();
  }
}

}  // namespace assay
