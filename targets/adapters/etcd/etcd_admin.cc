#include "targets/adapters/etcd/etcd_admin.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "targets/adapters/kv/kv_client.h"
#include "targets/stores/kv/http/json_node.h"

namespace assay {
namespace {

Result<EtcdMemberList> parse_etcd_member_list(std::string_view body, const Layout& layout) {
  const auto json = kv::parse_json(body);
  const auto* answer = std::get_if<kv::JsonNode>(&json);
  const kv::JsonNode* members = answer == nullptr ? nullptr : answer->find("members");
  if (members == nullptr) return environment_error("malformed member list");
  EtcdMemberList listed;
  for (const kv::JsonNode& member : members->children) {
    const kv::JsonNode *id = member.find("ID"), *urls = member.find("peerURLs");
    if (id == nullptr || urls == nullptr || urls->children.empty())
      return environment_error("malformed member list");
    const std::string& url = urls->children.front().text;
    const auto node = std::ranges::find(layout.nodes, url, etcd_peer_url);
    if (node == layout.nodes.end()) return environment_error("unknown member " + url);
    const kv::JsonNode* learner = member.find("isLearner");
    listed[node->index] = {id->text, learner != nullptr && learner->truth};
  }
  return listed;
}

}  // namespace

std::string etcd_peer_url(const NodeInfo& node) {
  return "http://" + endpoint(node.address, node.peer_port);
}

void EtcdAdmin::list(Callback<EtcdMemberList> done) const {
  ask_kv(
      loop, node, "POST", "/v3/cluster/member/list", "{}",
      [&layout = layout, done = std::move(done)](const Result<std::string>& body) {
        body ? done(parse_etcd_member_list(*body, layout)) : done(body.error());
      },
      access);
}

void EtcdAdmin::post(std::string_view path, const std::string& body, Callback<void> done,
                     Nanos timeout) const {
  request_kv_once(loop, node, access, "POST", path, body, timeout,
                  [done = std::move(done)](const HttpReply& reply) {
                    if (reply.fate != HttpReply::Fate::kAnswered)
                      return done(environment_error("no answer: " + reply.error));
                    if (reply.status == 200) return done({});
                    const auto error = parse_gateway_error(reply.body);
                    done(environment_error(error ? error->message
                                                 : fmt::format("HTTP status {}", reply.status)));
                  });
}

}  // namespace assay
