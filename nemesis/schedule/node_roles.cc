#include "nemesis/schedule/node_roles.h"

#include <algorithm>
#include <array>
#include <set>

#include "checkers/base/formatting.h"

namespace assay {
namespace {

// In the order of the enumerators.
constexpr std::array<std::string_view, 9> kNodeRoleNames = {
    "leader", "follower", "followers", "one", "all", "leaders", "laggards", "elected", "logger"};

struct SelectorPart {
  int node = -1;  // -1: it has a role
  NodeRole role = NodeRole::kOne;
  int group = -1;  // -1: it names none
};

// Empty if a part is unknown.
std::vector<SelectorPart> selector_parts(std::string_view selector, const Topology& topology) {
  std::vector<SelectorPart> parts;
  for (size_t start = 0; start <= selector.size();) {
    const std::string_view word = selector.substr(start, selector.find('+', start) - start);
    start += word.size() + 1;
    if (const int node = topology.index_of(Symbol(word)); node >= 0) {
      parts.push_back({.node = node, .group = topology.group_of(node)});
      continue;
    }
    const size_t dot = word.find('.');
    const auto* role = std::ranges::find(kNodeRoleNames, word.substr(dot + 1));
    if (role == kNodeRoleNames.end()) return {};
    parts.push_back({.role = static_cast<NodeRole>(role - kNodeRoleNames.begin())});
    if (dot == std::string_view::npos) continue;
    const auto group = std::ranges::find(topology.groups(), word.substr(0, dot), &NodeGroup::name);
    if (group == topology.groups().end()) return {};
    parts.back().group = static_cast<int>(group - topology.groups().begin());
  }
  return parts;
}

}  // namespace

std::string selector_text(NodeRole role, const std::string& group) {
  return fmt::format("{}{}{}", group, group.empty() ? "" : ".",
                     kNodeRoleNames[static_cast<size_t>(role)]);
}

Result<int> group_of_selector(std::string_view selector, const Topology& topology) {
  const std::vector<SelectorPart> parts = selector_parts(selector, topology);
  if (!parts.empty()) return parts[0].group < 0 ? topology.main_group() : parts[0].group;
  return input_error(fmt::format(
      "a node ({} to {}), or one of {}{}", topology.nodes().front().text(),
      topology.nodes().back().text(), fmt::join(kNodeRoleNames, ", "),
      topology.has_groups() ? ", also as in " + selector_text(NodeRole::kOne, topology[0].name)
                            : ""));
}

RoleHolders::RoleHolders(const Cluster& cluster, Rng& rng) : cluster_(cluster) {
  for (int group = 0; group < cluster.topology().group_count(); ++group) {
    NodeSet& nodes = ranks_.emplace_back(cluster.topology()[group].nodes());
    rng.shuffle(nodes);
    ones_.push_back(nodes.front());
    if (const auto leader = std::ranges::find(nodes, cluster.leader(group)); leader != nodes.end())
      std::iter_swap(nodes.begin(), leader);
  }
}

NodeSet RoleHolders::select(std::string_view selector) const {
  const Topology& topology = cluster_.topology();
  std::set<int> nodes;
  for (const SelectorPart& part : selector_parts(selector, topology)) {
    if (part.node >= 0) nodes.insert(part.node);
    for (int group = 0; part.node < 0 && group < topology.group_count(); ++group) {
      const bool is_implied =
          group == topology.main_group() || part.role == NodeRole::kAll ||
          (part.role == NodeRole::kLeaders && topology[group].type == GroupType::kData);
      if (part.group < 0 ? is_implied : group == part.group)
        for (const int node : holders(part.role, group)) nodes.insert(node);
    }
  }
  return {nodes.begin(), nodes.end()};
}

NodeSet RoleHolders::holders(NodeRole role, int group) const {
  const NodeSet& ranks = ranks_[group];
  switch (role) {
    case NodeRole::kLeader:
    case NodeRole::kLeaders:
      return {ranks.front()};
    case NodeRole::kElected:
      for (const int node : {cluster_.candidate(group), cluster_.leader(group)})
        if (node >= 0 && node != ranks.front()) return {node};
      return {};
    case NodeRole::kFollower:
      return {ranks.back()};
    case NodeRole::kFollowers:
      return {ranks.begin() + (ranks.size() > 1 ? 1 : 0), ranks.end()};
    case NodeRole::kLaggards:
      return {ranks.begin() + 1, ranks.begin() + 1 + (std::ssize(ranks) - 1) / 2};
    case NodeRole::kOne:
      return {ones_[group]};
    case NodeRole::kLogger:
      return logger_;
    case NodeRole::kAll:
      break;
  }
  return ranks;
}

}  // namespace assay
