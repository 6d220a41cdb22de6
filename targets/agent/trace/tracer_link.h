// TracerLink: the agent's end of the tracer (tracer_program.h), which it starts on first use.
#pragma once

#include <deque>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "targets/agent/fd.h"
#include "targets/agent/poll_loop.h"
#include "targets/agent/process/child.h"
#include "targets/agent/wire.h"

namespace assay::agent {

enum class TracerUse : uint8_t { kCoverage, kStalls, kClock };

// Tries it in a child process. An error says why it does not work on this machine.
Result<void> probe_tracer(TracerUse use);

class TracerLink {
 public:
  using Reply = std::function<void(const Result<nlohmann::json>&)>;

  // `emit` gets events for the driver (protocol.h).
  TracerLink(PollLoop& loop, std::function<void(const nlohmann::json&)> emit);

  Result<void> start();
  void stop();  // kills the processes that it follows
  void ask(const nlohmann::json& command, Reply reply);
  void read();  // what it has said so far

  // Daemons are followed from their next start on.
  void use_for(TracerUse use) { uses_.insert(use); }
  void adapt(ChildSpec& daemon) const;

  int hold_socket() const { return holds_.ours.get(); }  // for ask_tracer(), once it is started
  void set_clock(Nanos offset, Reply reply);
  void forget_clock_seen() { clock_seen_.reset(); }
  std::optional<Nanos> clock_seen() const {
    return clock_seen_;
  }  // the latest offset that was read

 private:
  struct Sockets {
    explicit Sockets(int type);
    Fd ours, theirs;
  };

  void take(std::string_view line);
  void lose(const std::string& why);
  void flush();

  PollLoop& loop_;
  std::function<void(const nlohmann::json&)> emit_;
  Sockets commands_, starts_, holds_;
  OutQueue out_;
  LineSplitter in_;
  std::deque<Reply> replies_;
  std::set<TracerUse> uses_;
  pid_t pid_ = 0;
  std::optional<Error> ended_;
  std::optional<Nanos> clock_seen_;
};

}  // namespace assay::agent
