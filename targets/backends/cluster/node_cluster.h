// NodeCluster: a target's daemons on nodes that are local, remote or simulated.
//
// On the Loop's thread. Nothing that it installed or started outlives close(), nor its agents.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "checkers/history/action_calls.h"
#include "targets/api/cluster.h"
#include "targets/api/connection.h"
#include "targets/backends/cluster/link_control.h"
#include "targets/backends/cluster/sdk_output.h"

namespace assay {

// Whether somebody waits for the end: may come to be so while that is under way.
using Hurry = std::shared_ptr<const bool>;

// The target with other options, which only starts daemons.
struct TargetVariant {
  int version = 0;     // 0: before any upgrade
  std::string change;  // for people: "cache=1M"
  Target* target = nullptr;
};

struct NodeClusterOptions {
  // What happens on the nodes. Those without a default are set; they are called on the Loop.
  struct Hooks {
    std::function<void(int node)> started;
    // `allowed_by`: the custom fault without which the exit would be a crash, or nothing.
    std::function<void(int node, int code, int signal, bool expected, std::string_view allowed_by)> exited;
    // Instead, if it will be restarted: Daemons::restart_delay.
    std::function<void(int node, int code)> exited_as_planned = [](int, int) {};
    std::function<void(int node, std::string_view line)> logged;
    // Whether its log has had a grave finding since this was last asked.
    std::function<bool(int node)> has_panicked = [](int) { return false; };
    std::function<void(const std::string& what)> awaited = [](const std::string&) {};  // by a slow set-up
    std::function<void(int node, const std::string& text)> diagnosed;  // Target::diagnosis
    std::function<void(int node, const std::string& output)> command_failed =
        [](int, const std::string&) {};
    std::function<int(int group)> leader;                              // Cluster::leader
    std::function<int(int group)> candidate = [](int) { return -1; };  // Cluster::candidate
    std::function<int64_t(int group)> term = [](int) { return -1; };   // that leader's; -1: unknown
    std::function<bool(int node)> votes = [](int) { return true; };    // Cluster::votes
    // For watch_voters(): whether a node's own status names them, and what it has listed.
    std::function<bool(int node)> reports_voters = [](int) { return false; };
    std::function<void(int node, const std::set<int>& voters)> listed = [](int, const std::set<int>&) {};
    std::function<void(int node, const Error& why)> unlisted = [](int, const Error&) {};  // the first attempt
    std::function<void(int node, Nanos offset)> clocked = [](int, Nanos) {};  // ahead by so much
    std::function<void(int node, const ThreadStall& stall)> stalled = [](int, const ThreadStall&) {};
    std::function<void(int node, const FailedAssertion& failed)> assertion_failed = [](int, const FailedAssertion&) {};
    std::function<void(const std::string& message)> assertion_seen = [](const std::string&) {};
    std::function<void(const ActionCall& call)> acted = [](const ActionCall&) {};
    // A log or another source of findings was not found, or not read to its end.
    std::function<void(int node, const std::string& why)> source_unread = [](int, const std::string&) {};
    // With `code_coverage` and claims.code: the names of the files that a node's processes ran.
    std::function<void(const Result<std::set<std::string>>& files)> ran_code = [](const auto&) {};
    // Of each program that a node runs once the cluster has started.
    std::function<void(const std::string& name, const std::string& hash)> ran_program = {};
    // With `code_coverage`, once for each node.
    std::function<void(int node, const Result<CodeCoverage>& coverage)> covered = {};
    std::function<void(Error)> lost;  // an agent died, healed by itself; a delay did not hold, …
    std::function<void(int node, ConnectionChange)> connection = [](int, ConnectionChange) {};  // on hosts
    std::function<void(int node)> closed = [](int) {};  // it has left nothing but its folder
  } hooks;
  std::vector<NodeFault> prepared;     // before a daemon's first start: see Node::prepare_fault
  std::unique_ptr<LinkControl> links;  // none: there are no links that can be cut or slow
  std::vector<TargetVariant> upgrades;  // what Cluster::upgrade turns a node into, in order
  std::vector<TargetVariant> restarts;  // orderly restarts take turns through those of a node's version
  Nanos ready_within = seconds(10);    // a started daemon must answer by then
  Nanos aftermath = seconds(2);  // after a node's fault has ended, a daemon may still end of it
  bool code_coverage = false;
};

struct ClusterState;

class NodeCluster : public Cluster,
                    public CustomFaultControl,
                    public LogControl,
                    public MemberControl,
                    public UpgradeControl {
 public:
  // One node per entry of layout.nodes, in its order; the target must outlive the cluster.
  NodeCluster(Loop& loop, Target& target, const Layout& layout,
              std::vector<std::unique_ptr<DaemonHost>> nodes, NodeClusterOptions options);
  ~NodeCluster() override;

  // Starts the daemon on every node, stage by stage, and is done when every one answers its status.
  void set_up(Callback<void> done);
  std::string early_exit_text(int node) const;  // with its last lines
  // Before a membership fault: learns how many nodes vote. An error says why a list is of no use.
  void check_member_list(Callback<void> done);
  // Lists the voters from now on (Membership::is_observed). Done after a first attempt in each group,
  // or inside the call if none is observed.
  void watch_voters(std::function<void()> done);
  // Once the faults have ended: a node that keeps exiting on purpose for so long has crashed.
  void limit_restarts(Nanos limit);
  void resume_faults();  // undoes that
  bool has_restarting_node() const;  // of which that is still open
  // A node is out of its group, or a fault on it has not been seen to end.
  bool has_unhealed_node() const;
  // A restore is these two with set_up() between them. The first kills and empties all nodes but
  // the external ones. Effect::outcome is that of the store's commands; an error is the harness's.
  void restore_before_start(const ActionCall& backup, const Callback<Effect>& done);
  void restore_after_start(const ActionCall& backup, const Callback<Effect>& done);
  void discard_backup(const ActionCall& backup, const Callback<void>& done);

  // Heals, stops every daemon, and ends the agents. Once. In a hurry: within a few seconds, with no
  // diagnosis, and little grace.
  void close(Hurry hurry, std::function<void()> done);
  Node& node(int index) const;  // its agent, for measurements until close()

  const std::vector<NodeInfo>& nodes() const override;
  Powers powers() const override;
  const Topology& topology() const override;
  int leader(int group) const override;
  int candidate(int group) const override;
  bool runs(int node) const override;
  bool is_joining(int node) const override;
  bool votes(int node) const override;
  bool is_upgraded(int node) const override;
  void kill(int node, Callback<Effect> done) override;
  void start(int node, Callback<Effect> done) override;
  void shut_down(int node, Callback<Effect> done) override;
  void pause(int node, Callback<Effect> done) override;
  void resume(int node, Callback<Effect> done) override;
  void cut(const std::vector<Cut>& cuts, Callback<Effect> done) override;
  void heal_cuts(Callback<Effect> done) override;
  void delay(const std::vector<SlowLink>& links, Callback<Effect> done) override;
  void heal_delays(Callback<Effect> done) override;
  void begin_fault(const NodeFault& fault, int node, Callback<Effect> done) override;
  void look_at_fault(const std::string& kind, int node, Callback<Effect> done) override;
  void end_fault(const std::string& kind, int node, Callback<Effect> done) override;
  void await_election(int group, Nanos patience, Callback<int> done) override;
  void break_links(const LinkFault& fault, const std::vector<Cut>& links,
                   Callback<Effect> done) override;
  void mend_links(const std::string& kind, Callback<Effect> done) override;

  CustomFaultControl* custom_faults() override { return this; }
  MemberControl* members() override;
  UpgradeControl* upgrades() override;
  MessageControl* messages() override;
  LogControl* logs() override { return this; }
  void read_logs(Reader reader) override;
  void set_trap(int node, const std::string& pattern, Nanos hold) override;
  void begin_own(const std::string& kind, int node, Callback<Effect> done) override;
  void end_own(const std::string& kind, int node, Callback<Effect> done) override;
  int out_max(int group) const override;
  void remove_member(int node, Nanos timeout, Callback<Effect> done) override;
  void propose_removal(int node, int via, Callback<Effect> done) override;
  void lose_data(int node, Callback<Effect> done) override;
  void rejoin(int node, Nanos timeout, Callback<Effect> done) override;
  void upgrade(int node, Callback<Effect> done) override;
  void aim_at_next_version() override;

 private:
  std::shared_ptr<ClusterState> state_;
};

}  // namespace assay
