// RemoteShell: the way into a host: it runs commands there, one after the other, and in the end
// carries the agent. Over SSH (libssh2, one session) or over a command that runs another one ("via").
//
// On the Loop's thread. Scripts are for a POSIX shell. Errors are one line that says what to do.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "targets/api/loop.h"
#include "targets/backends/process/agent_node.h"
#include "targets/backends/process/ssh/hosts.h"

namespace boost::asio {
class io_context;
}

namespace assay {

class KnownHosts;

class RemoteShell {
 public:
  struct Output {
    ProcessEnd end;
    std::string text;  // what it wrote, errors among it
    Nanos round_trip;  // to the host and back, as its channel was opened; SSH only
  };
  virtual ~RemoteShell() = default;
  // With `input` on its standard input. An error where nothing moves for `patience`.
  virtual void run(const std::string& script, std::shared_ptr<const std::string> input,
                   Nanos patience, Node::Done<Output> done) = 0;
  // The last thing that is asked of it: the carrier owns what is needed. What the script says on its
  // standard error is appended to the file `log`.
  virtual Result<std::unique_ptr<AgentCarrier>> carry(const std::string& script,
                                                      const std::string& log) = 0;

  std::string fallback_reason;  // why the ssh program is used instead of libssh2; empty: it is not
};

using ShellOpened = Node::Done<std::shared_ptr<RemoteShell>>;

// Logs in. Falls back to the ssh program where libssh2 is not enough, and says so on standard error.
// A revoked, changed or unknown host key is an error with both.
void open_shell(boost::asio::io_context& io, Loop& loop, const Host& host, const ShellOpened& done);

// The transports, each logged in within about ten seconds. `cannot_log_in` is called instead of
// `done` if no algorithm or user key was accepted, and never after a host key was rejected.
void open_ssh_shell(boost::asio::io_context& io, Loop& loop, const Host& host, const KnownHosts& known,
                    ShellOpened done, std::function<void(const Error&)> cannot_log_in);
// `label` stands for the command in errors.
void open_via_shell(boost::asio::io_context& io, Loop& loop, const std::vector<std::string>& command,
                    const std::string& label, ShellOpened done);

}  // namespace assay
