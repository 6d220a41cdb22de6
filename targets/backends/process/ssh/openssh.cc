#include "targets/backends/process/ssh/openssh.h"

#include <cstdlib>
#include <map>
#include <sstream>

#include "checkers/base/formatting.h"
#include "targets/agent/process/child.h"

namespace assay {
namespace {

// These change the route or what is trusted, so libssh2 must not log in while ignoring them.
constexpr const char* kOpenSshOnlyOptions[] = {"proxyjump",
                                               "proxycommand",
                                               "bindaddress",
                                               "bindinterface",
                                               "revokedhostkeys",
                                               "knownhostscommand",
                                               "checkhostip",
                                               "hostkeyalgorithms",
                                               "requiredrsasize",
                                               "pubkeyauthentication",
                                               "pubkeyacceptedalgorithms",
                                               "preferredauthentications"};
constexpr int kSshConfigTimeoutMs = 30'000;  // `Match exec` runs the user's commands

// Values by lower-case name; those of a repeated option are separated by newlines.
using SshOptions = std::map<std::string, std::string>;

Result<SshOptions> effective_ssh_options(std::vector<std::string> argv,
                                         const std::string& destination) {
  argv.insert(argv.begin(), {"ssh", "-G", "-T"});
  argv.insert(argv.end(), {"--", destination});
  const auto ran = agent::run_tool(argv, "", kSshConfigTimeoutMs);
  if (!ran) {
    std::string why = ran.error().message;
    std::erase(why, '\r');
    return environment_error(fmt::format(
        "the OpenSSH configuration of \"{}\" cannot be read ({}; package openssh-client)",
        destination, why));
  }
  SshOptions options;
  std::istringstream lines(ran->out);
  for (std::string name, value; std::getline(lines, name, ' ') && std::getline(lines, value);) {
    if (options.contains(name)) options[name] += '\n';
    options[name] += value;
  }
  return options;
}

enum class SshTokens : uint8_t { kLiteral, kExpanded };  // how an option treats "%h"

std::string quote_ssh_path(const std::string& path, SshTokens tokens) {
  std::string quoted = "\"";
  for (const char c : path) {
    if (c == '"' || c == '\\') quoted += '\\';
    if (c == '%' && tokens == SshTokens::kExpanded) quoted += '%';
    quoted += c;
  }
  return quoted + '"';
}

std::vector<std::string> ssh_arguments_for(const Host& host, const std::string& config) {
  std::vector<std::string> args;
  if (!config.empty()) args = {"-F", config};
  if (!host.user.empty()) args.insert(args.end(), {"-l", host.user});
  if (host.port != 0) args.push_back(fmt::format("-p{}", host.port));
  if (!host.host_key_alias.empty()) args.push_back("-oHostKeyAlias=" + host.host_key_alias);
  for (const std::string& key : host.keys)
    args.push_back("-oIdentityFile=" + quote_ssh_path(key, SshTokens::kExpanded));
  if (host.known_hosts.empty()) return args;
  // As global files, because ssh neither writes to those nor expands their names.
  args.insert(args.end(), {"-oUserKnownHostsFile=/dev/null", "-oKnownHostsCommand=none",
                           "-oGlobalKnownHostsFile"});
  for (const std::string& file : host.known_hosts)
    args.back() += " " + quote_ssh_path(file, SshTokens::kLiteral);
  return args;
}

}  // namespace

Result<Host> read_openssh_config(const std::string& destination, const std::string& config,
                                 const Host& overrides) {
  OpenSshTarget target{.destination = destination,
                       .arguments = ssh_arguments_for(overrides, config)};
  if (!overrides.ssh_name.empty())
    target.arguments.push_back("-oHostName=" +
                               quote_ssh_path(overrides.ssh_name, SshTokens::kExpanded));
  auto configured = effective_ssh_options(target.arguments, destination);
  if (!configured) return configured.error();
  auto defaults = effective_ssh_options({"-F", "/dev/null"}, "127.0.0.1");
  if (!defaults) return defaults.error();
  SshOptions& options = *configured;
  for (const char* name : kOpenSshOnlyOptions)
    if (options[name] != (*defaults)[name]) target.unsupported = fmt::format("the option {}", name);
  // It would replace the host key check. Not every build of ssh knows the option.
  if (options["gssapikeyexchange"] == "yes")
    target.arguments.emplace_back("-oGSSAPIKeyExchange=no");

  Host host{.ssh_name = options["hostname"],
            .port = std::atoi(options["port"].c_str()),
            .user = options["user"],
            .host_key_alias = options["hostkeyalias"]};
  std::istringstream keys(options["identityfile"]);
  for (std::string key; std::getline(keys, key);) host.keys.push_back(key);
  std::istringstream files(options["userknownhostsfile"] + " " + options["globalknownhostsfile"]);
  for (std::string file; overrides.known_hosts.empty() && files >> file;) {
    if (file == "none") continue;
    // `ssh -G` does not quote paths, and a file that is missed may hold a revocation.
    if (!file.starts_with('/') && !file.starts_with("~/"))
      target.unsupported = "known_hosts paths that are relative or contain spaces";
    host.known_hosts.push_back(file);
  }
  // In the cases that leave libssh2 without an agent, ssh uses it if the key files are not enough.
  if (const std::string& socket = options["identityagent"];
      !socket.empty() && socket != "SSH_AUTH_SOCK")
    host.key_agent = socket.starts_with('/') ? socket : "";
  if (options["identitiesonly"] == "yes") host.key_agent = "";
  host.openssh = std::move(target);
  return host;
}

std::vector<std::string> strict_ssh_arguments(const Host& host) {
  // The first value of an option wins, and the command line precedes the files.
  std::vector<std::string> args{
      "-Tax",
      "-oBatchMode=yes",
      "-oStrictHostKeyChecking=yes",
      "-oNoHostAuthenticationForLocalhost=no",
      "-oVerifyHostKeyDNS=no",
      "-oUpdateHostKeys=no",
      "-oControlPath=none",  // a shared connection skips the host key check
      "-oClearAllForwardings=yes",
      "-oPermitLocalCommand=no",
      "-oRemoteCommand=none",
      "-oLogLevel=ERROR",
      "-oConnectTimeout=8",
      "-oServerAliveInterval=5"};
  if (host.grace > Nanos{})
    args.push_back("-oServerAliveCountMax=" + std::to_string(3 + host.grace / seconds(5)));
  const auto own = host.openssh ? host.openssh->arguments : ssh_arguments_for(host, "/dev/null");
  args.insert(args.end(), own.begin(), own.end());
  if (!host.openssh && host.keys.empty()) args.emplace_back("-oIdentityFile=none");
  args.insert(args.end(), {"--", host.openssh ? host.openssh->destination : host.ssh_name});
  return args;
}

}  // namespace assay
