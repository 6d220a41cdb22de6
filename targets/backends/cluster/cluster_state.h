// The state of a NodeCluster, shared with callbacks that may outlive it. Private to this folder.
#pragma once

#include <algorithm>
#include <csignal>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "targets/api/last_lines.h"
#include "targets/backends/cluster/member_changes.h"
#include "targets/backends/cluster/node_cluster.h"

namespace assay {

// To be called `count` times; passes on the first error after the last call.
inline Callback<void> after_all(size_t count, Callback<void> done) {
  return [left = std::make_shared<size_t>(count), first = std::make_shared<Result<void>>(),
          done = std::move(done)](const Result<void>& one) {
    if (first->ok()) *first = one;
    if (--*left == 0) done(*first);
  };
}

struct ClusterState : MemberHosts, std::enable_shared_from_this<ClusterState> {
  ClusterState(Loop& loop, Target& target, const Layout& layout,
               std::vector<std::unique_ptr<DaemonHost>> hands, NodeClusterOptions options);

  static constexpr Nanos kPoll =
      milliseconds(50);  // between two questions whether a daemon answers

  enum class Restart : uint8_t { kNone, kDue, kUnderWay };  // after a planned exit
  // Whether a fault has taken effect if its shutdown began too early or ended in SIGKILL.
  enum class AfterKill : uint8_t { kCounts, kDoesNotCount };
  enum class Origin : uint8_t {
    kNew,
    kEmptied,
    kRestoredFiles
  };  // of the data that set_up() finds

  // A one-time custom fault that may end the daemon.
  struct PastOwnFault {
    std::string kind;
    Nanos until;
    bool survived = false;  // it has answered since, so that only a shutdown can be under way

    bool explains(const ProcessEnd& end, Nanos now) const {
      const int signal = end.signal != 0 ? end.signal : end.code - 128;  // as shells and Java exit
      const bool was_stopped =
          signal == SIGTERM || signal == SIGKILL || (end.signal == 0 && end.code == 0);
      return now < until && (was_stopped || !survived);
    }
  };

  // What a node's data folder showed last, while one process ran undisturbed.
  struct DataLook {
    int starts = -1;  // that process, as in Member
    Nanos settled;    // from then on, it is done with starting
    std::optional<int64_t> change;
  };

  struct Member {
    std::unique_ptr<DaemonHost> hand;
    std::string daemon;  // its name on the node
    LastLines last_logged;
    ProcessEnd last_end;
    std::string lacks_command;  // why after_start has not succeeded since its start; empty: it has
    bool running = false;
    bool paused = false;
    bool prepared = false;
    bool wiped = false;  // it has lost the data of its first start
    int version = 0;     // as in TargetVariant
    Target* variant = nullptr;
    std::map<std::string, std::string> env;   // of its daemon, for faults that were prepared
    std::set<std::string> own_faults;         // that were begun, and not yet seen to have ended
    std::set<std::string> allow_exit;         // those of them under which its daemon may end
    std::map<std::string, NodeFault> faults;  // of the node; likewise
    std::vector<std::pair<NodeFault, Nanos>> past;  // since its start; when each ended
    bool fell = false;                              // ended by itself under one of them
    bool asked = false;                             // the last end
    bool crashed = false;                           // and was not started since
    int panics_while_out = 0;                       // of its last processes, in a row
    bool shutting_down = false;                     // this process has been asked to end in order
    bool starting = false;
    bool start_is_doomed = false;  // its process has ended, so a later start must not join it
    bool records_coverage = false;
    bool clock_watched = false;
    PastOwnFault past_own;
    DataLook data;
    int starts = 0;
    Restart restart = Restart::kNone;
    Nanos restart_delay;
    Nanos restarting_since = kNever;       // its first planned exit since it last stayed up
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
  std::map<int, MemberChanges> changes;  // of the groups whose members can change
  LogControl::Reader log_reader;
  std::map<std::string, bool> has_succeeded;  // by action that has been called
  int next_version = 1;
  size_t changed_restarts = 0;
  int backups = 0;
  Origin origin = Origin::kNew;
  enum class DataUse : uint8_t { kUnwatched, kUnwritten, kWritten };  // by the load, on any node
  DataUse data_use = DataUse::kUnwatched;
  bool closing = false;
  bool set_up_failed = false;  // so no node is awaited any longer

  // What the latest note on a slow start said.
  struct {
    Nanos waited;
    std::optional<std::string> reason;
  } told_silence;

  Nanos faults_ended = kNever, restart_limit;  // NodeCluster::limit_restarts

  const std::string& name(int node) const { return layout.nodes[node].name; }
  Target& version_of(int node) const {
    return members[node].variant != nullptr ? *members[node].variant : target;
  }
  MemberChanges& changes_of(int node) { return changes.at(topology.group_of(node)); }
  bool is_out(int node) const {
    return std::ranges::any_of(changes,
                               [node](const auto& group) { return group.second.is_out(node); });
  }

  bool is_closing() const override { return closing; }
  bool has_process(int node) const override { return members[node].running; }
  bool has_crashed(int node) const override { return members[node].crashed; }
  int leader(int group) const override { return options.hooks.leader(group); }
  Contact contact(int node) override {
    return {loop, layout, layout.nodes[node], members[node].hand->agent()};
  }
  Node& agent(int node) {
    Node* agent = members[node].hand->agent();
    ASSAY_CHECK(agent, "a command for the simulated node %s", name(node).c_str());
    return *agent;
  }

  // --- shutdown.cc
  void shut_down(int node, AfterKill after_kill, const Callback<Effect>& done);
  void shut_down_for(const TargetVariant& next, const char* verb, int node, AfterKill after_kill,
                     const Callback<Effect>& done);

  // --- backups.cc
  FaultCommands backup_commands(const std::string& kind, int node, int number) const;
  void make_backup_folder(int node, int number, const Callback<void>& done);
  void discard_backup(int number, const Callback<void>& done);
  void copy_backup(int from, int to, int number, const Callback<void>& done);
  void send_archive(int from, int to, int number, int64_t offset, const Callback<void>& done);
  std::vector<int> restoring_nodes(const std::string& kind) const;
  void restore_before_start(const ActionCall& backup, const Callback<Effect>& done);
  void restore_after_start(const ActionCall& backup, const Callback<Effect>& done);
  void run_restore(const ActionCall& backup, CommandSpec RestoreCommands::*step,
                   std::vector<int> nodes, const Callback<Effect>& done);

  // --- daemon_control.cc
  void start(int node, const Callback<Effect>& done);
  void launch_once(int node, const Callback<Effect>& done);
  void launch(int node, const Callback<Effect>& done);
  void spawn(int node, const Callback<void>& done);
  // Asks for its status until it answers, it dies, or the time is up.
  void await_answer(int node, Nanos limit, const Callback<Effect>& done);
  void run_after_start(int node, int starts);
  std::string silence_text(int node, const Error& status) const;
  void tell_of_silence(int node, Nanos waited, const Error& status);
  std::string early_exit_text(int node) const;
  void kill(int node, const Callback<Effect>& done);
  void confirm_down(int node, const std::string& how, const Callback<Effect>& done);
  void pause(int node, const Callback<Effect>& done);
  void resume(int node, const Callback<Effect>& done);
  void stop(int node, const Callback<Effect>& done) override { kill(node, done); }
  void wipe(int node, const Callback<void>& done) override;
  // Deletes the data of a node that does not run, and prepares it again.
  void erase(int node, const Layout& cluster, const Callback<void>& done);
  void start_joining(int node, const Callback<Effect>& done) override;
  // One after the other, up to the first that fails.
  void run(
      int node, std::vector<CommandSpec> commands, const Callback<void>& done,
      const char* advice_after_timeout = "",
      const std::function<void(const std::string&)>& printed = [](const std::string&) {});

  // --- node_events.cc
  void listen(int node);
  void note_exit(int node, ProcessEnd end, bool asked);
  // The lines reach the hook as they are written, from the first one on.
  void watch_assertions(int node, DaemonSpec& spec);  // before each start
  void tail(int node, const std::string& path);
  // Polled: the observer samples about as often.
  void await_election(int group, Nanos patience, const Callback<int>& done);

  // --- supervisor.cc
  // False if the exit was not on purpose, or the node has had its time to stay up.
  bool plan_restart(int node, ProcessEnd end);
  void restart(int node);
  // The effect of a kill on a node without a process.
  Effect keep_down(int node);
  // Until that process has ended, or has answered and stayed up.
  void watch_restarted(int node, int starts);
  // Whether it has not stayed up for so long without a fault.
  bool restarts_for(int node, Nanos span) const;
  bool has_restarting_node() const;

  // --- cluster_set_up.cc
  // The groups of this stage, and then those of the later ones.
  void set_up(int stage, const Callback<void>& done);
  // Repeated until it succeeds, because a daemon that runs may not be listening yet.
  void bootstrap(int node, int stage, const CommandSpec& command, Nanos limit,
                 const Callback<void>& done);
  void keep_bootstrap_output(const std::string& printed);
  // Once, before the first start.
  void prepare(int node, const Callback<Effect>& done);
  // One after the other, from this one on.
  void prepare_faults(int node, size_t first, const Callback<void>& done);
  void prepare_coverage(int node, const Callback<void>& done);
  void prepare_store(int node, const Callback<Effect>& done);
  void hash_programs(int node, const Callback<void>& done);

  // --- data_watch.cc
  static bool loses_power(const NodeFault& fault);
  // Call it as the load begins. It ends with the first change.
  void watch_data();
  void poll_data();
  void look_at_data(const std::function<void()>& done);
  void note_data(int node, int starts, int64_t change);

  // --- faults_on_nodes.cc
  void begin_fault(const NodeFault& fault, int node, const Callback<Effect>& done);
  void strike(const NodeFault& fault, int node, const Callback<Effect>& done);
  void look_at_fault(const std::string& kind, int node, Callback<Effect> done);
  // How far off the daemon's clock is, from the first fault of clocks on.
  void watch_clock(int node);
  void look_at_clock(int node);
  void end_fault(const std::string& kind, int node, const Callback<Effect>& done);
  // A store may refuse all work after a disk error without exiting, and clients cannot tell that
  // from an outage. It first has time to go on, which is when it may write after a torn record.
  void restart_survivor(int node, const Effect& effect, const Callback<Effect>& done);
  void begin_own(const std::string& kind, int node, const Callback<Effect>& done);
  void end_own(const std::string& kind, int node, const Callback<Effect>& done);
  // `verify` may succeed while the daemon is still on its way out.
  void allow_late_exit(const std::string& kind, int node);
  // A daemon that fell under faults is started again once they have all ended.
  void pick_up(int node, Effect effect, const Callback<Effect>& done);

  // --- cluster_tear_down.cc
  // Ends its own faults, asks how it is, lets its daemon end in an orderly way, and ends the agent.
  void see_off(int node, const Hurry& hurry, const std::function<void()>& done);
  void collect_coverage(int node, const std::function<void()>& done);
  Error left_behind(int node, const Error& why) const;
  void diagnose(int node, const std::function<void()>& done);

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

}  // namespace assay
