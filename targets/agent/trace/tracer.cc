#include "targets/agent/trace/tracer.h"

#include <fcntl.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <cstring>

#include "targets/agent/files.h"
#include "targets/agent/process/proc_fs.h"

namespace assay::agent {
namespace {

constexpr long kFollowOptions = PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                                PTRACE_O_TRACEEXEC | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD |
                                PTRACE_O_EXITKILL;
constexpr int kCallReturns = SIGTRAP | 0x80;
// A fork may first be seen after its parent has ended or executed another program.
constexpr size_t kUnusedImagesKept = 64;

bool has_default_action(const TracedProcess& process, int signal) {
  const std::string status = text_in(process.proc_file("status"));
  for (const std::string_view mask : {"\nSigIgn:", "\nSigCgt:"})
    if (const size_t at = status.find(mask);
        at == std::string::npos ||
        (std::strtoull(&status[at + mask.size()], nullptr, 16) >> (signal - 1) & 1) != 0)
      return false;
  return true;
}

Fd open_memory(const TracedProcess& process) {
  return Fd(::open(process.proc_file("mem").c_str(), O_RDWR | O_CLOEXEC));
}

}  // namespace

uint64_t LoadedImage::aux_value(uint64_t type) const {
  uint64_t pair[2];
  for (size_t at = 0; at + sizeof pair <= auxv.size(); at += sizeof pair)
    if (std::memcpy(pair, &auxv[at], sizeof pair); pair[0] == type) return pair[1];
  return 0;
}

std::string TracedProcess::proc_file(const std::string& name) const {
  return "/proc/" + std::to_string(pid) + "/" + name;
}

std::string TracedProcess::read(uint64_t address, size_t size) const {
  std::string bytes(size, '\0');
  bytes.resize(std::max<ssize_t>(0, ::pread(memory.get(), bytes.data(), size, address)));
  return bytes;
}

bool TracedProcess::write(uint64_t address, std::string_view bytes) const {
  return ::pwrite(memory.get(), bytes.data(), bytes.size(), address) == std::ssize(bytes);
}

Result<void> Tracer::follow(pid_t pid) {
  if (::ptrace(PTRACE_SEIZE, pid, nullptr, kFollowOptions) != 0) return errno_error("ptrace");
  threads_[pid] = {pid};
  processes_[pid] = {.pid = pid, .is_daemon = true};
  return {};
}

Result<void> Tracer::hold(pid_t thread, Nanos span) {
  if (!threads_.contains(thread) && ::ptrace(PTRACE_SEIZE, thread, nullptr, nullptr) != 0)
    return errno == ESRCH ? Result<void>() : errno_error("ptrace");
  if (threads_[thread].held_until > loop_.now()) return {};  // one msync can sync several files
  ::ptrace(PTRACE_INTERRUPT, thread, nullptr, nullptr);
  hold_for(thread, span, HoldCause::kSync);
  return {};
}

void Tracer::hold_for(pid_t id, Nanos span, HoldCause cause) {
  threads_[id].held_until = loop_.now() + span;
  threads_[id].cause = cause;
  loop_.after(span, [this, id] { resume_if_due(id); });
}

void Tracer::release_all(HoldCause cause) {
  std::vector<pid_t> held;
  for (auto& [id, thread] : threads_)
    if (thread.cause == cause && std::exchange(thread.held_until, {}) > Nanos{}) held.push_back(id);
  for (const pid_t id : held) resume_if_due(id);
}

// ptrace fails only for a thread that was killed, whose exit is the next event.
void Tracer::resume_if_due(pid_t id) {
  const auto found = threads_.find(id);
  if (found == threads_.end() || !found->second.stopped || found->second.held_until > loop_.now())
    return;
  const Resumption how = *std::exchange(found->second.stopped, {});
  ::ptrace(how.request, id, nullptr, how.signal);
  if (how.request == PTRACE_DETACH) forget(id);
}

void Tracer::forget(pid_t id) {
  threads_.erase(id);
  processes_.erase(id);
}

bool Tracer::serve_event() {
  int status = 0;
  const pid_t id = ::waitpid(-1, &status, __WALL | WNOHANG);
  if (id <= 0) return false;
  if (WIFSTOPPED(status)) {
    Thread& thread = thread_of(id);
    thread.stopped = handle_stop(id, thread, status);
    resume_if_due(id);
  } else {
    forget(id);
  }
  return true;
}

// A new thread or process may stop before its parent reports it, so that report is not used.
Tracer::Thread& Tracer::thread_of(pid_t id) {
  const auto [found, is_new] = threads_.try_emplace(id);
  if (is_new) found->second.process = process_of_thread(id);
  if (is_new && found->second.process == id) add_fork(id);
  return found->second;
}

// A fork has its parent's auxiliary vector, which holds the addresses of that exec.
void Tracer::add_fork(pid_t pid) {
  TracedProcess& child = processes_[pid] = {.pid = pid};
  child.memory = open_memory(child);
  const auto image =
      std::ranges::find(images_, text_in(child.proc_file("auxv")), &LoadedImage::auxv);
  if (image != images_.end()) child.image = *image;
  for (Instrument* instrument : instruments_) instrument->forked(child);
}

Tracer::Resumption Tracer::handle_stop(pid_t id, Thread& thread, int status) {
  const int event = status >> 16, signal = WSTOPSIG(status);
  const auto followed = processes_.find(thread.process);
  if (followed == processes_.end()) return {PTRACE_DETACH, event == 0 ? signal : 0};
  TracedProcess& process = followed->second;
  // After SIGSTOP it has to stay stopped until SIGCONT.
  if (event == PTRACE_EVENT_STOP && signal != SIGTRAP) return {PTRACE_LISTEN};
  if (event == PTRACE_EVENT_EXEC) return handle_exec(process);
  if (event == PTRACE_EVENT_SECCOMP) return handle_call(id, thread, process);
  if (event != 0) return {};
  if (signal != kCallReturns) return handle_signal(id, thread, process, signal);
  if (const auto undo = std::exchange(thread.undo, {}))
    write_register(id, undo->which, undo->value);
  return {};
}

Tracer::Resumption Tracer::handle_exec(TracedProcess& process) {
  // The thread that called exec has taken over the id of the first.
  std::erase_if(threads_, [&](const auto& one) {
    return one.second.process == process.pid && one.first != process.pid;
  });
  threads_[process.pid] = {process.pid};
  process.memory = open_memory(process);
  process.image = std::make_shared<LoadedImage>(LoadedImage{text_in(process.proc_file("auxv"))});
  size_t unused = 0;
  std::erase_if(images_, [&](const auto& image) {
    return image.use_count() == 1 && ++unused > kUnusedImagesKept;
  });
  images_.push_front(process.image);
  bool is_wanted = false;
  for (Instrument* instrument : instruments_) is_wanted |= instrument->executed(process);
  return {is_wanted ? PTRACE_CONT : PTRACE_DETACH};
}

Tracer::Resumption Tracer::handle_call(pid_t id, Thread& thread, TracedProcess& process) {
  for (Instrument* instrument : instruments_) {
    const auto change = instrument->calls(process, id);
    if (!change) continue;
    thread.undo = {change->which, read_register(id, change->which).value_or(0)};
    write_register(id, change->which, change->value);
    return {PTRACE_SYSCALL};
  }
  return {};
}

Tracer::Resumption Tracer::handle_signal(pid_t id, Thread& thread, TracedProcess& process,
                                         int signal) {
  const Resumption deliver{PTRACE_CONT, signal};
  if (signal != SIGTRAP && signal != SIGSEGV && signal != SIGILL && signal != SIGBUS)
    return deliver;
  siginfo_t info{};
  ::ptrace(PTRACE_GETSIGINFO, id, nullptr, &info);
  const auto next = read_register(id, Register::kInstruction);
  const std::string who = "process " + std::to_string(thread.process);
  // A breakpoint resets the action of a SIGTRAP that is ignored or blocked, and some programs raise
  // it only for a debugger.
  if (next && signal == SIGTRAP && info.si_code <= 0 && has_default_action(process, signal))
    broke_(who + " raised SIGTRAP, which may be fatal only because it is traced");
  if (!next || info.si_code <= 0) return deliver;  // a process has sent it
  const bool is_breakpoint = signal == SIGTRAP && info.si_code == SI_KERNEL;
  for (Instrument* instrument : instruments_) {
    if (const auto hit = is_breakpoint ? instrument->trapped(process, *next - 1) : std::nullopt) {
      const bool restored = process.write(*next - 1, {&hit->original, 1});
      if (write_register(id, Register::kInstruction, *next - 1) && !restored)
        broke_("cannot remove a breakpoint from " + who);
      if (hit->hold > Nanos{}) hold_for(id, hit->hold, HoldCause::kBreakpoint);
      return {};
    }
    if (instrument->has_injected(process, *next)) broke_(who + " crashed in injected code");
  }
  if (is_breakpoint && process.image->auxv.empty())
    broke_(who + " hit a breakpoint, and its memory cannot be read");
  return deliver;
}

}  // namespace assay::agent
