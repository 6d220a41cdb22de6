#include "checkers/claims/topology.h"

#include <algorithm>
#include <numeric>
#include <tuple>

#include "checkers/history/history.h"

namespace assay {
namespace {

constexpr int kGroupedNodesMax = 64;

// None unless they are well-formed and cover the header's nodes.
std::vector<NodeGroup> groups_in_header(const Value& header) {
  if (!header["groups"].is_array() || !header["nodes"].is_array()) return {};
  std::vector<NodeGroup> groups;
  int first = 0;
  for (const Value& json : header["groups"].as_array()) {
    const int64_t size = json.int_or("nodes", 0), tolerates = json.int_or("tolerates", 0);
    const std::string_view name = json.text_or("name", "");
    if (name.empty() || size < 1 || size > kGroupedNodesMax - first || tolerates < 0 ||
        tolerates > size || json.text_or("type", "data") != to_string(group_type_in(json)))
      return {};
    groups.push_back({.name = std::string(name),
                      .kind = std::string(json.text_or("kind", name)),
                      .first = first,
                      .size = static_cast<int>(size),
                      .type = group_type_in(json),
                      .votes = json["tolerates"].is_null(),
                      .tolerates = static_cast<int>(tolerates),
                      .clients = json.bool_or("clients", false),
                      .leads = json.bool_or("leads", group_type_in(json) == GroupType::kData),
                      .shard = static_cast<int>(json.int_or("shard", 0)),
                      .needs_leaders = json.bool_or("needs_leaders", false)});
    first += groups.back().size;
  }
  if (first != std::ssize(header["nodes"].as_array()) ||
      std::ranges::none_of(groups, &NodeGroup::clients) ||
      std::ranges::count(groups, GroupType::kData, &NodeGroup::type) == 0)
    return {};
  return groups;
}

}  // namespace

std::string_view to_string(GroupType type) {
  constexpr std::string_view kNames[] = {"data", "stateless", "external"};
  return kNames[static_cast<size_t>(type)];
}

GroupType group_type_in(const Value& group) {
  for (const GroupType type : {GroupType::kStateless, GroupType::kExternal})
    if (group.text_or("type", "") == to_string(type)) return type;
  return GroupType::kData;
}

GroupType reach_of(FaultEffect effect) {
  using enum FaultEffect;
  switch (effect) {
    case kPartition:
    case kDelay:
    case kPacketLoss:
    case kConnectionReset:
    case kMessages:
      return GroupType::kExternal;
    case kPause:
    case kCrash:
    case kRestart:
    case kCpu:
    case kThreadStall:
    case kMemory:
    case kClock:
      return GroupType::kStateless;
    default:
      return GroupType::kData;
  }
}

std::vector<int> NodeGroup::nodes() const {
  std::vector<int> all(size);
  std::iota(all.begin(), all.end(), first);
  return all;
}

uint64_t NodeGroup::mask() const {
  return (size >= kGroupedNodesMax ? UINT64_MAX : (uint64_t{1} << size) - 1) << first;
}

Topology::Topology(const std::vector<std::string>& nodes, std::vector<NodeGroup> groups)
    : nodes_(nodes.begin(), nodes.end()), groups_(std::move(groups)) {
  if (groups_.empty()) groups_.push_back({.size = static_cast<int>(nodes.size())});
}

Topology::Topology(const HistoryHeader& header)
    : Topology(header.nodes, groups_in_header(header.raw)) {}

int Topology::index_of(Symbol node) const {
  const auto found = std::ranges::find(nodes_, node);
  return found == nodes_.end() ? -1 : static_cast<int>(found - nodes_.begin());
}

int Topology::group_of(int node) const {
  for (int group = 0; group < group_count(); ++group)
    if (groups_[group].contains(node)) return group;
  return 0;
}

int Topology::main_group() const {
  const auto rank = [](const NodeGroup& group) {
    return std::tuple(group.type == GroupType::kData, group.leads, group.size, group.shard > 0);
  };
  return static_cast<int>(std::ranges::max_element(groups_, {}, rank) - groups_.begin());
}

std::vector<int> Topology::client_nodes() const {
  std::vector<int> nodes;
  for (const NodeGroup& group : groups_)
    if (group.clients) std::ranges::copy(group.nodes(), std::back_inserter(nodes));
  return nodes;
}

uint64_t Topology::mask_of(const std::vector<Symbol>& nodes) const {
  uint64_t mask = 0;
  for (const Symbol node : nodes)
    if (const int index = index_of(node); index >= 0 && index < kGroupedNodesMax)
      mask |= uint64_t{1} << index;
  return mask;
}

Topology Topology::serving(int shard_group) const {
  Topology part = *this;
  for (NodeGroup& group : part.groups_) {
    if (group.shard == 0 || group.name == groups_[shard_group].name) continue;
    group.votes = false;
    group.tolerates = group.size;
  }
  return part;
}

Value groups_to_header(const std::vector<NodeGroup>& groups) {
  Value::Array all;
  for (const NodeGroup& group : groups) {
    Value::Object json{{Symbol("name"), group.name},       {Symbol("kind"), group.kind},
                       {Symbol("nodes"), group.size},      {Symbol("type"), to_string(group.type)},
                       {Symbol("clients"), group.clients}, {Symbol("leads"), group.leads}};
    if (!group.votes) json.emplace_back(Symbol("tolerates"), group.tolerates);
    if (group.shard > 0) json.emplace_back(Symbol("shard"), group.shard);
    if (group.needs_leaders) json.emplace_back(Symbol("needs_leaders"), true);
    all.push_back(Value::object(std::move(json)));
  }
  return Value::array(std::move(all));
}

bool has_valid_groups(const Value& header) {
  return header["groups"].is_null() || !groups_in_header(header).empty();
}

}  // namespace assay
