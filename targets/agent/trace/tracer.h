// Tracer: the only user of ptrace. It follows processes through threads, forks and execs, passes on
// their signals, holds single threads, and leaves the meaning of breakpoints to its instruments.
//
// It runs in a process without other children (tracer_program.h). The kernel kills the followed
// processes when that one ends, so none runs on with breakpoints or stays stopped.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "checkers/base/error.h"
#include "targets/agent/fd.h"
#include "targets/agent/poll_loop.h"
#include "targets/agent/trace/registers.h"

namespace assay::agent {

struct InstrumentedFile;

// What one exec has loaded, and where. The processes that are forked from it share it.
struct LoadedImage {
  std::string auxv;
  std::optional<char> entry_byte;                // under a breakpoint at the entry point
  std::map<InstrumentedFile*, uint64_t> biases;  // to add to each file's addresses
  uint64_t clock_stubs = 0;

  uint64_t aux_value(uint64_t type) const;  // as getauxval(3)
};

struct TracedProcess {
  pid_t pid = 0;
  bool is_daemon = false;  // the agent started it
  Fd memory = Fd();        // NOLINT(readability-redundant-member-init): explicit
  std::shared_ptr<LoadedImage> image = std::make_shared<LoadedImage>();

  std::string proc_file(const std::string& name) const;
  std::string read(uint64_t address, size_t size) const;  // as much of it as is mapped
  bool write(uint64_t address, std::string_view bytes) const;
};

class Instrument {
 public:
  struct Hit {
    char original;  // the byte under the breakpoint
    Nanos hold = {};
  };
  struct ChangedArgument {
    Register which;
    uint64_t value;
  };

  virtual ~Instrument() = default;
  // Before the program's first instruction. False if it should not be traced.
  virtual bool executed(TracedProcess& process) = 0;
  virtual void forked(TracedProcess& /*child*/) {}
  // Nothing if it never set a breakpoint there. One that it has removed can still be reported, by
  // another thread or by a fork's copy of the code.
  virtual std::optional<Hit> trapped(TracedProcess& process, uint64_t address) = 0;
  // A system call that a seccomp filter has selected. The change is undone when the call returns.
  virtual std::optional<ChangedArgument> calls(TracedProcess&, pid_t /*thread*/) { return {}; }
  virtual bool has_injected(const TracedProcess&, uint64_t /*address*/) const { return false; }
};

enum class HoldCause : uint8_t { kBreakpoint, kSync };

class Tracer {
 public:
  // `broke` says that a process is about to crash because of the tracer.
  Tracer(PollLoop& loop, std::function<void(const std::string&)> broke)
      : loop_(loop), broke_(std::move(broke)) {}

  void add(Instrument& instrument) { instruments_.push_back(&instrument); }

  // The process must have one thread, and be about to execute its program.
  Result<void> follow(pid_t pid);
  // Stops a thread as it leaves the kernel. One that is not followed is traced only that long.
  Result<void> hold(pid_t thread, Nanos span);
  void release_all(HoldCause cause);

  bool serve_event();  // false if there is none
  const std::map<pid_t, TracedProcess>& processes() const { return processes_; }

 private:
  struct Resumption {
    decltype(PTRACE_CONT) request = PTRACE_CONT;
    long signal = 0;
  };
  struct Thread {
    pid_t process = 0;  // 0: it is not followed
    Nanos held_until = {};
    HoldCause cause = HoldCause::kSync;
    std::optional<Resumption> stopped;
    std::optional<Instrument::ChangedArgument> undo;
  };

  Thread& thread_of(pid_t id);
  void add_fork(pid_t pid);
  Resumption handle_stop(pid_t id, Thread& thread, int status);
  Resumption handle_exec(TracedProcess& process);
  Resumption handle_call(pid_t id, Thread& thread, TracedProcess& process);
  Resumption handle_signal(pid_t id, Thread& thread, TracedProcess& process, int signal);
  void hold_for(pid_t id, Nanos span, HoldCause cause);
  void resume_if_due(pid_t id);
  void forget(pid_t id);

  PollLoop& loop_;
  std::function<void(const std::string&)> broke_;
  std::vector<Instrument*> instruments_;
  std::map<pid_t, Thread> threads_;
  std::map<pid_t, TracedProcess> processes_;
  std::deque<std::shared_ptr<LoadedImage>> images_;  // the latest first
};

}  // namespace assay::agent
