#include "targets/agent/process/daemons.h"

#include <errno.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "targets/agent/process/send_signal.h"
#include "targets/agent/protocol.h"

namespace assay::agent {
namespace {

using nlohmann::json;

constexpr Nanos kPatience = seconds(4);          // for an exit after SIGKILL
constexpr Nanos kPausePatience = seconds(2);     // for all threads to stop, or to go on
constexpr Nanos kPauseLook = milliseconds(100);  // between looks at a paused daemon

bool all_stopped(const std::vector<ThreadState>& threads) {
  return std::all_of(threads.begin(), threads.end(), is_stopped);
}

std::vector<pid_t> processes_in(const std::vector<ThreadState>& threads) {
  std::vector<pid_t> processes;
  for (const ThreadState& thread : threads) {
    if (processes.empty() || processes.back() != thread.pid) processes.push_back(thread.pid);
  }
  return processes;
}

// Stops a group and all that `family` finds, before a kill: the children of the dead cannot be found.
std::vector<pid_t> stop_all(pid_t group, const std::function<std::vector<pid_t>()>& family) {
  // A signal to the group also reaches a child whose fork is under way, before it can leave.
  if (group != kNoGroup) send_signal(group, SIGSTOP, SignalScope::kGroup);
  std::set<pid_t> stopped;
  for (bool has_grown = true; std::exchange(has_grown, false);)
    for (const pid_t process : family())
      if (stopped.insert(process).second) has_grown |= send_signal(process, SIGSTOP);
  return {stopped.begin(), stopped.end()};
}

// Stops a group, as a condition to be asked again and again: holds once two looks in a row saw
// every thread stopped, and none of them had left a processor in between, so that it neither runs
// nor has run. A signal may hit a process between vfork and exec: its parent then sleeps in the
// kernel (D) and never shows T, so what does not stop within some looks goes on for a moment.
class Stopping {
 public:
  Stopping(pid_t group, std::function<void(int)> send) : group_(group), send_(std::move(send)) {
    send_(SIGSTOP);
  }
  bool operator()() {
    if (std::exchange(goes_on_, false)) send_(SIGSTOP);
    auto now = threads_of(family_of_group(group_));
    const bool same = seen_ && *seen_ == now;
    seen_.reset();
    if (all_stopped(now))
      seen_ = std::move(now);
    else if ((goes_on_ = ++looks_ % 10 == 0))
      send_(SIGCONT);
    return same && seen_;
  }

 private:
  pid_t group_;
  std::function<void(int)> send_;
  std::optional<std::vector<ThreadState>> seen_;
  int looks_ = 0;
  bool goes_on_ = false;
};

}  // namespace

json to_json(const ExitStatus& exit) {
  return exit.signal != 0 ? json{{"signal", exit.signal}} : json{{"code", exit.code}};
}

Daemons::DaemonPtr Daemons::find(const std::string& name) const {
  const auto it = daemons_.find(name);
  return it == daemons_.end() || gone(*it->second) ? nullptr : it->second;
}

void Daemons::send(Daemon& daemon, int signal) const {
  if (options_.skip_signals || daemon.group_gone) return;
  const auto family = [&daemon] { return family_of_group(daemon.group); };
  if (signal == SIGKILL)
    std::ranges::copy(stop_all(daemon.group, family), std::back_inserter(daemon.dying));
  send_signal(daemon.group, signal, SignalScope::kGroup);
  for (const pid_t process : signal == SIGKILL ? daemon.dying : family())
    if (::getpgid(process) != daemon.group) send_signal(process, signal);
}

bool Daemons::gone(Daemon& daemon) const {
  if (!daemon.group_gone && !daemon.leader_runs && !send_signal(daemon.group, 0, SignalScope::kGroup) && errno == ESRCH)
    daemon.group_gone = true;
  std::erase_if(daemon.dying, [](pid_t process) { return !send_signal(process, 0); });
  return daemon.group_gone && daemon.dying.empty();
}

void Daemons::start(const std::string& name, const ChildSpec& spec, const std::string& log_path,
                    Responder responder) {
  const DaemonPtr old = find(name);
  if (!old) return launch(name, spec, log_path, responder);
  if (old->leader_runs) return responder.fail(name + " is already running");
  // Its leader is dead, some of its children are not: they would hold its ports and files.
  if (!old->group_gone) send_signal(old->group, SIGKILL, SignalScope::kGroup);
  loop_.until([this, old] { return gone(*old); }, kPatience,
              [=, this](bool is_gone) {
                if (!is_gone)
                  return responder.fail("leftover processes of " + name + " could not be killed");
                launch(name, spec, log_path, responder);
              });
}

void Daemons::launch(const std::string& name, const ChildSpec& spec, const std::string& log_path,
                     const Responder& responder) {
  ChildSpec child = spec;
  child.env[kDaemonVariable] = name;
  const Result<Fd> output = log_path.empty() ? Fd() : output_.open(log_path);
  if (!output) return responder.fail(output.error().message);
  if (*output) child.out = child.err = output->get();
  const Result<pid_t> pid = spawn(child);
  if (!pid) return responder.fail(pid.error().message);
  auto daemon = std::make_shared<Daemon>();
  daemon->name = name;
  daemon->group = *pid;
  daemon->leader_runs = true;
  daemon->group_gone = false;
  daemons_[name] = std::move(daemon);
  options_.started(name, *pid);
  responder.ok({{"pid", *pid}});
}

void Daemons::reaped(pid_t pid, const ExitStatus& exit) {
  for (auto& [name, daemon] : daemons_) {
    if (daemon->leader_runs && daemon->group == pid) {
      daemon->leader_runs = false;
      daemon->paused = false;
      daemon->exit = exit;
      output_.flush();
      options_.before_exit_event();
      json event = to_json(exit);
      event.update({{"event", "exit"}, {"daemon", name}, {"pid", pid}, {"asked", daemon->asked}});
      options_.emit(std::move(event));
    }
    gone(*daemon);
  }
}

void Daemons::end_with_kill(const DaemonPtr& daemon, bool was_running, bool forced,
                            const Responder& responder) {
  send(*daemon, SIGKILL);
  loop_.until([this, daemon] { return gone(*daemon); }, kPatience,
              [=](bool is_gone) {
                if (!is_gone)
                  return responder.fail(daemon->name + " did not exit after SIGKILL");
                json reply = to_json(daemon->exit);
                reply.update({{"running", was_running}, {"forced", forced}});
                responder.ok(std::move(reply));
              });
}

void Daemons::kill(const std::string& name, Responder responder) {
  const DaemonPtr daemon = find(name);
  if (!daemon) return responder.ok({{"running", false}});
  daemon->asked = true;
  daemon->paused = false;
  end_with_kill(daemon, daemon->leader_runs, true, responder);
}

bool Daemons::hold(const std::string& name, Nanos span) {
  const DaemonPtr daemon = find(name);
  if (!daemon || daemon->paused || daemon->pausing) return false;
  send(*daemon, SIGSTOP);
  daemon->held = true;
  loop_.after(span, [this, daemon] {
    if (std::exchange(daemon->held, false) && !gone(*daemon)) send(*daemon, SIGCONT);
  });
  return true;
}

void Daemons::pause(const std::string& name, Responder responder) {
  const DaemonPtr daemon = find(name);
  if (!daemon) return responder.ok({{"running", false}});
  if (!has_proc_fs())
    return responder.fail("a pause cannot be verified here: /proc is not mounted");
  daemon->held = false;
  daemon->pausing = true;
  Stopping stopping(daemon->group, [this, daemon](int signal) { send(*daemon, signal); });
  const auto stopped = [stopping, daemon]() mutable { return daemon->group_gone || stopping(); };
  loop_.until(stopped, kPausePatience, [=, this](bool was_seen) {
    daemon->pausing = false;
    if (gone(*daemon)) return responder.ok({{"running", false}});
    if (!was_seen) return responder.fail(name + " did not stop after SIGSTOP");
    daemon->frozen = threads_of(family_of_group(daemon->group));
    daemon->broken.clear();
    daemon->paused = true;
    watch_pause(daemon, ++daemon->pauses);
    responder.ok({{"running", true},
                  {"processes", processes_in(daemon->frozen).size()},
                  {"threads", daemon->frozen.size()}});
  });
}

void Daemons::check_pause(Daemon& daemon) const {
  if (!daemon.broken.empty()) return;
  const auto now = threads_of(processes_in(daemon.frozen));
  // A thread that the tracer lets go passes through the kernel into the pause.
  const auto stood = [](const ThreadState& is, const ThreadState& was) {
    return is == was || (is.tid == was.tid && was.state == 't');
  };
  if (!all_stopped(now))
    daemon.broken = "a thread was seen running during the pause";
  else if (!std::ranges::equal(now, daemon.frozen, stood))
    daemon.broken = "a thread ran or exited during the pause";
}

void Daemons::watch_pause(const DaemonPtr& daemon, int pause) {
  loop_.after(kPauseLook, [=, this] {
    if (!daemon->paused || daemon->pauses != pause || !daemon->broken.empty()) return;
    check_pause(*daemon);
    if (daemon->broken.empty()) return watch_pause(daemon, pause);
    options_.emit({{"event", "unpaused"}, {"daemon", daemon->name}, {"why", daemon->broken}});
  });
}

void Daemons::resume(const std::string& name, Responder responder) {
  const DaemonPtr daemon = find(name);
  if (!daemon) return responder.ok({{"running", false}, {"held", false}, {"why", "not running"}});
  if (daemon->paused) check_pause(*daemon);
  const std::string why = daemon->paused ? daemon->broken : "it was not paused";
  daemon->paused = false;
  send(*daemon, SIGCONT);
  const auto goes_on = [daemon] {
    const auto threads = threads_of(family_of_group(daemon->group));
    const auto stands = [](const ThreadState& thread) { return thread.state == 'T'; };
    return daemon->group_gone || std::none_of(threads.begin(), threads.end(), stands);
  };
  loop_.until(goes_on, kPausePatience, [=](bool was_seen) {
    if (!was_seen) return responder.fail(name + " did not resume after SIGCONT");
    responder.ok({{"running", true}, {"held", why.empty()}, {"why", why}});
  });
}

std::vector<pid_t> Daemons::tree(const std::string& name) const {
  const auto it = daemons_.find(name);
  if (it == daemons_.end()) return {};
  return family_of_group(gone(*it->second) ? kNoGroup : it->second->group,
                         processes_with({std::string(kRunVariable) + "=" + options_.run,
                                         std::string(kNodeVariable) + "=" + options_.node,
                                         std::string(kDaemonVariable) + "=" + name}));
}

std::vector<pid_t> Daemons::stop_tree(const std::string& name) const {
  if (options_.skip_signals) return tree(name);
  const DaemonPtr daemon = find(name);
  return stop_all(daemon && !daemon->group_gone ? daemon->group : kNoGroup, [&] { return tree(name); });
}

pid_t Daemons::leader(const std::string& name) const {
  const DaemonPtr daemon = find(name);
  return daemon && daemon->leader_runs ? daemon->group : 0;
}

pid_t Daemons::expect_end(const std::string& name) {
  const DaemonPtr daemon = find(name);
  if (!daemon || !daemon->leader_runs) return 0;
  daemon->asked = true;
  daemon->paused = false;
  return daemon->group;
}

json Daemons::observe() const {
  json list = json::array();
  for (const auto& [name, daemon] : daemons_) {
    json entry = {{"name", name},
                  {"pid", daemon->group},
                  {"running", daemon->leader_runs},
                  {"paused", daemon->paused}};
    if (!daemon->leader_runs) entry["exit"] = to_json(daemon->exit);
    const auto members =
        daemon->group_gone ? std::vector<pid_t>() : family_of_group(daemon->group);
    const auto threads = threads_of(members);
    ProcessUsage sum;
    for (pid_t process : members) {
      const ProcessUsage usage = usage_of(process);
      sum.cpu_ms += usage.cpu_ms;
      sum.descriptors += usage.descriptors;
    }
    const auto stopped = std::count_if(threads.begin(), threads.end(), is_stopped);
    entry.update({{"processes", members.size()},
                  {"threads", threads.size()},
                  {"stopped_threads", stopped},
                  {"cpu_ms", sum.cpu_ms},
                  {"resident_bytes", resident_bytes_of(members)},
                  {"descriptors", sum.descriptors}});
    list.push_back(std::move(entry));
  }
  return list;
}

void Daemons::wake_all() {
  for (auto& [name, daemon] : daemons_) {
    if ((daemon->paused || daemon->held) && !gone(*daemon)) send(*daemon, SIGCONT);
    daemon->paused = false;
  }
}

int Daemons::kill_all() {
  int count = 0;
  for (auto& [name, daemon] : daemons_) {
    if (gone(*daemon)) continue;
    daemon->asked = true;
    if (!daemon->group_gone) send_signal(daemon->group, SIGKILL, SignalScope::kGroup);
    ++count;
  }
  return count;
}

}  // namespace assay::agent
