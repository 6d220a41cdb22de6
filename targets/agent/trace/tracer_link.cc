#include "targets/agent/trace/tracer_link.h"

#include <elf.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include "targets/agent/files.h"
#include "targets/agent/process/send_signal.h"
#include "targets/agent/trace/tracer_program.h"
#include "targets/agent/trace/vdso_clock.h"

namespace assay::agent {
namespace {

constexpr size_t kTracerLineBytesMax = 30 << 20;  // the driver accepts little more
constexpr Nanos kFollowTimeout = seconds(3);

Result<void> try_to_trace(pid_t pid, TracerUse use) {
  if (::ptrace(PTRACE_SEIZE, pid, nullptr, nullptr) != 0) return errno_error("ptrace was refused");
  TracedProcess process{.pid = pid};
  process.memory = Fd(::open(process.proc_file("mem").c_str(), O_RDWR | O_CLOEXEC));
  process.image->auxv = text_in(process.proc_file("auxv"));
  if (!process.write(process.image->aux_value(AT_ENTRY), {&kBreakpoint, 1}))
    return errno_error("cannot write to a process's code through /proc");
  if (use != TracerUse::kClock) return {};
  if (const auto stubs = install_clock_stubs(process); !stubs) return stubs.error();
  return {};
}

Result<void> try_tracer(TracerUse use) {
  if (!kHasBreakpoints) return environment_error("it needs an x86-64 processor");
  ChildSpec spec{.body = ::pause};
  if (use == TracerUse::kClock) spec.prepare = trap_wall_clock_deadlines;
  const auto child = spawn(spec);
  if (!child) return spec.prepare ? environment_error("seccomp was refused") : child.error();
  auto tried = try_to_trace(*child, use);
  send_signal(*child, SIGKILL);
  ::waitpid(*child, nullptr, 0);
  return tried;
}

std::string variable_of(const ChildSpec& child, const char* name) {
  if (const auto given = child.env.find(name); given != child.env.end()) return given->second;
  const char* inherited = ::getenv(name);
  return inherited == nullptr ? "" : inherited;
}

}  // namespace

Result<void> probe_tracer(TracerUse use) {
  static const Result<void> clock = try_tracer(TracerUse::kClock);
  static const Result<void> breakpoints = clock ? clock : try_tracer(TracerUse::kStalls);
  return use == TracerUse::kClock ? clock : breakpoints;
}

TracerLink::Sockets::Sockets(int type) {
  int pair[2] = {-1, -1};
  ::socketpair(AF_UNIX, type | SOCK_CLOEXEC, 0, pair);
  ours = Fd(pair[0]);
  theirs = Fd(pair[1]);
}

TracerLink::TracerLink(PollLoop& loop, std::function<void(const nlohmann::json&)> emit)
    : loop_(loop),
      emit_(std::move(emit)),
      commands_(SOCK_STREAM | SOCK_NONBLOCK),
      starts_(SOCK_SEQPACKET),
      holds_(SOCK_SEQPACKET),
      out_(commands_.ours.get()),
      in_(kTracerLineBytesMax) {}

Result<void> TracerLink::start() {
  if (ended_) return *ended_;
  if (pid_ > 0) return {};
  const Fd in = std::move(commands_.theirs), out = std::move(starts_.theirs),
           err = std::move(holds_.theirs);
  if (!in || !out || !err) return environment_error("cannot create sockets for the tracer");
  const auto pid =
      spawn({.in = in.get(), .out = out.get(), .err = err.get(), .body = run_tracer_program});
  if (!pid) return pid.error();
  pid_ = *pid;
  flush();
  return {};
}

void TracerLink::stop() {
  if (!ended_) ended_ = environment_error("the tracer has ended");
  loop_.unwatch(commands_.ours.get());
  ::shutdown(commands_.ours.get(), SHUT_RDWR);
  for (const Reply& reply : std::exchange(replies_, {})) reply(*ended_);
}

void TracerLink::lose(const std::string& why) {
  if (ended_) return;
  ended_ = environment_error(why);
  emit_({{"event", "fault-lost"}, {"kind", "tracing"}, {"why", why}});
  stop();
}

void TracerLink::flush() {
  if (ended_) return;
  out_.flush();
  loop_.watch(commands_.ours.get(), out_.bytes() > 0 ? POLLIN | POLLOUT : POLLIN, [this] {
    read();
    flush();
  });
}

void TracerLink::ask(const nlohmann::json& command, Reply reply) {
  if (const auto started = start(); !started) return reply(started.error());
  replies_.push_back(std::move(reply));
  out_.push(command.dump());
  flush();
}

void TracerLink::set_clock(Nanos offset, Reply reply) {
  ask({{"do", "clock"}, {"offset", offset.count}}, std::move(reply));
}

void TracerLink::read() {
  char block[65'536];
  while (pid_ > 0 && !ended_) {
    const ssize_t size = ::read(commands_.ours.get(), block, sizeof block);
    if (size < 0 && errno == EAGAIN) return;
    if (size <= 0) return lose("the tracer has exited");
    in_.feed(
        {block, static_cast<size_t>(size)}, [this](std::string_view line) { take(line); },
        [this] { take(R"({"reply": null})"); });
  }
}

void TracerLink::take(std::string_view line) {
  auto said = nlohmann::json::parse(line);
  if (said.contains("broke")) lose(said["broke"]);
  if (said.contains("clock")) clock_seen_ = nanoseconds(said["clock"]);
  if (said.contains("stall")) {
    said["stall"]["event"] = "stall";
    emit_(said["stall"]);
  }
  if (!said.contains("reply") || replies_.empty()) return;
  const Reply reply = std::move(replies_.front());
  replies_.pop_front();
  reply(Result<nlohmann::json>(std::move(said["reply"])));
}

void TracerLink::adapt(ChildSpec& daemon) const {
  constexpr long kGoThreadsMin = 4;
  const bool stalls = uses_.contains(TracerUse::kStalls), skews = uses_.contains(TracerUse::kClock);
  daemon.prepare = [stalls, skews, follows = !uses_.empty(), socket = starts_.ours.get()] {
    ::prctl(PR_SET_PTRACER, ::getppid());  // Yama admits only ancestors otherwise
    if (!follows) return true;
    ::prctl(PR_SET_DUMPABLE, 1);  // a change of user has cleared it
    if (!ask_tracer(socket, {::getpid()}, kFollowTimeout)) return !stalls && !skews;
    return !skews || trap_wall_clock_deadlines();
  };
  // LeakSanitizer fails in a traced process.
  if (stalls || skews)
    daemon.env["LSAN_OPTIONS"] = variable_of(daemon, "LSAN_OPTIONS") + ":detect_leaks=0";
  // A stalled thread keeps its share of Go's scheduler, so on few cores it would stall all others.
  if (stalls && variable_of(daemon, "GOMAXPROCS").empty() &&
      ::sysconf(_SC_NPROCESSORS_ONLN) < kGoThreadsMin)
    daemon.env["GOMAXPROCS"] = std::to_string(kGoThreadsMin);
}

}  // namespace assay::agent
