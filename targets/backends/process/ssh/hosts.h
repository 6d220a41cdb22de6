// The hosts of a run: where each node is, and the way to it. From a file (--hosts): JSON,
//   {"format":"assay-hosts","version":1,
//    "defaults":{"user":"root","key":"id_ed25519","known_hosts":"known_hosts","sudo":false},
//    "hosts":[{"name":"n1","address":"10.0.0.1"},
//             {"ssh":"db2"},
//             {"address":"10.0.0.3","via":["kubectl","exec","-i","db-3","--"]}]}
// A host may say all that "defaults" may, and more: below. Relative paths are relative to the file.
// {"ssh":ALIAS}, or just "ALIAS", is a host of the user's OpenSSH configuration (~/.ssh/config, or
// the file that "ssh_config" names), with an optional "USER@" before it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/base/error.h"
#include "checkers/base/time.h"

namespace assay {

// How to name a host of the user's OpenSSH configuration to the ssh program.
struct OpenSshTarget {
  std::string destination;
  std::vector<std::string> arguments;
  std::string unsupported;  // the setting that rules out libssh2; empty: none
};

struct Host {
  std::string name;     // "n1" where none is given, in the file's order
  std::string address;  // numeric: where its servers are reached by clients and by each other
  // The way in: SSH …
  std::string ssh_address;  // numeric; that of the servers where none is given
  std::string ssh_name;     // the same as the user wrote it; known_hosts may have either
  int port = 22;
  std::string user;               // the driver's own where none is given
  std::vector<std::string> keys;  // private key files; then the agent's keys
  // Files; ~/.ssh/known_hosts, and that of the machine, where none is given.
  std::vector<std::string> known_hosts;
  std::string host_key_alias;  // of OpenSSH: the name there instead
  std::optional<std::string> key_agent;  // its socket, instead of SSH_AUTH_SOCK; empty: no agent
  std::optional<OpenSshTarget> openssh;
  // … or a command that runs another one there, with its standard streams: not empty, it is used.
  std::vector<std::string> via;
  bool sudo = false;                       // the agent is run by `sudo -n`
  std::map<std::string, std::string> env;  // for the agent and the servers there
  // The folder on the host, "/…" or "~/…", below which all of ours is; ~/.cache/assay by default.
  std::string cache;
  int clusters = 1;  // that a suite may run on it at once
  Nanos grace;  // as in AgentNodeOptions; not from the file
};

// Errors are the user's input: file:line:column, what was expected, what was found. A name that
// resolves to no address is an error of the environment. May ask `ssh -G` and the resolver: blocks.
Result<std::vector<Host>> read_hosts(const std::string& path);
std::string_view hosts_schema();

}  // namespace assay
