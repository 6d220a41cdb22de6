#include "targets/adapters/etcd/etcd_access.h"

#include <array>
#include <cstdlib>
#include <fstream>
#include <map>

#include "checkers/history/formatting.h"
#include "targets/adapters/exec/endpoints.h"
#include "targets/adapters/kv/tls_client.h"
#include "targets/encoding/base64.h"

namespace assay {
namespace {

constexpr Nanos kAccessCheckTimeout = seconds(3);

Error bad_access_setting(std::string_view option, std::string_view expected,
                         std::string_view found) {
  return input_error(
      fmt::format("etcd-endpoints.{}: expected {}, found {}", option, expected, found));
}

Result<std::string> read_etcd_password(const std::string& user, const std::string& path) {
  if (user.find(':') != std::string::npos)
    return bad_access_setting("user", "a name alone, with the password in password-file",
                              "NAME:PASSWORD");
  if (user.empty() && !path.empty())
    return bad_access_setting("user", "a name to go with password-file", "none");
  if (user.empty()) return std::string();
  if (path.empty()) {
    const char* password = std::getenv(kEtcdPasswordVariable);
    if (password != nullptr && *password != '\0') return std::string(password);
    return bad_access_setting(
        "user", fmt::format("its password in password-file or ${}", kEtcdPasswordVariable),
        "neither");
  }
  std::ifstream file(path);
  std::array<char, 4096> line{};
  file.getline(line.data(), line.size());
  std::string password = line.data();
  if (password.ends_with('\r')) password.pop_back();
  if (file && !password.empty()) return password;
  return bad_access_setting("password-file", "a file whose first line is the password",
                            file.is_open() ? "an empty or overlong line" : "no readable file");
}

// Why this reply shows that no request can succeed; empty if it does not.
std::string access_problem(const HttpReply& reply, const KvAccess& access) {
  if (reply.cause == HttpReply::Cause::kTls)
    return reply.error + "; check etcd-endpoints.cacert, .cert and .key";
  if (reply.body.starts_with("CommonName of client")) {
    return "with authentication enabled, etcd's JSON gateway refuses client certificates that have "
           "a Common Name; use one without, and set etcd-endpoints.user";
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
    auto tls = tls_client({}, other->host);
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

Result<std::vector<EtcdEndpoint>> read_etcd_endpoints(const TargetSettings& settings) {
  std::map<std::string, std::string> given;
  for (const auto& [option, text] : settings) {
    if (text.find("-----BEGIN") != std::string::npos)
      return bad_access_setting(option, "a path", "PEM text");
    given[option] = text;
  }
  const std::string& list = given["endpoints"];
  if (list.find('@') != std::string::npos)
    return bad_access_setting(
        "endpoints", "addresses alone, with credentials in user and password-file", "\"@\"");
  const auto password = read_etcd_password(given["user"], given["password-file"]);
  if (!password) return password.error();
  const TlsFiles files{given["cacert"], given["cert"], given["key"]};
  const bool has_files = !files.cacert.empty() || !files.cert.empty() || !files.key.empty();

  const auto parsed =
      exec::parse_endpoints(list, "etcd-endpoints.endpoints", kEtcdEndpointsExample);
  if (!parsed) return parsed.error();
  std::vector<EtcdEndpoint> members;
  for (const auto& [node, text, host, scheme] : *parsed) {
    if (has_files && scheme == exec::UrlScheme::kHttp)
      return bad_access_setting("endpoints", "https:// when cacert, cert or key is set",
                                fmt::format("{:?}", text));
    auto tls = has_files || scheme == exec::UrlScheme::kHttps ? tls_client(files, host)
                                                              : Result(TlsSessionFactory());
    if (!tls) return Error{"etcd-endpoints." + tls.error().message, tls.error().fault};
    members.push_back({node, std::make_shared<KvAccess>(
                                 KvAccess{host, std::move(*tls), given["user"], *password})});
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
  // A delete that returns the previous value needs both read and write permission.
  const bool has_user = !member.access->user.empty();
  std::string body = has_user ? R"({"prev_kv":true,"key":")" : R"({"serializable":true,"key":")";
  append_base64(body, key);
  request_kv_once(loop, member.node, member.access, "POST",
                  has_user ? "/v3/kv/deleterange" : "/v3/kv/range", body + "\"}",
                  kAccessCheckTimeout, answered);
}

}  // namespace assay
