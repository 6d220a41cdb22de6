// Faults of single nodes, built in or custom, and the restarts after them.
#include "targets/backends/cluster/cluster_state.h"
#include "targets/backends/cluster/own_fault.h"

namespace assay {
namespace {

constexpr Nanos kOwnBegins = seconds(5);  // until a fault of the store's own is in force
constexpr Nanos kOwnEnds = seconds(10);   // until it is not any more, once its daemon is ready
constexpr Nanos kClockLook = seconds(1);  // between two looks at a daemon's clock
constexpr const char* kClock = "clock";   // the fault of it

Effect effect_of(const FaultReport& report, const std::string& node) {
  std::vector<DiskLoss> disks;
  if (report.disk) disks.emplace_back(*report.disk).node = node;
  return {.installed = report.installed,
          .bit = report.bit,
          .evidence = report.evidence.empty() ? "" : node + ": " + report.evidence,
          .passed = report.passed,
          .point = report.point,
          .disks = std::move(disks)};
}

}  // namespace

void ClusterState::begin_fault(const NodeFault& fault, int node, const Callback<Effect>& done) {
  if (data_use != DataUse::kUnwritten || !loses_power(fault)) return strike(fault, node, done);
  look_at_data([self = shared_from_this(), fault, node, done] {
    NodeFault told = fault;
    if (self->data_use == DataUse::kUnwritten) told.settings["unwritten"] = "true";
    self->strike(told, node, done);
  });
}

void ClusterState::strike(const NodeFault& fault, int node, const Callback<Effect>& done) {
  Member& member = members[node];
  if (!member.running) return answer(done, Effect{false, false, name(node) + " is not running"});
  member.faults[fault.kind] = fault;
  if (fault.kind == kClock && !std::exchange(member.clock_watched, true)) watch_clock(node);
  member.hand->begin_fault(
      fault, member.daemon,
      [self = shared_from_this(), kind = fault.kind, node,
       done](const Result<FaultReport>& report) {
        if (!report)
          return done(environment_error(self->name(node) + ": " + report.error().message));
        const Effect seen = effect_of(*report, self->name(node));
        if (kind == kClock) self->look_at_clock(node);
        if (self->members[node].running || !seen.bit) return done(seen);
        self->confirm_down(node, seen.evidence, [seen, done](Result<Effect> down) {
          if (down)
            std::tie(down->passed, down->point, down->disks) =
                std::tie(seen.passed, seen.point, seen.disks);
          done(std::move(down));
        });
      });
}

void ClusterState::look_at_fault(const std::string& kind, int node, Callback<Effect> done) {
  members[node].hand->look_at_fault(
      kind, [name = name(node), done = std::move(done)](const Result<FaultReport>& report) {
        if (!report) return done(environment_error(name + ": " + report.error().message));
        Effect seen = effect_of(*report, name);
        seen.evidence = report->evidence;  // the caller names the node
        done(std::move(seen));
      });
}

void ClusterState::watch_clock(int node) {
  look_at_clock(node);
  loop.at(loop.now() + kClockLook, [self = shared_from_this(), node] {
    if (!self->closing) self->watch_clock(node);
  });
}

void ClusterState::look_at_clock(int node) {
  members[node].hand->look_at_fault(
      kClock, [self = shared_from_this(), node](const Result<FaultReport>& seen) {
        if (seen && !self->closing) self->options.hooks.clocked(node, nanoseconds(seen->figure));
      });
}

void ClusterState::end_fault(const std::string& kind, int node, const Callback<Effect>& done) {
  Member& member = members[node];
  if (!member.faults.contains(kind)) return answer(done, Effect{true, false, ""});
  member.hand->end_fault(
      kind, [self = shared_from_this(), kind, node, done](const Result<FaultReport>& report) {
        if (!report)
          return done(environment_error(self->name(node) + ": " + report.error().message));
        const Effect seen = effect_of(*report, self->name(node));
        if (kind == kClock) self->look_at_clock(node);
        if (!seen.installed) return done(seen);
        Member& member = self->members[node];
        const auto ended = member.faults.extract(kind);
        if (ended) member.past.emplace_back(ended.mapped(), self->loop.now());
        if (ended && seen.bit && member.running && ended.mapped().ends_daemon &&
            ended.mapped().fails_daemon)
          return self->restart_survivor(node, seen, done);
        self->pick_up(node, seen, done);
      });
}

void ClusterState::restart_survivor(int node, const Effect& effect, const Callback<Effect>& done) {
  loop.at(loop.now() + options.aftermath, [self = shared_from_this(), node, effect, done] {
    const Member& member = self->members[node];
    const bool has_restarted = member.past.empty();
    if (has_restarted || !member.running || self->closing) return done(effect);
    self->kill(node, [self, node, effect, done](const Result<Effect>& killed) {
      if (!killed) return done(killed);
      self->members[node].fell = true;
      self->pick_up(node, effect, done);
    });
  });
}

void ClusterState::begin_own(const std::string& kind, int node, const Callback<Effect>& done) {
  Member& member = members[node];
  if (!member.running || member.stands_still()) {
    return answer(done, Effect{false, false,
                               name(node) + (member.running ? " is paused" : " is not running")});
  }
  FaultTraits traits;
  int backup = 0;
  for (const OwnFault& fault : target.custom_faults().faults()) {
    if (fault.kind != kind) continue;
    traits = fault.traits;
    if (fault.backup) backup = ++backups;
  }
  const FaultCommands commands =
      backup > 0 ? backup_commands(kind, node, backup)
                 : target.custom_faults().fault_commands(kind, layout, layout.nodes[node]);
  const bool is_repeat = traits.runs_once() && has_succeeded.contains(kind);
  if (is_repeat && has_succeeded[kind])
    return answer(done, Effect{false, false, kind + " runs only once"});
  const auto ended = [self = shared_from_this(), kind, node, traits, backup, begin = loop.now(),
                      done](const Result<Effect>& seen) {
    if (seen && traits.action && !self->closing) {
      self->has_succeeded[kind] |= seen->bit;
      self->options.hooks.acted({kind, Symbol(self->name(node)), seen->outcome, seen->evidence,
                                 begin, self->loop.now(), false, backup});
    }
    done(seen);
  };
  if (commands.request)
    return commands.request(loop, [name = name(node), ended](const Result<std::string>& seen) {
      ended(Effect{.installed = seen.ok(),
                   .bit = seen.ok(),
                   .evidence = name + ": " + (seen ? *seen : seen.error().message),
                   .outcome = seen ? ActionOutcome::kDone : ActionOutcome::kFailed});
    });
  member.own_faults.insert(kind);
  if (commands.may_exit) member.allow_exit.insert(kind);
  const auto was_interrupted = [this, &member, starts = member.starts] {
    return closing || !member.running || member.starts != starts;
  };
  const auto begin = [=, self = shared_from_this()](const Result<void>& ready) {
    if (!ready) return done(ready.error());
    begin_own_fault(self->loop, self->agent(node), kind, commands, kOwnBegins, ended,
                    {is_repeat, was_interrupted});
  };
  backup > 0 ? make_backup_folder(node, backup, begin) : begin({});
}

void ClusterState::end_own(const std::string& kind, int node, const Callback<Effect>& done) {
  Member& member = members[node];
  if (!member.own_faults.contains(kind)) return answer(done, Effect{true, false, ""});
  const FaultCommands commands =
      target.custom_faults().fault_commands(kind, layout, layout.nodes[node]);
  end_own_fault(loop, agent(node), kind, commands, options.ready_within + kOwnEnds,
                [self = shared_from_this(), kind, node, restarts = commands.restarts,
                 lasts = commands.end.has_value(), done](const auto& seen) {
                  if (!seen || !seen->installed) return done(seen);
                  self->members[node].own_faults.erase(kind);
                  if (self->members[node].allow_exit.erase(kind) > 0 && !lasts)
                    self->allow_late_exit(kind, node);
                  if (!restarts || !self->members[node].running)
                    return self->pick_up(node, *seen, done);
                  self->await_answer(
                      node, self->loop.now() + self->options.ready_within,
                      [seen, done](const Result<Effect>& up) { done(up ? seen : up); });
                });
}

void ClusterState::allow_late_exit(const std::string& kind, int node) {
  if (!members[node].running) return;
  members[node].past_own = {kind, loop.now() + options.aftermath};
  target.status(loop, layout.nodes[node],
                [self = shared_from_this(), node](const Result<Value>& status) {
                  self->members[node].past_own.survived = status.ok();
                });
}

void ClusterState::pick_up(int node, Effect effect, const Callback<Effect>& done) {
  Member& member = members[node];
  if (!member.fell || member.running || member.is_held_down() || closing)
    return done(std::move(effect));
  start(node, [effect, done](const Result<Effect>& started) {
    if (!started || !started->bit) return done(started);
    Effect both = effect;
    both.evidence += (both.evidence.empty() ? "" : "; ") + started->evidence + " again";
    done(std::move(both));
  });
}

}  // namespace assay
