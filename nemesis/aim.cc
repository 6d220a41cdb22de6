#include "nemesis/aim.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "nemesis/victims.h"

namespace assay {
namespace {

// Empty if one of the names is unknown.
std::set<int> nodes_of_side(std::string_view side, const Topology& topology) {
  std::set<int> nodes;
  for (size_t start = 0; start <= side.size();) {
    const std::string_view name = side.substr(start, side.find('+', start) - start);
    bool known = false;
    for (int node = 0; !name.empty() && node < std::ssize(topology.nodes()); ++node) {
      if (topology.nodes()[node].text() != name &&
          !topology[topology.group_of(node)].is_called(name))
        continue;
      nodes.insert(node);
      known = true;
    }
    if (!known) return {};
    start += name.size() + 1;
  }
  return nodes;
}

// Whether a shape can mean in this group what it says.
bool suits_group(std::string_view shape, const NodeGroup& group) {
  if (is_about_leader(shape) && group.type != GroupType::kData) return false;
  return group.size > 1 || (shape != "follower" && shape != "followers" && shape != "minority");
}

}  // namespace

std::string Aim::text(const Topology& topology) const {
  return is_global || !topology.has_groups() ? shape : topology[group].name + "." + shape;
}

std::optional<int> group_in_turn(const Cluster& cluster, const Reach& reach) {
  const Topology& topology = cluster.topology();
  for (const std::string& name :
       topology.has_groups() ? reach.groups : std::vector{topology[0].name})
    for (const int node : std::ranges::find(topology.groups(), name, &NodeGroup::name)->nodes())
      if (!cluster.is_upgraded(node)) return topology.group_of(node);
  return std::nullopt;
}

Aim take_aim(std::string_view shape, const Cluster& cluster, const Reach& reach, Rng& rng) {
  const Topology& topology = cluster.topology();
  if (!topology.has_groups()) return {0, std::string(shape)};
  if (shape == "all" || listed_nodes(shape, cluster.nodes()) ||
      links_between_sides(shape, topology))
    return {topology.main_group(), std::string(shape), true};
  const size_t dot = shape.find('.');
  if (const auto due = reach.in_turn ? group_in_turn(cluster, reach) : std::nullopt)
    return {*due, topology[*due].leads ? std::string(shape.substr(dot + 1)) : "one"};
  const auto is_reached = [&](const NodeGroup& group) { return reach.covers(group); };
  const NodeGroup& main = topology[topology.main_group()];
  const NodeGroup& usual =
      is_reached(main) ? main : *std::ranges::find_if(topology.groups(), is_reached);
  const bool needs_leader = is_about_leader(shape) && usual.leads;
  const bool suits_any = suits_group(shape, usual);
  std::vector<int> lots;  // one for each node
  for (int i = 0; i < topology.group_count(); ++i) {
    const NodeGroup& group = topology[i];
    if (dot != std::string_view::npos ? group.is_called(shape.substr(0, dot))
                                      : reach.covers(group) && (group.leads || !needs_leader) &&
                                            (suits_group(shape, group) || !suits_any))
      lots.insert(lots.end(), group.size, i);
  }
  ASSAY_CHECK(!lots.empty(), "no group for %s", std::string(shape).c_str());
  return {lots[rng.below(lots.size())], std::string(shape.substr(dot + 1))};
}

Result<std::string> shape_within_group(std::string_view shape, const Topology& topology,
                                       const Reach& reach) {
  const size_t dot = shape.find('.');
  if (dot == std::string_view::npos || !topology.has_groups()) return std::string(shape);
  if (reach.in_turn)
    return input_error(
        fmt::format(R"(expected no group, because "upgrade_order" chooses it, found {:?})", shape));
  std::set<std::string_view> names;
  const bool needs_leader =
      is_about_leader(shape.substr(dot + 1)) && topology[topology.main_group()].leads;
  for (const NodeGroup& group : topology.groups())
    if (reach.covers(group) && suits_group(shape.substr(dot + 1), group) &&
        (group.leads || !needs_leader))
      names.insert({group.kind, group.name});
  if (names.contains(shape.substr(0, dot))) return std::string(shape.substr(dot + 1));
  return input_error(
      fmt::format("expected a group that this fault and selector apply to ({}), found {:?}",
                  fmt::join(names, ", "), shape.substr(0, dot)));
}

std::optional<std::vector<Cut>> links_between_sides(std::string_view shape,
                                                    const Topology& topology) {
  const size_t slash = shape.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const std::set<int> near = nodes_of_side(shape.substr(0, slash), topology);
  std::vector<Cut> links;
  for (const int far : nodes_of_side(shape.substr(slash + 1), topology))
    for (const int node : near)
      if (!near.contains(far)) links.insert(links.end(), {{node, far}, {far, node}});
  if (links.empty()) return std::nullopt;
  return links;
}

std::vector<Cut> with_other_groups(std::vector<Cut> cuts, const Topology& topology, int outcast) {
  if (cuts.empty()) return cuts;
  const std::vector<Cut> inner = cuts;
  const NodeGroup& struck = topology[topology.group_of(inner.front().from)];
  const int anchor = std::ranges::min(struck.nodes(), {}, [&](int node) {
    return std::pair(
        std::ranges::count(inner, node, &Cut::from) + std::ranges::count(inner, node, &Cut::to),
        node == outcast);
  });
  for (const NodeGroup& group : topology.groups()) {
    if (&group == &struck || group.type == GroupType::kStateless) continue;
    for (const int node : group.nodes()) {
      for (const Cut& cut : inner) {
        if (cut.from == anchor) cuts.push_back({node, cut.to, cut.acks_pass});
        if (cut.to == anchor) cuts.push_back({cut.from, node, cut.acks_pass});
      }
    }
  }
  return cuts;
}

}  // namespace assay
