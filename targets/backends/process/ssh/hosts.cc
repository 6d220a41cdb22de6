#include "targets/backends/process/ssh/hosts.h"

#include <netdb.h>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "checkers/base/json_schema.h"
#include "checkers/base/json_text.h"
#include "targets/backends/process/ssh/openssh.h"

namespace assay {
namespace {

namespace fs = std::filesystem;
using Place = std::vector<std::string>;

constexpr const char* kKnownToAll = "/etc/ssh/ssh_known_hosts";

std::string home_folder() {
  if (const char* home = std::getenv("HOME")) return home;
  const passwd* user = ::getpwuid(::getuid());
  return user ? user->pw_dir : "/";
}

std::string own_user() {
  const passwd* user = ::getpwuid(::getuid());
  const char* named = std::getenv("USER");  // the static program does not see a directory service
  return user ? user->pw_name : named ? named : "root";
}

// Names become folders, words of command lines, and keys of the history.
bool is_name(std::string_view text) {
  return !text.empty() && text.size() <= 64 && text.front() != '.' && text.front() != '-' &&
         std::all_of(text.begin(), text.end(), [](unsigned char c) {
           return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
         });
}

// An address of a name, as digits: of IPv4 where it has one, by which links can be slowed too.
Result<std::string> resolve(const std::string& name) {
  addrinfo hints{}, *found = nullptr;
  hints.ai_socktype = SOCK_STREAM;
  const int failed = ::getaddrinfo(name.c_str(), nullptr, &hints, &found);
  if (failed != 0)
    return environment_error("cannot resolve the host \"" + name + "\": " + gai_strerror(failed));
  const addrinfo* best = found;
  while (best && best->ai_family != AF_INET) best = best->ai_next;
  if (!best) best = found;
  char text[NI_MAXHOST];
  const int unnamed = ::getnameinfo(best->ai_addr, best->ai_addrlen, text, sizeof text, nullptr,
                                    0, NI_NUMERICHOST);
  ::freeaddrinfo(found);
  if (unnamed != 0)
    return environment_error("cannot resolve the host \"" + name + "\": " + gai_strerror(unnamed));
  return std::string(text);
}

class Reader {
 public:
  Reader(std::string_view text, const std::string& file)
      : text_(text), file_(file), folder_(fs::absolute(file).parent_path()) {}

  Result<std::vector<Host>> read(const Value& json) {
    std::vector<Host> hosts;
    const Value& defaults = json["defaults"];
    const auto& entries = json["hosts"].as_array();
    if (auto fits = check_cache(defaults, {"defaults", "cache"}); !fits) return fits.error();
    for (size_t i = 0; i < entries.size(); ++i) {
      Host host;
      host.name = "n" + std::to_string(i + 1);
      const Place place{"hosts", std::to_string(i)};
      if (auto fits = check_cache(entries[i], {"hosts", place[1], "cache"}); !fits) return fits.error();
      auto taken = entries[i].is_string()
                       ? from_openssh(std::string(entries[i].as_text()), Value(), defaults, host)
                       : entry(entries[i], defaults, place, host);
      if (!taken) return taken.error();
      if (!is_name(host.name))
        return wrong(place, "expected a name of letters, digits, -, _ and ., found \"" + host.name + "\"");
      if (!names_.insert(host.name).second)
        return wrong(place, "expected each name once, found \"" + host.name + "\" again");
      hosts.push_back(std::move(host));
    }
    return hosts;
  }

 private:
  Error wrong(const Place& place, const std::string& message) const {
    return input_error(file_ + ":" + locate_json(text_, place, false) + ": " + message);
  }

  // It is on the host, where nothing says what else it could be relative to.
  Result<void> check_cache(const Value& said, const Place& place) const {
    const std::string cache(said.is_object() ? said.text_or("cache", "/") : "/");
    if (cache.starts_with("/") || cache.starts_with("~/")) return {};
    return wrong(place, "expected a folder on the host, \"/…\" or \"~/…\", found \"" + cache + "\"");
  }

  std::string path(std::string text) const {
    if (text.starts_with("~/")) text = home_folder() + text.substr(1);
    return (fs::path(folder_) / text).lexically_normal().string();
  }

  Result<void> entry(const Value& entry, const Value& defaults, const Place& place, Host& host) {
    const bool by_alias = entry["ssh"].is_string(), by_command = entry["via"].is_array();
    if (by_alias && by_command) return wrong(place, "expected one of \"ssh\" and \"via\", found both");
    if (by_alias) {
      auto asked = from_openssh(std::string(entry["ssh"].as_text()), entry, defaults, host);
      if (!asked) return asked;
    } else {
      if (!entry["address"].is_string()) return wrong(place, "expected an \"address\", found none");
      settings(defaults, host);
    }
    settings(entry, host);
    host.name = entry.text_or("name", host.name);
    if (by_command)
      for (const Value& word : entry["via"].as_array()) host.via.emplace_back(word.as_text());
    if (entry["address"].is_string()) {
      auto address = resolve(std::string(entry["address"].as_text()));
      if (!address) return address.error();
      host.address = *address;
    }
    if (by_alias) return {};
    if (entry["ssh_address"].is_string()) {
      auto address = resolve(std::string(entry["ssh_address"].as_text()));
      if (!address) return address.error();
      host.ssh_address = *address;
      host.ssh_name = entry["ssh_address"].as_text();
    }
    if (host.ssh_address.empty()) {
      host.ssh_address = host.address;
      host.ssh_name = entry["address"].as_text();
    }
    return complete(host);
  }

  Result<void> from_openssh(const std::string& alias, const Value& entry, const Value& defaults, Host& host) {
    Host overrides{.ssh_name = std::string(entry.text_or("ssh_address", "")), .port = 0};
    settings(entry, overrides);
    const std::string config(entry.text_or("ssh_config", defaults.text_or("ssh_config", "")));
    const auto configured = read_openssh_config(alias, config.empty() ? "" : path(config), overrides);
    if (!configured) return configured.error();
    host = *configured;
    host.name = alias.substr(alias.rfind('@') + 1);
    // A name behind a proxy need not resolve here.
    if (host.openssh->unsupported.empty() || !entry["address"].is_string()) {
      const auto address = resolve(host.ssh_name);
      if (!address) return address.error();
      host.address = host.ssh_address = *address;
    }
    // "ssh_address" moves only the login: clients still use the configured HostName.
    if (!overrides.ssh_name.empty() && !entry["address"].is_string()) {
      const auto plain = read_openssh_config(alias, config.empty() ? "" : path(config), {.port = 0});
      const auto address = plain ? resolve(plain->ssh_name) : plain.error();
      if (!address) return address.error();
      host.address = *address;
    }
    host.keys.clear();
    for (const std::string& key : configured->keys)  // one with tokens such as %h is left to ssh
      if (::access(path(key).c_str(), F_OK) == 0) host.keys.push_back(path(key));
    host.known_hosts.clear();
    for (const std::string& file : configured->known_hosts)
      if (host.known_hosts.empty() || ::access(path(file).c_str(), F_OK) == 0) host.known_hosts.push_back(path(file));
    Host over = host;
    settings(defaults, over);  // OpenSSH's word counts before those of the file
    host.sudo = over.sudo;
    host.env = over.env;
    host.cache = over.cache;
    return {};
  }

  void settings(const Value& said, Host& host) const {
    if (!said.is_object()) return;
    host.port = static_cast<int>(said.int_or("port", host.port));
    host.user = said.text_or("user", host.user);
    const Value& key = said["key"];
    if (key.is_string()) host.keys = {path(std::string(key.as_text()))};
    if (key.is_array()) {
      host.keys.clear();
      for (const Value& one : key.as_array()) host.keys.push_back(path(std::string(one.as_text())));
    }
    if (said["known_hosts"].is_string())
      host.known_hosts = {path(std::string(said["known_hosts"].as_text()))};
    host.sudo = said.bool_or("sudo", host.sudo);
    host.cache = said.text_or("cache", host.cache);
    if (said["env"].is_object())
      for (const auto& [name, value] : said["env"].as_object())
        host.env[std::string(name.text())] = value.as_text();
  }

  Result<void> complete(Host& host) const {
    if (host.user.empty()) host.user = own_user();
    if (host.known_hosts.empty()) {
      host.known_hosts = {home_folder() + "/.ssh/known_hosts"};
      if (fs::exists(kKnownToAll)) host.known_hosts.emplace_back(kKnownToAll);
    }
    if (host.keys.empty())
      for (const char* name : {"id_ed25519", "id_ecdsa", "id_rsa"}) {
        const std::string key = home_folder() + "/.ssh/" + name;
        if (fs::exists(key)) host.keys.push_back(key);
      }
    return {};
  }

  std::string_view text_;
  const std::string& file_;
  const fs::path folder_;
  std::set<std::string> names_;
};

}  // namespace

Result<std::vector<Host>> read_hosts(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::ostringstream text;
  if (!file || fs::is_directory(path) || (file.peek() != EOF && !(text << file.rdbuf())))
    return input_error(path + ": cannot be read");
  const std::string content = text.str();
  auto json = parse_config(content, path);
  if (!json) return json.error();
  if (auto valid = validate(*json, hosts_schema(), content, path); !valid) return valid.error();
  auto hosts = Reader(content, path).read(*json);
  if (hosts)
    for (Host& host : *hosts) host.clusters = static_cast<int>(json->int_or("clusters", 1));
  return hosts;
}

}  // namespace assay
