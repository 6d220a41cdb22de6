#include "targets/adapters/etcd/etcd_access.h"

#include "checkers/base/formatting.h"
#include "targets/adapters/exec/endpoints.h"
#include "targets/encoding/base64.h"

namespace assay {
namespace {

constexpr Nanos kAccessCheckTimeout = seconds(3);

Error bad_access_setting(std::string_view option, std::string_view expected,
                         std::string_view found) {
  return input_error(
      fmt::format("etcd-endpoints.{}: expected {}, found {}", option, expected, found));
}

// Why this reply shows that no request can succeed; empty if it does not.
std::string access_problem(const HttpReply& reply, const KvAccess& access) {
  if (reply.cause == HttpReply::Cause::kTls)
    return reply.error + "; check etcd-endpoints.cacert, .cert and .key";
  if (reply.body.starts_with("CommonName of client")) {
    return "with authentication enabled, etcd's JSON gateway refuses client certificates that have "
           "a Common Name; use one without, and set etcd-endpoints.user; or set "
           "etcd-endpoints.protocol=grpc";
  }
  if (reply.cause == HttpReply::Cause::kLogin) return reply.error;
  const std::string message = parse_gateway_error(reply.body).value_or(GatewayError{}).message;
  if (reply.status != 401 && reply.status != 403 && !message.ends_with("user name is empty"))
    return "";
  if (access.user.empty())
    return "authentication is required; set etcd-endpoints.user and .password-file";
  return fmt::format("user {:?} needs readwrite permission on the prefix assay/", access.user);
}

// Whether the port serves HTTPS where HTTP was set, or the reverse. Sends no credentials.
void serves_other_scheme(Loop& loop, const EtcdEndpoint& member,
                         const std::function<void(bool)>& done) {
  const auto other = std::make_shared<KvAccess>(KvAccess{member.access->host});
  if (!member.access->tls) {
    auto tls = tls_client({});
    if (!tls) return done(false);
    other->tls = std::move(*tls);
  }
  request_kv_once(
      loop, member.node, other, "GET", "/version", "", kAccessCheckTimeout,
      [done](const HttpReply& reply) {
        done(reply.status == 200 || reply.error.find("certificate") != std::string::npos);
      });
}

}  // namespace

SettingInfo etcd_protocol_option() {
  return {.name = "protocol",
          .fallback = "json",
          .summary = "json (the HTTP gateway) or grpc",
          .compared = "grpc"};
}

KvProtocol read_etcd_protocol(SettingsReader& reader) {
  return reader.one_of("protocol", {"json", "grpc"}) == "grpc" ? KvProtocol::kGrpc
                                                               : KvProtocol::kJson;
}

std::string describe_etcd_protocol(KvProtocol protocol) {
  return protocol == KvProtocol::kGrpc
             ? "gRPC, with one connection per node"
             : "JSON gateway, which is slower and costs more CPU than etcd's native gRPC";
}

Result<Credentials> read_etcd_credentials(const std::string& owner,
                                          const TargetSettings& settings) {
  const SettingsReader reader(owner, settings);
  if (reader.text("user").empty() && !reader.text("password-file").empty())
    return input_error(owner + ".user: expected a name to go with password-file, found none");
  return read_credentials(owner, settings, kEtcdPasswordVariable);
}

std::shared_ptr<KvAccess> etcd_access_to(const std::string& host, const Credentials& credentials,
                                         KvProtocol protocol) {
  return std::make_shared<KvAccess>(
      KvAccess{host, credentials.tls, protocol, credentials.user, credentials.password});
}

Result<std::vector<EtcdEndpoint>> read_etcd_endpoints(const TargetSettings& settings,
                                                      KvProtocol protocol) {
  const SettingsReader reader("etcd-endpoints", settings);
  const std::string list = reader.text("endpoints");
  if (list.find('@') != std::string::npos)
    return bad_access_setting(
        "endpoints", "addresses alone, with credentials in user and password-file", "\"@\"");
  const auto parsed =
      exec::parse_endpoints(list, "etcd-endpoints.endpoints", kEtcdEndpointsExample);
  if (!parsed) return parsed.error();
  const bool has_files =
      !(reader.text("cacert") + reader.text("cert") + reader.text("key")).empty();
  for (const exec::MemberUrl& url : *parsed)
    if (has_files && url.scheme == exec::UrlScheme::kHttp)
      return bad_access_setting("endpoints", "https:// when cacert, cert or key is set",
                                fmt::format("{:?}", url.text));
  const auto credentials = read_etcd_credentials("etcd-endpoints", settings);
  if (!credentials) return credentials.error();
  std::vector<EtcdEndpoint> members;
  for (const auto& [node, text, host, scheme] : *parsed) {
    members.push_back({node, etcd_access_to(host, *credentials, protocol)});
    if (credentials->tls || scheme != exec::UrlScheme::kHttps) continue;
    auto tls = tls_client({});
    if (!tls) return tls.error();
    members.back().access->tls = std::move(*tls);
  }
  return members;
}

void check_etcd_access(Loop& loop, const EtcdEndpoint& member, const std::string& key,
                       Callback<void> done) {
  const auto conclude = [member, done = std::move(done)](const std::string& problem) {
    if (problem.empty()) return done({});
    done(environment_error(fmt::format("{} at {}: {}", member.node.name,
                                       endpoint(member.access->host, member.node.client_port),
                                       problem)));
  };
  const auto answered = [&loop, member, conclude](const HttpReply& reply) {
    const std::string problem = access_problem(reply, *member.access);
    if (reply.status == 200 || parse_gateway_error(reply.body)) return conclude(problem);
    const std::string wrong_scheme =
        member.access->tls ? "the server does not use TLS; use http:// and no certificates"
                           : "the server requires TLS; use https:// and set etcd-endpoints.cacert";
    serves_other_scheme(loop, member,
                        [=](bool serves) { conclude(serves ? wrong_scheme : problem); });
  };
  // gRPC does not say why it cannot connect, but a request over HTTP to the same port does.
  const auto explained = [&loop, member, answered](const HttpReply& reply) {
    const bool unexplained = member.access->protocol == KvProtocol::kGrpc &&
                             reply.fate != HttpReply::Fate::kAnswered &&
                             reply.cause == HttpReply::Cause::kNetwork;
    if (!unexplained) return answered(reply);
    request_kv_once(loop, member.node, member.access, "GET", "/version", "", kAccessCheckTimeout,
                    answered);
  };
  // A delete that returns the previous value needs both read and write permission.
  const bool has_user = !member.access->user.empty();
  std::string body = has_user ? R"({"prev_kv":true,"key":")" : R"({"serializable":true,"key":")";
  append_base64(body, key);
  request_kv_once(loop, member.node, member.access, "POST",
                  has_user ? "/v3/kv/deleterange" : "/v3/kv/range", body + "\"}",
                  kAccessCheckTimeout, explained);
}

}  // namespace assay
