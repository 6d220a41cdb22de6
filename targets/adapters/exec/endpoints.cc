#include "targets/adapters/exec/endpoints.h"

#include <arpa/inet.h>
#include <netdb.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <sstream>

#include "checkers/base/formatting.h"

namespace assay::exec {
namespace {

bool is_dns_name(std::string_view host) {
  const auto allowed = [](unsigned char c) {
    return std::isalnum(c) || c == '-' || c == '.' || c == '_';
  };
  return std::ranges::all_of(host, allowed) && !host.starts_with('.') &&
         host.find_first_not_of("0123456789.") != std::string_view::npos;
}

// [http://|https://]HOST:PORT[/], with an IPv6 address in brackets.
std::optional<MemberUrl> parse_member_url(std::string_view text) {
  MemberUrl url{.text = std::string(text)};
  if (text.starts_with("http://") || text.starts_with("https://")) {
    url.scheme = text.starts_with("https") ? UrlScheme::kHttps : UrlScheme::kHttp;
    text.remove_prefix(text.find('/') + 2);
    if (text.ends_with('/')) text.remove_suffix(1);
  }
  const size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const char* end = text.data() + text.size();
  uint16_t port = 0;
  const auto [stop, error] = std::from_chars(text.data() + colon + 1, end, port);
  if (error != std::errc() || stop != end || port == 0) return std::nullopt;
  url.node.client_port = port;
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
  return input_error(::gai_strerror(error));
}

}  // namespace

Result<std::vector<MemberUrl>> parse_endpoints(const std::string& list, const std::string& setting,
                                               std::string_view example) {
  const auto wrong = [&setting](const std::string& what, const std::string& found,
                                const std::string& why = "") {
    return input_error(fmt::format("{}: expected {}, found {:?}{}", setting, what, found, why));
  };
  const std::string addresses = fmt::format("addresses such as {}", example);
  if (list.empty() || std::ranges::count(list, ',') >= 64)
    return wrong("1 to 64 " + addresses, list);
  std::vector<MemberUrl> members;
  std::istringstream stream(list);
  for (std::string text; std::getline(stream, text, ',');) {
    auto url = parse_member_url(text);
    if (!url) return wrong(addresses, text);
    const auto address = resolve_member(url->host);
    if (!address)
      return wrong("a host name that resolves", url->host, " (" + address.error().message + ")");
    for (const MemberUrl& other : members)
      if (other.node.address == *address && other.node.client_port == url->node.client_port)
        return wrong("each address once", text);
    url->node.address = *address;
    url->node.index = static_cast<int>(members.size());
    url->node.name = fmt::format("n{}", members.size() + 1);
    members.push_back(std::move(*url));
  }
  return members;
}

}  // namespace assay::exec
