#include "targets/adapters/redis/redis_members.h"

#include <map>
#include <string>

namespace assay {
namespace {

using Fields = std::map<std::string_view, std::string_view>;

Fields fields_of(std::string_view info) {
  Fields fields;
  while (!info.empty()) {
    const size_t end = std::min(info.find('\n'), info.size());
    std::string_view line = info.substr(0, end);
    info.remove_prefix(std::min(end + 1, info.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    const size_t colon = line.find(':');
    if (colon != std::string_view::npos) fields[line.substr(0, colon)] = line.substr(colon + 1);
  }
  return fields;
}

std::string_view field(const Fields& fields, std::string_view name) {
  const auto at = fields.find(name);
  return at == fields.end() ? "" : at->second;
}

// While the link is down it follows nobody.
std::string primary_of(const Layout& layout, const Fields& fields) {
  if (field(fields, "master_link_status") != "up") return "";
  for (const NodeInfo& node : layout.nodes) {
    if (node.address == field(fields, "master_host") &&
        std::to_string(node.client_port) == field(fields, "master_port"))
      return node.name;
  }
  return "";
}

}  // namespace

void fetch_redis_status(Loop& loop, const Layout& layout, const NodeInfo& node, Callback<Value> done,
                        const RedisAccess& access) {
  const auto answered = [layout, node, done = std::move(done)](const Result<RedisReply>& reply) {
    if (!reply) return done(reply.error());
    if (reply->kind == RedisReply::Kind::kError) return done(environment_error(reply->text));
    done(redis_status_of(layout, node, reply->text));
  };
  ask_redis(loop, node, {"INFO", "persistence", "replication"}, answered, access);
}

Result<Value> redis_status_of(const Layout& layout, const NodeInfo& node, std::string_view info) {
  const Fields fields = fields_of(info);
  if (field(fields, "loading") == "1") return environment_error("loading");
  const std::string_view role = field(fields, "role");
  const bool leads = role == "master";
  if (!leads && role != "slave") return environment_error("no answer to INFO");
  return Value::object({{Symbol("role"), leads ? "leader" : "follower"},
                        {Symbol("leader"), leads ? node.name : primary_of(layout, fields)}});
}

}  // namespace assay
