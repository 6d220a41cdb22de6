// ClientProgram: a running client program (protocol.h), and the Clients that it answers for. A
// request that hangs is its operation's time-out. A program that dies, or writes what answers
// nothing, is killed with its group, and its open operations are unknown: class "client-ended" or
// "client-lied", with a text that says what it did.
#pragma once

#include <memory>

#include "targets/adapters/exec/open_requests.h"
#include "targets/adapters/exec/program.h"
#include "targets/api/target.h"

namespace assay::exec {

struct ExecClientOptions {
  ProgramSpec program;
  RequestTo to;
  std::shared_ptr<const ErrorTable> errors;  // set
  // It serves any number of sessions, not just one. If it ends, the next operation of each is info.
  bool concurrent = false;
  bool is_held = false;  // so a response that names no node is from that of its session
  // A concurrent program that takes longer to acknowledge the end of a session is killed, unless it
  // is waiting for a processor.
  Nanos close_timeout = seconds(2);
};

// Lives as long as its owner or one of its sessions. On the Loop's thread.
class ClientProgram : public std::enable_shared_from_this<ClientProgram> {
 public:
  // An error where the program cannot be executed. The loop must have sockets (asio_loop.h).
  static Result<std::shared_ptr<ClientProgram>> start(Loop& loop, ExecClientOptions options);

  std::unique_ptr<Client> open_session(RequestTo to);
  bool runs() const { return program_ != nullptr; }
  // Kills it. Open operations never complete.
  void stop() { program_.reset(); }

 private:
  class Session;
  ClientProgram(Loop& loop, ExecClientOptions options)
      : loop_(loop), options_(std::move(options)), requests_(options_.errors) {}
  void close_session(int64_t session);
  void await_close(int64_t request, int waits);
  void broken(std::string_view cls, const std::string& what);

  Loop& loop_;
  const ExecClientOptions options_;
  OpenRequests requests_;
  std::unique_ptr<Program> program_;
  int64_t sessions_ = 0;
  OpError why_{Symbol("client-ended"), "the client program was stopped", {}, {}};
};

// A concurrent program that is started when a session needs it, and again after it has ended.
class SharedProgram {
 public:
  SharedProgram(Loop& loop, std::function<ExecClientOptions()> options) : loop_(loop), options_(std::move(options)) {}
  SharedProgram(const SharedProgram&) = delete;
  SharedProgram& operator=(const SharedProgram&) = delete;
  ~SharedProgram();  // kills it

  Result<std::unique_ptr<Client>> open_session(RequestTo to);
  void let_go() { program_.reset(); }  // it keeps its sessions, and gets no more

 private:
  Loop& loop_;
  const std::function<ExecClientOptions()> options_;
  std::shared_ptr<ClientProgram> program_;
};

// A program with one session.
Result<std::unique_ptr<Client>> start_exec_client(Loop& loop, ExecClientOptions options);

}  // namespace assay::exec
