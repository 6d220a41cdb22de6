// How a cluster's nodes form groups, such as shards, routers and coordinators (docs/groups.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/base/value.h"
#include "checkers/history/fault_effect.h"

namespace assay {

struct HistoryHeader;

inline bool is_majority(size_t nodes, size_t voters) { return 2 * nodes > voters; }

// Each type suffers fewer kinds of fault than the one before.
enum class GroupType : uint8_t {
  kData,
  kStateless,
  kExternal,  // another service, which is only ever cut off
};
std::string_view to_string(GroupType type);
GroupType group_type_in(const Value& group);  // by its member "type"
// The last type of group that suffers such a fault.
GroupType reach_of(FaultEffect effect);

struct NodeGroup {
  std::string name;  // "shard2"; empty in a cluster without groups
  std::string kind;  // "shard": as the description names it
  int first = 0;     // its nodes have consecutive indexes
  int size = 0;
  GroupType type = GroupType::kData;
  bool votes = true;           // it works with a majority, and never without
  int tolerates = 0;           // otherwise, it works with so many nodes failed
  bool clients = true;         // it serves them
  bool leads = true;           // its nodes' status can name a leader among them
  int shard = 0;               // from 1; 0: it is none
  int stage = 0;               // it starts once the lower stages are up
  bool needs_leaders = false;  // also a majority of the leaders of its kind's shards

  bool contains(int node) const { return first <= node && node < first + size; }
  bool is_called(std::string_view word) const { return word == name || word == kind; }
  bool is_needed() const { return votes || tolerates < size; }
  bool works_with(int healthy) const {
    return votes ? is_majority(healthy, size) : healthy >= size - tolerates;
  }
  std::vector<int> nodes() const;
  uint64_t mask() const;  // a bit for each of its nodes below 64
};

// A cluster without groups has one, in which every node votes and serves clients.
class Topology {
 public:
  explicit Topology(const std::vector<std::string>& nodes = {}, std::vector<NodeGroup> groups = {});
  explicit Topology(const HistoryHeader& header);

  const std::vector<Symbol>& nodes() const { return nodes_; }
  const std::vector<NodeGroup>& groups() const { return groups_; }
  int group_count() const { return static_cast<int>(groups_.size()); }
  const NodeGroup& operator[](int group) const { return groups_[group]; }
  bool has_groups() const { return !groups_.front().name.empty(); }

  int index_of(Symbol node) const;                           // -1 for an unknown one
  uint64_t mask_of(const std::vector<Symbol>& nodes) const;  // as NodeGroup::mask()
  int group_of(int node) const;                              // 0 for an unknown one
  int group_of(Symbol node) const { return groups_.size() == 1 ? 0 : group_of(index_of(node)); }
  // The largest that holds data, and has a leader if any has. It stands for the whole store where
  // no group is named.
  int main_group() const;

  bool serves_clients(Symbol node) const { return groups_[group_of(node)].clients; }
  std::vector<int> client_nodes() const;
  // The same cluster, which now works without the other shards.
  Topology serving(int shard_group) const;

 private:
  std::vector<Symbol> nodes_;
  std::vector<NodeGroup> groups_;
};

// The member "groups" of a header.
Value groups_to_header(const std::vector<NodeGroup>& groups);
bool has_valid_groups(const Value& header);  // or none

}  // namespace assay
