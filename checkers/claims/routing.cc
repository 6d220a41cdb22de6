#include "checkers/claims/routing.h"

#include <unordered_map>

#include "checkers/claims/claimed.h"

namespace assay {
namespace {

Symbol named_server(const Topology& topology, const Value& extra) {
  const Value& node = extra["served_by"];
  return node.is_string() && topology.index_of(node.as_symbol()) >= 0 ? node.as_symbol() : Symbol();
}

}  // namespace

void note_served_by(const ServedBy& server, Op& completion) {
  if (server.node.empty() && server.shard.empty()) return;
  Value::Object extra;
  if (completion.extra.is_object()) extra = completion.extra.as_object();
  if (!server.node.empty()) extra.emplace_back(Symbol("served_by"), server.node);
  if (!server.shard.empty()) extra.emplace_back(Symbol("shard"), server.shard);
  completion.extra = Value::object(std::move(extra));
}

int named_shard(const Topology& topology, const Value& extra) {
  for (int group = 0; group < topology.group_count(); ++group)
    if (topology[group].shard > 0 && topology[group].name == extra.text_or("shard", ""))
      return group;
  const Symbol node = named_server(topology, extra);
  const int group = topology.group_of(node);
  return !node.empty() && topology[group].shard > 0 ? group : -1;
}

Routing::Routing(const HistoryHeader& header)
    : topology_(header), clients_route_(claimed::routing(header.raw)) {}

Symbol Routing::receiver(const Operation& op) const {
  if (!clients_route_ && !topology_.has_groups()) return op.node();
  const Symbol server = named_server(topology_, op.return_extra());
  return !server.empty() || clients_route_ ? server : op.node();
}

bool Routing::hides_replica(const Operation& op) const {
  const NodeGroup& asked = topology_[topology_.group_of(op.node())];
  const bool is_direct = !clients_route_ && asked.type == GroupType::kData && asked.shard == 0;
  return !is_direct && named_server(topology_, op.return_extra()).empty();
}

std::vector<int> Routing::shards(const History& history) const {
  std::vector<int> shards(history.size(), -1);
  if (!topology_.has_groups()) return shards;
  std::unordered_map<Symbol, int> of_key;
  for (size_t id = 0; id < history.size(); ++id) {
    shards[id] = named_shard(topology_, history[id].return_extra());
    if (shards[id] >= 0 && !history[id].key().empty())
      of_key.emplace(history[id].key(), shards[id]);
  }
  // A key may move, so its latest shard counts.
  for (size_t id = 0; id < history.size(); ++id) {
    const auto known = of_key.find(history[id].key());
    if (known == of_key.end()) continue;
    if (shards[id] >= 0) known->second = shards[id];
    shards[id] = known->second;
  }
  return shards;
}

}  // namespace assay
