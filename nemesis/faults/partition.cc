#include "nemesis/faults/partition.h"

#include <algorithm>
#include <numeric>
#include <set>

#include "checkers/history/vocabulary.h"
#include "nemesis/faults/link_run.h"
#include "nemesis/registry.h"
#include "nemesis/victims.h"

namespace assay {
namespace {

// Both directions of every link for which `connected` is false.
template <typename Connected>
std::vector<Cut> cut_unless(int n, Connected connected) {
  std::vector<Cut> cuts;
  for (int from = 0; from < n; ++from) {
    for (int to = 0; to < n; ++to) {
      if (from != to && !connected(from, to)) cuts.push_back({from, to});
    }
  }
  return cuts;
}

std::vector<int> shuffled_ranks(int n, Rng& rng) {
  std::vector<int> rank(n);
  std::iota(rank.begin(), rank.end(), 0);
  rng.shuffle(rank);
  return rank;
}

// Neighbours on a shuffled ring, so many on each side that everyone sees a majority.
std::vector<Cut> majorities_ring(const std::vector<int>& rank) {
  const int n = static_cast<int>(rank.size());
  const int reach = (n / 2 + 1) / 2;
  return cut_unless(n, [&](int a, int b) {
    const int distance = std::abs(rank[a] - rank[b]);
    return std::min(distance, n - distance) <= reach;
  });
}

std::vector<Cut> bridge(const std::vector<int>& rank) {
  const int n = static_cast<int>(rank.size());
  const int middle = n / 2;
  return cut_unless(n, [&](int a, int b) {
    return rank[a] == middle || rank[b] == middle || (rank[a] < middle) == (rank[b] < middle);
  });
}

class Partition : public Nemesis {
 public:
  std::string_view kind() const override { return "partition"; }
  FaultTraits traits() const override { return {.effect = FaultEffect::kPartition}; }
  std::string_view summary() const override {
    return "partitions the network by dropping packets between nodes";
  }
  std::vector<std::string_view> shapes() const override {
    std::vector<std::string_view> all = deck();
    all.insert(all.end(), {"send-only", "receive-only"});
    return all;
  }
  std::vector<std::string_view> deck() const override {
    return {"one", "halves", "majorities-ring", "bridge", "leader", "one-way"};
  }
  bool available(const Powers& powers) const override { return powers.cut; }
  std::string_view needs() const override { 
    return "nftables (root, or user namespaces), or --net loopback";
  }
  std::unique_ptr<NemesisRun> start(Cluster& cluster,
                                    const NemesisOptions& options) const override {
    return run_link_fault(
        cluster, options, deck(),
        {.kind = std::string(kind()),
         .links_name = "cut",
         .strike = [&cluster](const Op&, const auto& links, auto done) { cluster.cut(links, std::move(done)); },
         .restore = [&cluster](auto done) { cluster.heal_cuts(std::move(done)); }});
  }
};

// `alone` is the node that the shapes around one node single out.
std::vector<Cut> cuts_in_shape(std::string_view shape, const std::vector<int>& rank, int alone) {
  const int n = static_cast<int>(rank.size());
  if (shape == "halves") {
    return cut_unless(n, [&](int a, int b) { return (rank[a] < n / 2) == (rank[b] < n / 2); });
  }
  if (shape == "majorities-ring" && n >= 4) return majorities_ring(rank);
  if (shape == "majorities-ring" || shape == "bridge") return bridge(rank);
  if (const bool deaf = shape == "send-only"; deaf || shape == "receive-only") {
    std::vector<Cut> cuts = cut_unless(n, [&](int from, int to) { return (deaf ? to : from) != alone; });
    for (Cut& cut : cuts) cut.acks_pass = true;
    return cuts;
  }
  return cut_unless(n, [&](int a, int b) { return a != alone && b != alone; });  // one, leader
}

}  // namespace

std::vector<Cut> partition_cuts(std::string_view shape, int n, int leader, Rng& rng) {
  const std::vector<int> rank = shuffled_ranks(n, rng);
  const int alone = shape == "leader" && leader >= 0 ? leader : rank[0];
  if (shape != "one-way") return cuts_in_shape(shape, rank, alone);
  const bool deaf = rng.chance(1, 2);
  return cut_unless(n, [&](int from, int to) { return (deaf ? to : from) != alone; });
}

std::vector<Cut> placed_partition_cuts(std::string_view shape, int n, LeaderPlace leader, Rng& rng) {
  std::vector<int> rank = shuffled_ranks(n, rng);
  if (leader.node >= 0) std::swap(rank[leader.node], *std::ranges::find(rank, leader.rank));
  return cuts_in_shape(shape, rank, static_cast<int>(std::ranges::find(rank, 0) - rank.begin()));
}

std::vector<Cut> in_group(std::vector<Cut> cuts, const NodeGroup& group) {
  for (Cut& cut : cuts) cut = {cut.from + group.first, cut.to + group.first, cut.acks_pass};
  return cuts;
}

static std::vector<Cut> links_in_shape(const Aim& aim, const Cluster& cluster, Rng& rng) {
  const Topology& topology = cluster.topology();
  const NodeGroup& group = topology[aim.group];
  const int n = static_cast<int>(cluster.nodes().size()), leader = cluster.leader(aim.group);
  if (auto links = links_between_sides(aim.shape, topology)) return *links;
  if (aim.shape == "all")
    return cut_unless(n, [&](int a, int b) { return !aim.is_global && !group.contains(a) && !group.contains(b); });
  if (topology.has_groups() && (group.type != GroupType::kData || group.size == 1)) {
    const int alone = group.first + static_cast<int>(rng.below(group.size));
    return cut_unless(n, [&](int a, int b) { return a != alone && b != alone; });
  }
  std::vector<Cut> cuts = in_group(partition_cuts(aim.shape, group.size, leader - group.first, rng), group);
  if (!topology.has_groups()) return cuts;
  if (cuts.empty()) cuts = in_group(partition_cuts("one", group.size, -1, rng), group);  // two nodes form no bridge
  const int outcast = aim.shape == "leader" ? leader : group.first + static_cast<int>(rng.below(group.size));
  return with_other_groups(std::move(cuts), topology, outcast);
}

std::vector<Cut> links_of_fault(const Op& start, const Aim& aim, const Cluster& cluster, Rng& rng) {
  const auto& nodes = cluster.nodes();
  if (!start.value["links"].is_array()) return links_in_shape(aim, cluster, rng);
  const auto index = [&](const Value& name) { return listed_nodes(name.as_text(), nodes)->front(); };
  std::vector<Cut> links;
  for (const Value& link : start.value["links"].as_array())
    links.push_back({index(link.as_array()[0]), index(link.as_array()[1]),
                     start.value.bool_or("acks_pass", false)});
  return links;
}

std::vector<Cut> links_from_to(const Cluster& cluster, int from, int to) {
  return cut_unless(static_cast<int>(cluster.nodes().size()),
                    [&](int a, int b) { return (from >= 0 && a != from) || (to >= 0 && b != to); });
}

std::vector<int> receivers_of(const std::vector<Cut>& links) {
  std::set<int> receivers;
  for (const Cut& link : links) receivers.insert(link.to);
  return {receivers.begin(), receivers.end()};
}

const Nemesis& partition_nemesis() {
  static const Partition nemesis;
  return nemesis;
}

}  // namespace assay
