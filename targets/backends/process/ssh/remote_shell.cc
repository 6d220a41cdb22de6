// Chooses the transport to a host: its "via" command, libssh2, or OpenSSH's ssh.
#include "targets/backends/process/ssh/remote_shell.h"

#include <cstdio>
#include <set>

#include "checkers/base/formatting.h"
#include "targets/agent/process/child.h"
#include "targets/backends/process/ssh/known_hosts.h"
#include "targets/backends/process/ssh/openssh.h"
#include "targets/backends/process/ssh/shell_words.h"

namespace assay {
namespace {

void fall_back_to_ssh(boost::asio::io_context& io, Loop& loop, const Host& host,
                      const std::string& reason, const ShellOpened& done) {
  std::vector<std::string> command = strict_ssh_arguments(host);
  command.insert(command.begin(), agent::find_tool("ssh"));
  if (command.front().empty())
    return done(environment_error(
        reason + "; cannot fall back to ssh, which is not installed (package openssh-client)"));
  open_via_shell(
      io, loop, command, shell_line({"ssh", command.back()}),
      [name = host.name, reason, done](const Result<std::shared_ptr<RemoteShell>>& shell) {
        if (!shell)
          return done(environment_error(
              fmt::format("{} (ssh was tried because {})", shell.error().message, reason)));
        (*shell)->fallback_reason = reason;
        thread_local std::set<std::string> announced;
        const std::string note =
            fmt::format("assay: node {}: using the ssh program because {}\n", name, reason);
        if (announced.insert(note).second) std::fputs(note.c_str(), stderr);
        done(shell);
      });
}

}  // namespace

void open_shell(boost::asio::io_context& io, Loop& loop, const Host& host,
                const ShellOpened& done) {
  if (!host.via.empty()) return open_via_shell(io, loop, host.via, shell_line(host.via), done);
  loop.post([&io, &loop, host, done] {
    const auto fall_back = [&io, &loop, host, done](const std::string& reason) {
      fall_back_to_ssh(io, loop, host, reason, done);
    };
    if (host.openssh && !host.openssh->unsupported.empty())
      return fall_back("libssh2 does not support " + host.openssh->unsupported);
    const KnownHosts known(host);
    if (known.has_markers() && !agent::find_tool("ssh").empty())
      return fall_back("libssh2 cannot check certificates against the markers in known_hosts");
    open_ssh_shell(io, loop, host, known, done,
                   [fall_back](const Error& why) { fall_back("libssh2 failed: " + why.message); });
  });
}

}  // namespace assay
