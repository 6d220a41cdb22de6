// Starts, kills and pauses daemons.
#include "checkers/base/formatting.h"
#include "targets/agent/files.h"
#include "targets/backends/cluster/cluster_state.h"

namespace assay {
namespace {

constexpr Nanos kUsualStart = seconds(3);  // then the user is told what is awaited

std::string describe_end(const ProcessEnd& end) {
  return end.signal ? "signal " + std::to_string(end.signal) : "code " + std::to_string(end.code);
}

}  // namespace

void ClusterState::start(int node, const Callback<Effect>& done) {
  Member& member = members[node];
  // The heal of another fault may have started it, and it is not healthy before it answers.
  if (member.running && member.starting) return member.others.push_back(done);
  if (member.running) return answer(done, Effect{true, true, ""});
  if (member.has(&NodeFault::ends_daemon) || is_out(node)) {
    member.fell = true;  // also if a kill, not that fault, ended it
    return answer(done,
                  Effect{true, true, name(node) + " will start when the fault on its node ends"});
  }
  launch_once(node, done);
}

void ClusterState::launch_once(int node, const Callback<Effect>& done) {
  Member& member = members[node];
  if (member.start_is_doomed)
    return member.others.push_back([self = shared_from_this(), node, done](const Result<Effect>&) {
      self->start(node, done);
    });
  member.others.push_back(done);
  if (std::exchange(member.starting, true)) return;
  launch(node, [self = shared_from_this(), node](const Result<Effect>& started) {
    Member& member = self->members[node];
    member.starting = member.start_is_doomed = false;
    for (const auto& waiting : std::exchange(member.others, {})) waiting(started);
  });
}

void ClusterState::launch(int node, const Callback<Effect>& done) {
  Member& member = members[node];
  if (!member.prepared) return prepare(node, done);
  const auto await = [self = shared_from_this(), node, done](const Result<void>& spawned) {
    if (!spawned) return done(spawned.error());
    self->await_answer(node, self->loop.now() + self->options.ready_within, done);
  };
  member.restart == Restart::kNone ? spawn(node, await) : await({});
}

void ClusterState::spawn(int node, const Callback<void>& done) {
  Member& member = members[node];
  Target& version = version_of(node);
  auto spec = member.wiped
                  ? version.membership_of(topology[topology.group_of(node)])
                        ->joining_daemon(changes_of(node).members_with(node), layout.nodes[node])
                  : version.daemons()->daemon(layout, layout.nodes[node]);
  if (!spec) return answer<void>(done, spec.error());
  member.daemon = spec->name;
  for (const auto& [variable, value] : member.env) spec->env[variable] = value;
  watch_assertions(node, *spec);
  member.hand->start(*spec, [self = shared_from_this(), node, done](const Result<int>& pid) {
    Member& member = self->members[node];
    member.restart = Restart::kNone;
    if (!pid) return done(environment_error(self->name(node) + ": " + pid.error().message));
    member.running = true;
    member.fell = member.crashed = member.shutting_down = false;
    member.past.clear();
    member.past_own = {};
    ++member.starts;
    self->options.hooks.started(node);
    self->run_after_start(node, member.starts);
    if (member.restarting_since != kNever) self->watch_restarted(node, member.starts);
    done({});
  });
}

// Repeated until it succeeds, because the daemon may not be listening yet.
void ClusterState::run_after_start(int node, int starts) {
  Member& member = members[node];
  if (closing || !member.running || member.starts != starts) return;
  const auto command = version_of(node).node_commands().after_start(layout, layout.nodes[node]);
  if (!command) return;
  const auto ended = [self = shared_from_this(), node, starts](const Result<void>& ran) {
    if (self->members[node].starts != starts) return;
    self->members[node].lacks_command = ran ? "" : ran.error().message;
    if (!ran)
      self->loop.at(self->loop.now() + kPoll * 4, [=] { self->run_after_start(node, starts); });
  };
  if (member.lacks_command.empty()) member.lacks_command = "it has not ended";
  if (command->argv.empty())
    return ended(environment_error("bootstrap has printed nothing for {bootstrap}"));
  run(node, {*command}, ended);
}

// After a first start, the description is a likelier cause than the store.
std::string ClusterState::silence_text(int node, const Error& status) const {
  const NodeInfo& info = layout.nodes[node];
  std::string text = name(node) + " was started but is not responding: " + status.message;
  if (members[node].starts > 1) return text;
  const std::string advice =
      members[node].lacks_command.empty() ? target.daemons()->advice_on_silence(info) : "";
  return fmt::format(
      "{}; {} (the server's log: nodes/{}/node.log)", text,
      advice.empty() ? "it was asked at " + endpoint(info.address, info.client_port) : advice,
      info.name);
}

// The telling reason may come late, as from a slow client. Some differ at every question, so the
// wait must double between two notes.
void ClusterState::tell_of_silence(int node, Nanos waited, const Error& status) {
  if (waited < std::max(kUsualStart, told_silence.waited * 2)) return;
  if (status.message == told_silence.reason) return;
  told_silence = {waited, status.message};
  options.hooks.awaited(fmt::format("waiting for up to {} (ready.within): {}",
                                    format_duration(options.ready_within),
                                    silence_text(node, status)));
}

std::string ClusterState::early_exit_text(int node) const {
  const std::string last = members[node].last_logged.text();
  const ProcessEnd& end = members[node].last_end;
  return fmt::format(
      "{0} exited before it responded, with {1}{2}{3} (its log: nodes/{0}/node.log)", name(node),
      describe_end(end), last.empty() ? "" : ": " + Value(last).to_json(),
      end.code == 0 && end.signal == 0 ? R"(; "start" must keep the server in the foreground)"
                                       : "");
}

void ClusterState::await_answer(int node, Nanos limit, const Callback<Effect>& done) {
  target.status(
      loop, layout.nodes[node],
      [self = shared_from_this(), node, limit, done](Result<Value> status) {
        if (const std::string& lack = self->members[node].lacks_command; !lack.empty())
          status = environment_error("after_start: " + lack);
        if (status) return done(Effect{true, true, self->name(node) + " is responding"});
        if (!self->members[node].running && self->members[node].restart == Restart::kNone) {
          if (self->members[node].asked)
            return done(Effect{true, false, self->name(node) + " was killed again"});
          if (self->members[node].fell && self->members[node].has(&NodeFault::ends_daemon))
            return done(Effect{true, false, self->name(node) + " stopped under another fault"});
          return done(environment_error(self->early_exit_text(node)));
        }
        if (self->loop.now() >= limit || self->set_up_failed)
          return done(Effect{true, false, self->silence_text(node, status.error())});
        if (self->members[node].starts == 1)
          self->tell_of_silence(node, self->options.ready_within - (limit - self->loop.now()),
                                status.error());
        self->loop.at(self->loop.now() + kPoll,
                      [self, node, limit, done] { self->await_answer(node, limit, done); });
      });
}

void ClusterState::kill(int node, const Callback<Effect>& done) {
  Member& member = members[node];
  if (member.restart == Restart::kUnderWay && !closing)
    return loop.at(loop.now() + kPoll,
                   [self = shared_from_this(), node, done] { self->kill(node, done); });
  if (!member.running) return answer(done, keep_down(node));
  const auto ended = [self = shared_from_this(), node, done](const Result<KillReport>& report) {
    if (!report) return done(environment_error(self->name(node) + ": " + report.error().message));
    self->members[node].running = self->members[node].paused = false;
    if (!report->was_running) return done(self->keep_down(node));
    self->confirm_down(node, self->name(node) + " exited with " + describe_end(report->end), done);
  };
  member.shutting_down = false;
  member.hand->kill(member.daemon, ended);
}

void ClusterState::confirm_down(int node, const std::string& how, const Callback<Effect>& done) {
  target.status(loop, layout.nodes[node], [how, done](const Result<Value>& status) {
    if (status) return done(Effect{true, false, how + ", but it still responds"});
    done(Effect{true, true, how + ", its port: " + status.error().message});
  });
}

void ClusterState::pause(int node, const Callback<Effect>& done) {
  Member& member = members[node];
  if (!member.running) return answer(done, Effect{true, false, name(node) + " was not running"});
  member.hand->pause(member.daemon, [self = shared_from_this(), node,
                                     done](const Result<PauseReport>& report) {
    if (!report) return done(environment_error(self->name(node) + ": " + report.error().message));
    if (!report->was_running)
      return done(Effect{true, false, self->name(node) + " was not running"});
    self->members[node].paused = true;
    done(Effect{true, report->threads > 0,
                self->name(node) + ": " + std::to_string(report->threads) + " threads stopped"});
  });
}

void ClusterState::resume(int node, const Callback<Effect>& done) {
  Member& member = members[node];
  if (!member.running) return answer(done, Effect{true, false, ""});
  const bool ours = member.paused;
  member.hand->resume(member.daemon, [self = shared_from_this(), node, ours,
                                      done](const Result<ResumeReport>& report) {
    if (!report) return done(environment_error(self->name(node) + ": " + report.error().message));
    self->members[node].paused = false;
    if (!ours || !report->was_running) return done(Effect{true, false, ""});
    done(Effect{true, report->held,
                self->name(node) +
                    (report->held ? " stayed paused" : " did not stay paused: " + report->why)});
  });
}

void ClusterState::wipe(int node, const Callback<void>& done) {
  // A start that is under way would write into the folder.
  if (members[node].starting && !members[node].running)
    return answer<void>(done, environment_error(name(node) + " is starting"));
  members[node].wiped = true;
  members[node].panics_while_out = 0;
  kill(node, [self = shared_from_this(), node, done](const Result<Effect>& killed) {
    if (!killed) return done(killed.error());
    self->erase(node, self->changes_of(node).members_with(node), done);
  });
}

void ClusterState::erase(int node, const Layout& cluster, const Callback<void>& done) {
  if (members[node].hand->agent() == nullptr) {
    members[node].hand->erase_disk();
    return done({});
  }
  const NodeInfo& info = layout.nodes[node];
  std::vector<CommandSpec> commands{
      {.argv = {agent::kOwnProgram, "--empty", "data"}, .cwd = info.folder},
      {.argv = {"sync", "data"}, .cwd = info.folder}};
  for (CommandSpec& command : version_of(node).node_commands().preparations(cluster, info))
    commands.push_back(std::move(command));
  run(node, std::move(commands), done);
}

void ClusterState::start_joining(int node, const Callback<Effect>& done) {
  if (members[node].has(&NodeFault::ends_daemon))
    return answer(done, Effect{false, false, name(node) + " is under another fault"});
  launch_once(node, done);
}

void ClusterState::run(int node, std::vector<CommandSpec> commands, const Callback<void>& done,
                       const char* advice_after_timeout,
                       const std::function<void(const std::string&)>& printed) {
  if (commands.empty()) return answer<void>(done, Result<void>());
  const CommandSpec first = std::move(commands.front());
  commands.erase(commands.begin());
  agent(node).run(first, [self = shared_from_this(), node, program = first.argv[0],
                          limit = first.deadline, rest = std::move(commands), done,
                          advice_after_timeout, printed](const Result<CommandOutput>& ran) {
    if (!ran) return done(ran.error());
    if (std::string why = complaint(program, *ran); !why.empty()) {
      if (ran->timed_out)
        why += fmt::format(" (it may take {}{})", format_duration(limit), advice_after_timeout);
      if (std::ranges::count(ran->out + ran->err, '\n') > 1)
        why += " (all its output: nodes/" + self->name(node) + "/commands.log)";
      return done(environment_error(why));
    }
    printed(ran->out);
    self->run(node, rest, done, advice_after_timeout, printed);
  });
}

}  // namespace assay
