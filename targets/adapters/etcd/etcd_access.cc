#include "targets/adapters/etcd/etcd_access.h"

#include <arpa/inet.h>
#include <netdb.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cstdlib>
#include <fstream>
#include <map>
#include <sstream>

#include "checkers/history/formatting.h"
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

Error bad_endpoint(std::string_view expected, std::string_view text) {
  return bad_access_setting("endpoints", expected, fmt::format("{:?}", text));
}

struct MemberUrl {
  bool tls = false;
  std::string host;
  uint16_t port = 0;
};

bool is_dns_name(std::string_view host) {
  const auto allowed = [](unsigned char c) {
    return std::isalnum(c) || c == '-' || c == '.' || c == '_';
  };
  return std::ranges::all_of(host, allowed) && !host.starts_with('.') &&
         host.find_first_not_of("0123456789.") != std::string_view::npos;
}

// [http://|https://]HOST:PORT[/], with an IPv6 address in brackets.
std::optional<MemberUrl> parse_member_url(std::string_view text, bool tls_by_default) {
  MemberUrl url{.tls = tls_by_default};
  if (text.starts_with("http://") || text.starts_with("https://")) {
    url.tls = text.starts_with("https");
    text.remove_prefix(text.find('/') + 2);
    if (text.ends_with('/')) text.remove_suffix(1);
  }
  const size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data() + colon + 1, end, url.port);
  if (error != std::errc() || stop != end || url.port == 0) return std::nullopt;
  url.host = text.substr(0, colon);
  const bool bracketed = url.host.starts_with('[') && url.host.ends_with(']');
  if (bracketed) url.host = url.host.substr(1, url.host.size() - 2);
  in6_addr ignored;
  const bool numeric = ::inet_pton(bracketed ? AF_INET6 : AF_INET, url.host.c_str(), &ignored) == 1;
  return numeric || (!bracketed && is_dns_name(url.host)) ? std::optional(url) : std::nullopt;
}

// One address, so that a client stays with one member; IPv4 if there is a choice.
Result<std::string> resolve_member(const std::string& host) {
  if (!is_dns_name(host)) return host;
  int error = 0;
  for (const int family : {AF_INET, AF_INET6}) {
    const addrinfo hints{.ai_family = family, .ai_socktype = SOCK_STREAM};
    addrinfo* found = nullptr;
    error = ::getaddrinfo(host.c_str(), nullptr, &hints, &found);
    if (error != 0) continue;
    std::array<char, NI_MAXHOST> text{};
    error = ::getnameinfo(found->ai_addr, found->ai_addrlen, text.data(), text.size(), nullptr, 0,
                          NI_NUMERICHOST);
    ::freeaddrinfo(found);
    if (error == 0) return std::string(text.data());
  }
  return bad_access_setting("endpoints", "a host name that resolves",
                            fmt::format("{:?} ({})", host, ::gai_strerror(error)));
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

  const std::string addresses = fmt::format("addresses such as {}", kEtcdEndpointsExample);
  std::vector<EtcdEndpoint> members;
  std::istringstream stream(list);
  for (std::string text; std::getline(stream, text, ',');) {
    const auto url = parse_member_url(text, has_files);
    if (!url) return bad_endpoint(addresses, text);
    if (has_files && !url->tls)
      return bad_endpoint("https:// when cacert, cert or key is set", text);
    const auto address = resolve_member(url->host);
    if (!address) return address.error();
    for (const EtcdEndpoint& other : members) {
      if (other.node.address == *address && other.node.client_port == url->port)
        return bad_endpoint("each address once", text);
    }
    auto tls = url->tls ? tls_client(files, url->host) : Result(TlsSessionFactory());
    if (!tls) return Error{"etcd-endpoints." + tls.error().message, tls.error().fault};
    const int index = static_cast<int>(members.size());
    members.push_back({{index, fmt::format("n{}", index + 1), *address, url->port},
                       std::make_shared<KvAccess>(
                           KvAccess{url->host, std::move(*tls), given["user"], *password})});
  }
  if (members.empty() || members.size() > 64) return bad_endpoint("1 to 64 " + addresses, list);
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
