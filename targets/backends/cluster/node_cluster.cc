#include "targets/backends/cluster/node_cluster.h"

#include <signal.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "targets/backends/cluster/member_changes.h"
#include "targets/backends/cluster/own_fault.h"

namespace assay {
namespace {

constexpr Nanos kPoll = milliseconds(50);    // between two questions whether a daemon answers
constexpr Nanos kBootstrapPause = milliseconds(250);  // between two attempts
constexpr Nanos kGrace = seconds(2);         // of a daemon that is asked to end
constexpr Nanos kShutdownGrace = seconds(10);  // of a daemon that is shut down during a run
constexpr Nanos kOwnBegins = seconds(5);     // until a fault of the store's own is in force
constexpr Nanos kOwnEnds = seconds(10);      // until it is not any more, once its daemon is ready
constexpr Nanos kClockLook = seconds(1);     // between two looks at a daemon's clock
constexpr const char* kClock = "clock";      // the fault of it
constexpr Nanos kHurriedGrace = seconds(1);  // kGrace where somebody waits for the end

std::string describe(const ProcessEnd& end) {
  return end.signal ? "signal " + std::to_string(end.signal) : "code " + std::to_string(end.code);
}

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

// Of nodes that have no network of their own: nothing can be done to it.
class NoLinks : public LinkControl {
 public:
  explicit NoLinks(Loop& loop) : loop_(loop) {}

  Powers powers() const override { return {}; }
  void cut(const std::vector<Cut>&, Callback<Effect> done) override { refuse(std::move(done)); }
  void heal_cuts(Callback<Effect> done) override { refuse(std::move(done)); }
  void delay(const std::vector<SlowLink>&, Callback<Effect> done) override {
    refuse(std::move(done));
  }
  void heal_delays(Callback<Effect> done) override { refuse(std::move(done)); }
  void break_links(const LinkFault&, const std::vector<Cut>&, Callback<Effect> done) override {
    refuse(std::move(done));
  }
  void mend_links(const std::string&, Callback<Effect> done) override { refuse(std::move(done)); }
  void release(int, std::function<void()> done) override { loop_.post(std::move(done)); }

 private:
  void refuse(Callback<Effect> done) {
    loop_.post([done = std::move(done)] {
      done(Effect{false, false, "there is no network between the nodes"});
    });
  }

  Loop& loop_;
};

}  // namespace

// Shared with callbacks that may outlive the cluster.
struct NodeCluster::State : MemberHosts, std::enable_shared_from_this<NodeCluster::State> {
  State(Loop& loop, Target& target, const Layout& layout, std::vector<std::unique_ptr<DaemonHost>> hands,
        NodeClusterOptions options)
      : loop(loop), target(target), layout(layout), options(std::move(options)) {
    for (auto& hand : hands) members.push_back({std::move(hand)});
    if (!this->options.links) this->options.links = std::make_unique<NoLinks>(loop);
    if (Membership* membership = target.membership())
      changes = std::make_unique<MemberChanges>(loop, this->layout, *membership);
  }

  struct Member {
    std::unique_ptr<DaemonHost> hand;
    std::string daemon;  // its name on the node
    std::string last_logged;
    bool running = false;
    bool paused = false;
    bool prepared = false;
    bool wiped = false;  // it has lost the data of its first start
    bool upgraded = false;
    std::map<std::string, std::string> env;   // of its daemon, for faults that were prepared
    std::set<std::string> own_faults;         // that were begun, and not yet seen to have ended
    std::set<std::string> allow_exit;         // those of them under which its daemon may end
    std::map<std::string, NodeFault> faults;  // of the node; likewise
    std::vector<std::pair<NodeFault, Nanos>> past;  // since its start; when each ended
    bool fell = false;                              // ended by itself under one of them
    bool asked = false;                       // the last end
    bool starting = false;
    bool start_is_doomed = false;  // its process has ended, so a later start must not join it
    bool clock_watched = false;
    std::vector<Callback<Effect>> others;  // who asked for a start that was under way

    bool has(bool NodeFault::*property) const {
      return std::any_of(faults.begin(), faults.end(),
                         [&](const auto& fault) { return fault.second.*property; });
    }
    // What a fault of the node does to a daemon is to kill it, or to give it reason to stop.
    static bool explains(const NodeFault& fault, const ProcessEnd& end) {
      return fault.fails_daemon || (fault.ends_daemon && end.signal == SIGKILL);
    }
    bool falls(const ProcessEnd& end) const {
      return std::any_of(faults.begin(), faults.end(),
                         [&](const auto& fault) { return explains(fault.second, end); });
    }
    // One that was struck may take a moment to end of it.
    bool falls_late(const ProcessEnd& end, Nanos now, Nanos aftermath) const {
      return std::any_of(past.begin(), past.end(), [&](const auto& fault) {
        return explains(fault.first, end) && now - fault.second <= aftermath;
      });
    }
    bool stands_still() const { return paused || has(&NodeFault::stops_daemon); }
    bool is_held_down() const { return !own_faults.empty() || has(&NodeFault::ends_daemon); }
  };

  Loop& loop;
  Target& target;
  const Layout layout;
  const Topology topology = layout.topology();
  NodeClusterOptions options;
  std::vector<Member> members;
  std::unique_ptr<MemberChanges> changes;  // null if the target's members cannot change
  Reader log_reader;
  bool closing = false;
  bool set_up_failed = false;  // so no node is awaited any longer

  const std::string& name(int node) const { return layout.nodes[node].name; }
  Target& version_of(int node) const { return members[node].upgraded ? *options.upgraded : target; }
  bool is_out(int node) const { return changes && changes->is_out(node); }

  bool is_closing() const override { return closing; }
  bool has_process(int node) const override { return members[node].running; }
  Node& agent(int node) override {
    Node* agent = members[node].hand->agent();
    ASSAY_CHECK(agent, "a command for the simulated node %s", name(node).c_str());
    return *agent;
  }

  void wipe(int node, Callback<void> done) override {
    // A start that is under way would write into the folder.
    if (members[node].starting && !members[node].running)
      return answer<void>(std::move(done), environment_error(name(node) + " is starting"));
    members[node].wiped = true;
    kill(node, [self = shared_from_this(), node, done](const Result<Effect>& killed) {
      if (!killed) return done(killed.error());
      const NodeInfo& info = self->layout.nodes[node];
      // The data folder itself may be a mount point.
      std::vector<CommandSpec> commands{
          {.argv = {"sh", "-c", "find data/ -mindepth 1 -delete && sync data"}, .cwd = info.folder}};
      const Layout members = self->changes->members_with(node);
      for (CommandSpec& command : self->version_of(node).node_commands().preparations(members, info))
        commands.push_back(std::move(command));
      self->run(node, std::move(commands), done);
    });
  }

  void start_joining(int node, Callback<Effect> done) override {
    if (members[node].has(&NodeFault::ends_daemon))
      return answer(std::move(done), Effect{false, false, name(node) + " is under another fault"});
    launch_once(node, std::move(done));
  }

  void listen(int node) {
    NodeEvents events;
    const std::weak_ptr<State> weak = weak_from_this();
    events.on_exit = [weak, node](const std::string&, int, ProcessEnd end, bool asked) {
      const auto state = weak.lock();
      if (!state) return;
      Member& member = state->members[node];
      member.running = member.paused = false;
      member.asked = asked;
      member.start_is_doomed = member.starting;
      const bool struck = member.falls(end) || state->is_out(node);
      const bool falls = struck || !member.allow_exit.empty();
      const std::string allowed_by = falls && !struck && !asked && !state->closing ? *member.allow_exit.begin() : "";
      const bool late =
          !falls && member.falls_late(end, state->loop.now(), state->options.aftermath);
      member.fell |= (falls || late) && !asked;
      state->options.hooks.exited(node, end.code, end.signal,
                                  asked || falls || late || state->closing, allowed_by);
      // Nobody will end that fault any more. What becomes of the start shows as with any other.
      if (late && !asked) state->pick_up(node, {}, [](const auto&) {});
    };
    events.on_fault_lost = [weak, node](const std::string& kind, const std::string& why) {
      const auto state = weak.lock();
      if (state && !state->closing)
        state->options.hooks.lost(
            environment_error(kind + " on " + state->name(node) + " did not stay in effect: " + why));
    };
    events.on_lost = [weak, node](const Error& why) {
      const auto state = weak.lock();
      if (!state || state->closing) return;
      std::string text = "the agent of " + state->name(node) + " was lost: " + why.message;
      for (const std::string& kind : state->members[node].own_faults)
        text += "; " + kind + " may still be in effect there: its end command was not run";
      state->options.hooks.lost(environment_error(text));
    };
    events.on_no_space = [weak, node](const std::string& why) {
      const auto state = weak.lock();
      if (!state || state->closing) return;
      // A custom fault may fill a disk on purpose, and nodes may share that disk.
      for (const Member& member : state->members)
        if (!member.own_faults.empty()) return;
      state->options.hooks.lost(environment_error("disk full on " + state->name(node) + ": " + why));
    };
    events.on_undelayed = [weak, node](const std::string& why) {
      const auto state = weak.lock();
      if (state && !state->closing)
        state->options.hooks.lost(
            environment_error("a delay at " + state->name(node) + " did not stay in effect: " + why));
    };
    members[node].hand->set_events(std::move(events));
  }

  // The lines reach the hook as they are written, from the first one on.
  void tail(int node, const std::string& path) {
    if (path.empty()) return;
    const std::weak_ptr<State> weak = weak_from_this();
    members[node].hand->tail(path, [weak, node](const auto& line) {
      const auto state = weak.lock();
      if (!state) return;
      // An indented line, such as a stack frame, says less than the one that it continues.
      std::string& last = state->members[node].last_logged;
      const bool indented = line.text.starts_with('\t') || line.text.starts_with("  ");
      if (last.empty() || (!line.text.empty() && !indented)) last = line.text;
      state->options.hooks.logged(node, line.text);
      if (state->log_reader) state->log_reader(node, line);
    });
  }

  void start(int node, Callback<Effect> done) {
    Member& member = members[node];
    // The heal of another fault may have started it, and it is not healthy before it answers.
    if (member.running && member.starting) return member.others.push_back(std::move(done));
    if (member.running) return answer(std::move(done), Effect{true, true, ""});
    if (member.has(&NodeFault::ends_daemon) || is_out(node)) {
      member.fell = true;  // also if a kill, not that fault, ended it
      return answer(std::move(done),
                    Effect{true, true, name(node) + " will start when the fault on its node ends"});
    }
    launch_once(node, std::move(done));
  }

  void launch_once(int node, Callback<Effect> done) {
    Member& member = members[node];
    if (member.start_is_doomed)
      return member.others.push_back([self = shared_from_this(), node, done = std::move(done)](
                                         const Result<Effect>&) { self->start(node, done); });
    member.others.push_back(std::move(done));
    if (std::exchange(member.starting, true)) return;
    launch(node, [self = shared_from_this(), node](const Result<Effect>& started) {
      Member& member = self->members[node];
      member.starting = member.start_is_doomed = false;
      for (const auto& waiting : std::exchange(member.others, {})) waiting(started);
    });
  }

  void launch(int node, Callback<Effect> done) {
    Member& member = members[node];
    if (!member.prepared) return prepare(node, std::move(done));
    Target& version = version_of(node);
    auto spec = member.wiped ? version.membership()->joining_daemon(changes->members_with(node), layout.nodes[node])
                             : version.daemons()->daemon(layout, layout.nodes[node]);
    if (!spec) return answer(std::move(done), spec.error());
    member.daemon = spec->name;
    for (const auto& [variable, value] : member.env) spec->env[variable] = value;
    member.hand->start(
        *spec, [self = shared_from_this(), node, done = std::move(done)](Result<int> pid) {
          if (!pid) return done(environment_error(self->name(node) + ": " + pid.error().message));
          self->members[node].running = true;
          self->members[node].fell = false;
          self->members[node].past.clear();
          self->options.hooks.started(node);
          self->await_answer(node, self->loop.now() + self->options.ready_within, done);
        });
  }

  // Once, before the first start.
  void prepare(int node, Callback<Effect> done) {
    members[node].prepared = true;
    prepare_faults(node, 0, [self = shared_from_this(), node, done](const Result<void>& prepared) {
      if (!prepared)
        return done(environment_error(self->name(node) + ": " + prepared.error().message));
      self->prepare_store(node, done);
    });
  }

  // One after the other, from this one on.
  void prepare_faults(int node, size_t first, Callback<void> done) {
    if (first == options.prepared.size()) return answer<void>(std::move(done), Result<void>());
    NodeFault fault = options.prepared[first];
    fault.settings["folder"] = layout.nodes[node].folder + "/data";
    for (const std::string& pattern : target.installation().scratch_files(layout, layout.nodes[node]))
      fault.settings["scratch"] += pattern + "\n";
    if (target.installation().declares_scratch(node)) fault.settings["declares_scratch"] = "true";
    members[node].hand->prepare_fault(
        fault, [self = shared_from_this(), node, first, done = std::move(done)](const auto& env) {
          if (!env) return done(env.error());
          self->members[node].env.insert(env->begin(), env->end());
          self->prepare_faults(node, first + 1, done);
        });
  }

  void prepare_store(int node, Callback<Effect> done) {
    const NodeInfo& info = layout.nodes[node];
    auto commands = target.node_commands().preparations(layout, info);
    run(node, std::move(commands),
        [self = shared_from_this(), node, done = std::move(done)](Result<void> ran) {
          if (!ran) return done(environment_error(self->name(node) + ": " + ran.error().message));
          const NodeInfo& info = self->layout.nodes[node];
          if (auto spec = self->target.daemons()->daemon(self->layout, info)) self->tail(node, spec->log_path);
          for (const std::string& path : self->target.daemons()->logs(self->layout, info))
            self->tail(node, path);
          self->launch(node, done);
        });
  }

  // One after the other, up to the first that fails.
  void run(int node, std::vector<CommandSpec> commands, Callback<void> done) {
    if (commands.empty()) return answer<void>(std::move(done), Result<void>());
    const CommandSpec first = std::move(commands.front());
    commands.erase(commands.begin());
    agent(node).run(
        first, [self = shared_from_this(), node, program = first.argv[0],
                rest = std::move(commands), done = std::move(done)](Result<CommandOutput> ran) {
          if (!ran) return done(ran.error());
          if (const std::string why = complaint(program, *ran); !why.empty())
            return done(environment_error(why));
          self->run(node, rest, done);
        });
  }

  // The groups of this stage, and then those of the later ones.
  void set_up(int stage, const Callback<void>& done) {
    struct Progress {
      size_t left;
      std::optional<Error> failure, silence;  // a failure is the likely cause of a silent node
    };
    if (closing) return answer<void>(done, environment_error("the run ended before all nodes had started"));
    const bool is_last = stage == std::ranges::max(topology.groups(), {}, &NodeGroup::stage).stage;
    std::vector<int> nodes;
    std::vector<std::pair<int, CommandSpec>> bootstraps;
    for (const NodeGroup& group : topology.groups()) {
      if (group.stage != stage) continue;
      std::ranges::copy(group.nodes(), std::back_inserter(nodes));
      if (auto command = target.node_commands().group_bootstrap(layout, layout.nodes[group.first]))
        bootstraps.emplace_back(group.first, std::move(*command));
    }
    if (auto command = target.node_commands().bootstrap(layout); command && is_last)
      bootstraps.emplace_back(0, std::move(*command));
    const auto progress = std::make_shared<Progress>(Progress{nodes.size() + bootstraps.size()});
    const auto finish = [self = shared_from_this(), progress, stage, is_last, done](const Result<void>& step) {
      if (!step && !progress->failure) progress->failure = step.error();
      self->set_up_failed |= !step;
      if (--progress->left > 0) return;
      if (const auto& problem = progress->failure ? progress->failure : progress->silence) return done(*problem);
      is_last ? done({}) : self->set_up(stage + 1, done);
    };
    for (const int node : nodes) {
      start(node, [progress, finish](Result<Effect> effect) {
        if (!effect) return finish(effect.error());
        if (!effect->bit && !progress->silence) progress->silence = environment_error(effect->evidence);
        finish({});
      });
    }
    // Alongside the wait for answers: some stores answer only after it.
    for (const auto& [node, command] : bootstraps) bootstrap(node, command, loop.now() + options.ready_within, finish);
  }

  // Repeated until it succeeds, because a daemon that runs may not be listening yet.
  void bootstrap(int node, const CommandSpec& command, Nanos limit, const Callback<void>& done) {
    const auto again = [self = shared_from_this(), node, command, done](Nanos until) {
      self->loop.at(self->loop.now() + kBootstrapPause,
                    [self, node, command, until, done] { self->bootstrap(node, command, until, done); });
    };
    if (closing) return done(environment_error("bootstrap: the run has ended"));
    for (const Member& member : members) {
      if (member.running || !member.prepared) continue;  // or of a later stage
      if (member.starting) return again(loop.now() + options.ready_within);
      return done(environment_error("bootstrap: " + member.hand->name() + " is not running"));
    }
    run(node, {command}, [self = shared_from_this(), limit, again, done](const Result<void>& ran) {
      if (ran) return done(ran);
      if (self->loop.now() < limit) return again(limit);
      done(environment_error("bootstrap: " + ran.error().message));
    });
  }

  // Asks for its status until it answers, it dies, or the time is up.
  void await_answer(int node, Nanos limit, Callback<Effect> done) {
    target.status(
        loop, layout.nodes[node],
        [self = shared_from_this(), node, limit, done](Result<Value> status) {
          if (status) return done(Effect{true, true, self->name(node) + " is responding"});
          if (!self->members[node].running) {
            if (self->members[node].asked)
              return done(Effect{true, false, self->name(node) + " was killed again"});
            const std::string& last = self->members[node].last_logged;
            return done(environment_error(
                self->name(node) + " exited before it responded: see its log in " +
                self->layout.nodes[node].folder +
                (last.empty() ? "" : ", which has the line " + Value(last.substr(0, 200)).to_json())));
          }
          if (self->loop.now() >= limit || self->set_up_failed) {
            return done(Effect{
                true, false,
                self->name(node) + " was started but is not responding: " + status.error().message});
          }
          self->loop.at(self->loop.now() + kPoll,
                        [self, node, limit, done] { self->await_answer(node, limit, done); });
        });
  }

  // With a grace period, SIGTERM comes first.
  void kill(int node, Callback<Effect> done, Nanos grace = {}) {
    Member& member = members[node];
    if (!member.running)
      return answer(std::move(done), Effect{true, false, name(node) + " was not running"});
    const auto ended = [self = shared_from_this(), node,
                        done = std::move(done)](Result<KillReport> report) {
      if (!report) return done(environment_error(self->name(node) + ": " + report.error().message));
      self->members[node].running = self->members[node].paused = false;
      if (!report->was_running)
        return done(Effect{true, false, self->name(node) + " was not running"});
      self->confirm_down(node, self->name(node) + " exited with " + describe(report->end), done);
    };
    grace > Nanos{} ? member.hand->stop(member.daemon, grace, ended)
                    : member.hand->kill(member.daemon, ended);
  }

  void confirm_down(int node, const std::string& how, Callback<Effect> done) {
    target.status(loop, layout.nodes[node], [how, done](Result<Value> status) {
      if (status) return done(Effect{true, false, how + ", but it still responds"});
      done(Effect{true, true, how + ", its port: " + status.error().message});
    });
  }

  void pause(int node, Callback<Effect> done) {
    Member& member = members[node];
    if (!member.running)
      return answer(std::move(done), Effect{true, false, name(node) + " was not running"});
    member.hand->pause(member.daemon, [self = shared_from_this(), node,
                                       done = std::move(done)](Result<PauseReport> report) {
      if (!report) return done(environment_error(self->name(node) + ": " + report.error().message));
      if (!report->was_running)
        return done(Effect{true, false, self->name(node) + " was not running"});
      self->members[node].paused = true;
      done(Effect{true, report->threads > 0,
                  self->name(node) + ": " + std::to_string(report->threads) + " threads stopped"});
    });
  }

  void resume(int node, Callback<Effect> done) {
    Member& member = members[node];
    if (!member.running) return answer(std::move(done), Effect{true, false, ""});
    const bool ours = member.paused;
    member.hand->resume(member.daemon, [self = shared_from_this(), node, ours,
                                        done = std::move(done)](Result<ResumeReport> report) {
      if (!report) return done(environment_error(self->name(node) + ": " + report.error().message));
      self->members[node].paused = false;
      if (!ours || !report->was_running) return done(Effect{true, false, ""});
      done(Effect{true, report->held,
                  self->name(node) + (report->held ? " stayed paused"
                                                   : " did not stay paused: " + report->why)});
    });
  }

  void begin_fault(const NodeFault& fault, int node, Callback<Effect> done) {
    Member& member = members[node];
    if (!member.running)
      return answer(std::move(done), Effect{false, false, name(node) + " is not running"});
    member.faults[fault.kind] = fault;
    if (fault.kind == kClock && !std::exchange(member.clock_watched, true)) watch_clock(node);
    member.hand->begin_fault(
        fault, member.daemon,
        [self = shared_from_this(), kind = fault.kind, node,
         done = std::move(done)](Result<FaultReport> report) {
          if (!report)
            return done(environment_error(self->name(node) + ": " + report.error().message));
          const Effect seen = effect_of(*report, self->name(node));
          if (kind == kClock) self->look_at_clock(node);
          if (self->members[node].running || !seen.bit) return done(seen);
          self->confirm_down(node, seen.evidence, [seen, done](Result<Effect> down) {
            if (down)
              std::tie(down->passed, down->point, down->disks) = std::tie(seen.passed, seen.point, seen.disks);
            done(std::move(down));
          });
        });
  }

  // How far off the daemon's clock is, from the first fault of clocks on.
  void watch_clock(int node) {
    look_at_clock(node);
    loop.at(loop.now() + kClockLook, [self = shared_from_this(), node] {
      if (!self->closing) self->watch_clock(node);
    });
  }
  void look_at_clock(int node) {
    members[node].hand->look_at_fault(
        kClock, [self = shared_from_this(), node](const Result<FaultReport>& seen) {
          if (seen && !self->closing) self->options.hooks.clocked(node, nanoseconds(seen->figure));
        });
  }

  void end_fault(const std::string& kind, int node, Callback<Effect> done) {
    Member& member = members[node];
    if (!member.faults.contains(kind)) return answer(std::move(done), Effect{true, false, ""});
    member.hand->end_fault(kind, [self = shared_from_this(), kind, node,
                                  done = std::move(done)](Result<FaultReport> report) {
      if (!report) return done(environment_error(self->name(node) + ": " + report.error().message));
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

  // A store may refuse all work after a disk error without exiting, and clients cannot tell that
  // from an outage. It first has time to go on, which is when it may write after a torn record.
  void restart_survivor(int node, const Effect& effect, const Callback<Effect>& done) {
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

  // Polled: the observer samples about as often.
  void await_election(int group, Nanos patience, Callback<int> done) {
    struct Waiting : std::enable_shared_from_this<Waiting> {
      std::shared_ptr<State> state;
      int group;
      int leader;
      int64_t term;
      Nanos limit;
      Callback<int> done;
      void look() {
        const int now = state->options.hooks.leader(group);
        const bool elected = now >= 0 && (now != leader || state->options.hooks.term(group) > term);
        if (elected || state->loop.now() >= limit || state->closing)
          return done(elected ? now : -1);
        state->loop.at(state->loop.now() + kPoll, [self = shared_from_this()] { self->look(); });
      }
    };
    const auto waiting = std::make_shared<Waiting>();
    waiting->state = shared_from_this();
    waiting->group = group;
    waiting->leader = options.hooks.leader(group);
    waiting->term = options.hooks.term(group);
    waiting->limit = loop.now() + patience;
    waiting->done = std::move(done);
    loop.post([waiting] { waiting->look(); });
  }

  void begin_own(const std::string& kind, int node, Callback<Effect> done) {
    Member& member = members[node];
    if (!member.running || member.stands_still()) {
      return answer(std::move(done),
                    Effect{false, false,
                           name(node) + (member.running ? " is paused" : " is not running")});
    }
    const FaultCommands commands = target.custom_faults().fault_commands(kind, layout, layout.nodes[node]);
    if (commands.request)
      return commands.request(loop, [name = name(node), done = std::move(done)](const Result<std::string>& seen) {
        done(Effect{seen.ok(), seen.ok(), name + ": " + (seen ? *seen : seen.error().message)});
      });
    member.own_faults.insert(kind);
    if (commands.may_exit) member.allow_exit.insert(kind);
    begin_own_fault(loop, agent(node), kind, commands, kOwnBegins,
                    [self = shared_from_this(), done = std::move(done)](auto seen) { done(seen); });
  }

  void end_own(const std::string& kind, int node, Callback<Effect> done) {
    Member& member = members[node];
    if (!member.own_faults.contains(kind)) return answer(std::move(done), Effect{true, false, ""});
    const FaultCommands commands = target.custom_faults().fault_commands(kind, layout, layout.nodes[node]);
    end_own_fault(loop, agent(node), kind, commands, options.ready_within + kOwnEnds,
                  [self = shared_from_this(), kind, node, restarts = commands.restarts, done = std::move(done)](auto seen) {
                    if (!seen || !seen->installed) return done(seen);
                    self->members[node].own_faults.erase(kind);
                    self->members[node].allow_exit.erase(kind);
                    if (!restarts || !self->members[node].running) return self->pick_up(node, *seen, done);
                    self->await_answer(node, self->loop.now() + self->options.ready_within,
                                       [seen, done](const Result<Effect>& up) { done(up ? seen : up); });
                  });
  }

  // A daemon that fell under faults is started again once they have all ended.
  void pick_up(int node, Effect effect, const Callback<Effect>& done) {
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

  // Ends its own faults, asks how it is, lets its daemon end in an orderly way, and ends the agent.
  void see_off(int node, const Hurry& hurry, const std::function<void()>& done) {
    DaemonHost& hand = *members[node].hand;
    const auto end = [self = shared_from_this(), &hand, node, hurry, done](const auto&) {
      const auto close = [self, &hand, node, done] {
        // The agent undoes once more what could not be undone until then: its word is the last.
        hand.close([self, node, done](const Result<void>& closed) {
          if (!closed) self->options.hooks.lost(self->left_behind(node, closed.error()));
          done();
        });
      };
      hand.agent() ? self->options.hooks.leaving(node, *hand.agent(), hurry, close) : close();
    };
    const auto stop = [self = shared_from_this(), node, hurry, end] {
      Member& member = self->members[node];
      // A paused one cannot hear it.
      if (!member.running || member.paused) return end(0);
      const Nanos grace = *hurry ? kHurriedGrace : kGrace;
      const auto farewells = *hurry
                                 ? std::vector<CommandSpec>{}
                                 : self->target.node_commands().farewells(self->layout, self->layout.nodes[node]);
      self->run(node, farewells, [self, &member, grace, end](const Result<void>&) {
        member.running ? member.hand->stop(member.daemon, grace, end) : end(0);
      });
    };
    const auto diagnosed = [self = shared_from_this(), node, hurry, stop] {
      *hurry ? stop() : self->diagnose(node, stop);
    };
    if (members[node].own_faults.empty()) return diagnosed();
    agent(node).undo([self = shared_from_this(), node, diagnosed](const Result<void>& undone) {
      // Without its daemon it may be out of reach; then it ends with the node.
      if (!undone && self->members[node].running)
        self->options.hooks.lost(
            environment_error(self->name(node) + ": " + undone.error().message));
      diagnosed();
    });
  }

  Error left_behind(int node, const Error& why) const {
    return environment_error("faults injected on " + name(node) + " (" + layout.nodes[node].address +
                             ") may still be in effect: " + why.message);
  }

  void diagnose(int node, std::function<void()> done) {
    const auto command = target.node_commands().diagnosis(layout, layout.nodes[node]);
    if (!command) return done();
    agent(node).run(*command, [self = shared_from_this(), node, program = command->argv[0],
                                       done = std::move(done)](const Result<CommandOutput>& ran) {
      const std::string why = ran ? complaint(program, *ran) : ran.error().message;
      std::string text = ran ? ran->out + ran->err : "";
      if (!why.empty()) text += "(" + why + ")\n";
      self->options.hooks.diagnosed(node, text);
      done();
    });
  }

  template <typename T>
  void answer(Callback<T> done, Result<T> result) {
    loop.post([done = std::move(done), result = std::move(result)] { done(result); });
  }
  void answer(Callback<Effect> done, Effect effect) {
    answer<Effect>(std::move(done), Result<Effect>(std::move(effect)));
  }
  void answer(Callback<Effect> done, const Error& error) {
    answer<Effect>(std::move(done), Result<Effect>(error));
  }
};

NodeCluster::NodeCluster(Loop& loop, Target& target, const Layout& layout,
                         std::vector<std::unique_ptr<DaemonHost>> nodes, NodeClusterOptions options)
    : state_(std::make_shared<State>(loop, target, layout, std::move(nodes), std::move(options))) {
  for (const NodeInfo& node : layout.nodes) state_->listen(node.index);
}

NodeCluster::~NodeCluster() { state_->closing = true; }

void NodeCluster::set_up(Callback<void> done) { state_->set_up(0, done); }

void NodeCluster::check_member_list(Callback<void> done) {
  state_->changes->check_list(state_, std::move(done));
}

void NodeCluster::close(Hurry hurry, std::function<void()> done) {
  state_->closing = true;
  const auto left = std::make_shared<size_t>(state_->members.size());
  for (const NodeInfo& node : state_->layout.nodes) {
    for (const auto& [kind, fault] : state_->members[node.index].faults)
      state_->members[node.index].hand->end_fault(kind, [](const auto&) {});
    // Who is cut off may not hear what undoes a fault of the store's own: so the links come first.
    state_->options.links->release(node.index,
                                   [state = state_, node = node.index, hurry, left, done] {
                                     state->see_off(node, hurry, [left, done] {
                                       if (--*left == 0) done();
                                     });
                                   });
  }
}

const std::vector<NodeInfo>& NodeCluster::nodes() const { return state_->layout.nodes; }
Powers NodeCluster::powers() const {
  Powers powers = state_->options.links ? state_->options.links->powers() : Powers{};
  powers.kill = powers.pause = powers.run = powers.faults = true;
  return powers;
}
const Topology& NodeCluster::topology() const { return state_->topology; }
int NodeCluster::leader(int group) const { return state_->options.hooks.leader(group); }
int NodeCluster::candidate(int group) const { return state_->options.hooks.candidate(group); }
Node& NodeCluster::node(int index) const { return state_->agent(index); }
MemberControl* NodeCluster::members() { return state_->changes ? this : nullptr; }
UpgradeControl* NodeCluster::upgrades() { return state_->options.upgraded ? this : nullptr; }
MessageControl* NodeCluster::messages() { return state_->options.links->messages(); }
bool NodeCluster::runs(int node) const {
  return state_->members[node].running && !state_->members[node].stands_still() &&
         !state_->is_out(node);
}
void NodeCluster::kill(int node, Callback<Effect> done) { state_->kill(node, std::move(done)); }
void NodeCluster::start(int node, Callback<Effect> done) { state_->start(node, std::move(done)); }
void NodeCluster::shut_down(int node, Callback<Effect> done) {
  state_->kill(node, std::move(done), kShutdownGrace);
}
void NodeCluster::pause(int node, Callback<Effect> done) { state_->pause(node, std::move(done)); }
void NodeCluster::cut(const std::vector<Cut>& cuts, Callback<Effect> done) {
  state_->options.links->cut(cuts, std::move(done));
}
void NodeCluster::heal_cuts(Callback<Effect> done) {
  state_->options.links->heal_cuts(std::move(done));
}
void NodeCluster::delay(const std::vector<SlowLink>& links, Callback<Effect> done) {
  state_->options.links->delay(links, std::move(done));
}
void NodeCluster::heal_delays(Callback<Effect> done) {
  state_->options.links->heal_delays(std::move(done));
}
void NodeCluster::break_links(const LinkFault& fault, const std::vector<Cut>& links,
                              Callback<Effect> done) {
  state_->options.links->break_links(fault, links, std::move(done));
}
void NodeCluster::mend_links(const std::string& kind, Callback<Effect> done) {
  state_->options.links->mend_links(kind, std::move(done));
}
void NodeCluster::resume(int node, Callback<Effect> done) { state_->resume(node, std::move(done)); }
void NodeCluster::begin_fault(const NodeFault& fault, int node, Callback<Effect> done) {
  state_->begin_fault(fault, node, std::move(done));
}
void NodeCluster::end_fault(const std::string& kind, int node, Callback<Effect> done) {
  state_->end_fault(kind, node, std::move(done));
}
void NodeCluster::look_at_fault(const std::string& kind, int node, Callback<Effect> done) {
  state_->members[node].hand->look_at_fault(
      kind, [name = state_->name(node), done = std::move(done)](const Result<FaultReport>& report) {
        if (!report) return done(environment_error(name + ": " + report.error().message));
        Effect seen = effect_of(*report, name);
        seen.evidence = report->evidence;  // the caller names the node
        done(std::move(seen));
      });
}
void NodeCluster::await_election(int group, Nanos patience, Callback<int> done) {
  state_->await_election(group, patience, std::move(done));
}
void NodeCluster::begin_own(const std::string& kind, int node, Callback<Effect> done) {
  state_->begin_own(kind, node, std::move(done));
}
void NodeCluster::end_own(const std::string& kind, int node, Callback<Effect> done) {
  state_->end_own(kind, node, std::move(done));
}
void NodeCluster::read_logs(Reader reader) { state_->log_reader = std::move(reader); }
void NodeCluster::set_trap(int node, const std::string& pattern, Nanos hold) {
  state_->members[node].hand->set_trap(state_->members[node].daemon, pattern, hold);
}
int NodeCluster::out_max() const { return state_->target.membership()->out_max(); }
void NodeCluster::remove_member(int node, Nanos timeout, Callback<Effect> done) {
  state_->changes->remove(state_, node, timeout, std::move(done));
}
void NodeCluster::propose_removal(int node, int via, Callback<Effect> done) {
  state_->changes->propose_removal(state_, node, via, std::move(done));
}
void NodeCluster::lose_data(int node, Callback<Effect> done) {
  state_->changes->lose_data(state_, node, std::move(done));
}
void NodeCluster::rejoin(int node, Nanos timeout, Callback<Effect> done) {
  state_->changes->rejoin(state_, node, timeout, std::move(done));
}
void NodeCluster::upgrade(int node, Callback<Effect> done) {
  state_->members[node].upgraded = true;
  shut_down(node, std::move(done));
}

}  // namespace assay
