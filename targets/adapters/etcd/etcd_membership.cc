#include "targets/adapters/etcd/etcd_membership.h"

#include <algorithm>

#include "checkers/history/formatting.h"
#include "targets/adapters/kv/kv_client.h"
#include "targets/stores/kv/http/json_node.h"

namespace assay {
namespace {

using MemberIds = std::map<int, std::string>;

void fetch_member_ids(const Contact& contact, const std::shared_ptr<KvAccess>& access,
                      Callback<MemberIds> done) {
  ask_kv(
      contact.loop, contact.info, "POST", "/v3/cluster/member/list", "{}",
      [&layout = contact.layout, done = std::move(done)](const Result<std::string>& body) {
        body ? done(etcd_member_ids(*body, layout)) : done(body.error());
      },
      access);
}

void change_members(const Contact& contact, const std::shared_ptr<KvAccess>& access,
                    std::string_view path, const std::string& request, Callback<void> done) {
  ask_kv(
      contact.loop, contact.info, "POST", path, request,
      [done = std::move(done)](const Result<std::string>& body) {
        body ? done({}) : done(body.error());
      },
      access);
}

}  // namespace

std::string etcd_peer_url(const NodeInfo& node) {
  return "http://" + endpoint(node.address, node.peer_port);
}

Result<MemberIds> etcd_member_ids(std::string_view body, const Layout& layout) {
  const auto json = kv::parse_json(body);
  const auto* answer = std::get_if<kv::JsonNode>(&json);
  const kv::JsonNode* members = answer == nullptr ? nullptr : answer->find("members");
  if (members == nullptr) return environment_error("malformed member list");
  MemberIds ids;
  for (const kv::JsonNode& member : members->children) {
    const kv::JsonNode *id = member.find("ID"), *urls = member.find("peerURLs");
    if (id == nullptr || urls == nullptr || urls->children.empty())
      return environment_error("malformed member list");
    const std::string& url = urls->children.front().text;
    const auto node = std::ranges::find(layout.nodes, url, etcd_peer_url);
    if (node == layout.nodes.end()) return environment_error("unknown member " + url);
    ids[node->index] = id->text;
  }
  return ids;
}

void EtcdMembership::list(const Contact& contact, Callback<std::set<int>> done) {
  fetch_member_ids(contact, access_, [done = std::move(done)](const Result<MemberIds>& ids) {
    if (!ids) return done(ids.error());
    std::set<int> members;
    for (const auto& [node, id] : *ids) members.insert(node);
    done(members);
  });
}

void EtcdMembership::remove(const Contact& contact, const NodeInfo& member, Callback<void> done) {
  fetch_member_ids(contact, access_,
                   [contact, access = access_, node = member.index,
                    done = std::move(done)](const Result<MemberIds>& ids) {
                     if (!ids) return done(ids.error());
                     if (!ids->contains(node)) return done({});
                     change_members(contact, access, "/v3/cluster/member/remove",
                                    fmt::format(R"({{"ID":{}}})", Value(ids->at(node)).to_json()),
                                    done);
                   });
}

void EtcdMembership::add(const Contact& contact, const NodeInfo& member, Callback<void> done) {
  change_members(contact, access_, "/v3/cluster/member/add",
                 fmt::format(R"({{"peerURLs":["{}"]}})", etcd_peer_url(member)), std::move(done));
}

}  // namespace assay
