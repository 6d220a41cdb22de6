// Translates between a Host and OpenSSH's `ssh` program.
#pragma once

#include <string>
#include <vector>

#include "targets/backends/process/ssh/hosts.h"

namespace assay {

// The settings that `ssh -G` reports for `destination`, "[user@]host". Those in `overrides` (port
// 0: none) take precedence over the file `config` (empty: the user's own). Addresses are not
// resolved, and paths are as `ssh` prints them. Blocks.
Result<Host> read_openssh_config(const std::string& destination, const std::string& config,
                                 const Host& overrides);

// The arguments of `ssh` up to the remote command. Whatever the user's configuration says, they
// make it check the host key strictly, ask no questions and forward nothing.
std::vector<std::string> strict_ssh_arguments(const Host& host);

}  // namespace assay
