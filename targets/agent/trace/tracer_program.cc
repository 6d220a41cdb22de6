#include "targets/agent/trace/tracer_program.h"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>

#include <csignal>
#include <nlohmann/json.hpp>

#include "targets/agent/process/proc_fs.h"
#include "targets/agent/protocol.h"
#include "targets/agent/trace/code_sites.h"
#include "targets/agent/trace/vdso_clock.h"
#include "targets/agent/wire.h"

namespace assay::agent {
namespace {

struct ThreadReply {
  pid_t thread;
  int error;
};

class TracerProgram {
 public:
  int run() {
    constexpr int kEventsPerTurn = 64;  // so that a storm of signals delays no command
    sigset_t child;
    sigemptyset(&child);
    sigaddset(&child, SIGCHLD);
    sigprocmask(SIG_BLOCK, &child, nullptr);
    const Fd signals(::signalfd(-1, &child, SFD_NONBLOCK));
    if (!signals) return 1;
    loop_.watch(signals.get(), POLLIN, [&] {
      signalfd_siginfo info;
      std::ignore = ::read(signals.get(), &info, sizeof info);
    });
    for (const int socket : {STDOUT_FILENO, STDERR_FILENO})
      loop_.watch(socket, POLLIN, [this, socket] { serve_thread_request(socket); });
    while (!ended_) {
      int served = 0;
      while (served < kEventsPerTurn && tracer_.serve_event()) ++served;
      out_.flush();
      loop_.watch(STDIN_FILENO, out_.bytes() > 0 ? POLLIN | POLLOUT : POLLIN,
                  [this] { read_commands(); });
      loop_.run_once(served == kEventsPerTurn ? Nanos{} : seconds(1));
    }
    return 0;
  }

 private:
  using Json = nlohmann::json;

  void say(const char* kind, Json value) {
    Json line;
    line[kind] = std::move(value);
    out_.push(line.dump(-1, ' ', false, Json::error_handler_t::replace));
    out_.flush();
  }

  void read_commands() {
    char block[65'536];
    const ssize_t size = ::read(STDIN_FILENO, block, sizeof block);
    ended_ = size == 0 || (size < 0 && errno != EAGAIN);
    if (size > 0)
      in_.feed(
          {block, static_cast<size_t>(size)},
          [this](std::string_view line) { say("reply", obey(Json::parse(line))); },
          [this] { ended_ = true; });
  }

  Json obey(const Json& command) {
    const std::string verb = command.at("do");
    if (verb == "coverage") {
      const CodeCoverage coverage = sites_.coverage();
      return coverage.empty() ? Json(sites_.describe()) : Json(coverage);
    }
    if (verb == "files")
      return sites_.file_names() != nullptr ? Json(*sites_.file_names()) : Json(sites_.describe());
    if (verb == "stall") {
      sites_.note_covered(command.at("covered"));
      sites_.policy().begin(loop_.now(), nanoseconds(command.at("min")),
                            nanoseconds(command.at("max")), command.at("seed"));
      sites_.set_rested_breakpoints();
      return sites_.describe();
    }
    if (verb == "unstall") {
      sites_.policy().end();
      tracer_.release_all(HoldCause::kBreakpoint);
      return std::exchange(stalls_, 0);
    }
    if (verb == "instrument") {
      use(sites_);
      sites_.choose_files(command.at("files"));
      if (command.contains("at")) sites_.enable_stalls(command["at"]);
    } else if (verb == "clock") {
      use(clock_);
      clock_.set_offset(nanoseconds(command.at("offset")));
    }
    return nullptr;
  }

  void use(Instrument& instrument) {
    if (used_.insert(&instrument).second) tracer_.add(instrument);
  }

  void serve_thread_request(int socket) {
    ThreadRequest request;
    if (::recv(socket, &request, sizeof request, 0) != sizeof request) return loop_.unwatch(socket);
    ThreadReply reply{request.thread, 0};
    if (!descends_from(request.thread, ::getppid())) {
      reply.error = is_alive(request.thread) ? EPERM : 0;
    } else if (!(request.hold > Nanos{} ? tracer_.hold(request.thread, request.hold)
                                        : tracer_.follow(request.thread))) {
      reply.error = EPERM;
    }
    ::send(socket, &reply, sizeof reply, MSG_NOSIGNAL | MSG_DONTWAIT);
  }

  void report(const ThreadStall& stall) {
    ++stalls_;
    say("stall", {{"function", stall.function},
                  {"offset", stall.offset},
                  {"ns", stall.span.count},
                  {"rare", stall.is_rare}});
  }

  // Its end kills the store before that can log a crash.
  void give_up(const std::string& why) {
    say("broke", why + "; run the store untraced (certify --no-trace)");
    out_.flush_for(1'000);
    ::_exit(1);
  }

  PollLoop loop_;
  NonBlocking flags_{STDIN_FILENO};
  OutQueue out_{STDIN_FILENO};
  LineSplitter in_{2 * kMaxRequestBytes};
  Tracer tracer_{loop_, [this](const std::string& why) { give_up(why); }};
  CodeSites sites_{loop_, tracer_, [this](const ThreadStall& stall) { report(stall); }};
  VdsoClock clock_{tracer_, [this](Nanos offset) { say("clock", offset.count); }};
  std::set<Instrument*> used_;
  int64_t stalls_ = 0;
  bool ended_ = false;
};

}  // namespace

bool ask_tracer(int socket, const ThreadRequest& request, Nanos timeout) {
  ThreadReply reply{};
  while (::recv(socket, &reply, sizeof reply, MSG_DONTWAIT) > 0) {
  }  // those that came too late
  if (::send(socket, &request, sizeof request, MSG_NOSIGNAL | MSG_DONTWAIT) < 0) return false;
  do {
    pollfd ready{socket, POLLIN, 0};
    errno = ETIMEDOUT;
    if (::poll(&ready, 1, static_cast<int>(to_ms(timeout))) <= 0 ||
        ::recv(socket, &reply, sizeof reply, 0) != sizeof reply)
      return false;
  } while (reply.thread != request.thread);
  errno = reply.error;
  return reply.error == 0;
}

int run_tracer_program() {
  ::prctl(PR_SET_NAME, "assay-tracer");
  // The store waits for it at every breakpoint and signal. This works only for root.
  ::setpriority(PRIO_PROCESS, 0, -10);
  rlimit descriptors{};  // one for each process
  ::getrlimit(RLIMIT_NOFILE, &descriptors);
  descriptors.rlim_cur = descriptors.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &descriptors);
  return TracerProgram().run();
}

}  // namespace assay::agent
