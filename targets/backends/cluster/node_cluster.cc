#include "targets/backends/cluster/node_cluster.h"

#include <utility>

#include "targets/backends/cluster/cluster_state.h"
#include "targets/backends/cluster/voter_watch.h"

namespace assay {
namespace {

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

ClusterState::ClusterState(Loop& loop, Target& target, const Layout& layout,
                           std::vector<std::unique_ptr<DaemonHost>> hands, NodeClusterOptions options)
    : loop(loop), target(target), layout(layout), options(std::move(options)) {
  for (auto& hand : hands) members.push_back({std::move(hand)});
  if (!this->options.links) this->options.links = std::make_unique<NoLinks>(loop);
  for (int group = 0; group < topology.group_count(); ++group)
    if (Membership* membership = target.membership_of(topology[group]); membership && topology[group].size > 1)
      changes.try_emplace(group, loop, this->layout, group, *membership);
}

NodeCluster::NodeCluster(Loop& loop, Target& target, const Layout& layout,
                         std::vector<std::unique_ptr<DaemonHost>> nodes, NodeClusterOptions options)
    : state_(std::make_shared<ClusterState>(loop, target, layout, std::move(nodes), std::move(options))) {
  for (const NodeInfo& node : layout.nodes) state_->listen(node.index);
}

NodeCluster::~NodeCluster() { state_->closing = true; }

void NodeCluster::set_up(Callback<void> done) {
  state_->set_up(0, [state = state_, done = std::move(done)](const Result<void>& started) {
    if (!started) return done(started);
    const auto hashed = after_all(state->members.size(), done);
    for (const NodeInfo& node : state->layout.nodes) state->hash_programs(node.index, hashed);
  });
}

std::string NodeCluster::early_exit_text(int node) const { return state_->early_exit_text(node); }

void NodeCluster::check_member_list(Callback<void> done) {
  const auto checked = after_all(state_->changes.size(), std::move(done));
  for (auto& [group, changes] : state_->changes) changes.check_list(state_, checked);
}

void NodeCluster::watch_voters(std::function<void()> done) {
  const auto asked = after_all(state_->changes.size() + 1, [done = std::move(done)](const auto&) { done(); });
  for (const auto& [group, changes] : state_->changes)
    changes.membership().is_observed() ? watch_voters_of(state_, group, [asked] { asked({}); }) : asked({});
  asked({});
}

void NodeCluster::limit_restarts(Nanos limit) {
  state_->faults_ended = std::min(state_->faults_ended, state_->loop.now());
  state_->restart_limit = limit;
}

bool NodeCluster::has_restarting_node() const { return state_->has_restarting_node(); }

bool NodeCluster::has_unhealed_node() const {
  return std::ranges::any_of(nodes(), [this](const NodeInfo& node) {
    const ClusterState::Member& member = state_->members[node.index];
    return state_->is_out(node.index) || !member.faults.empty() || !member.own_faults.empty();
  });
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
MemberControl* NodeCluster::members() { return state_->changes.empty() ? nullptr : this; }
UpgradeControl* NodeCluster::upgrades() { return state_->options.upgrades.empty() ? nullptr : this; }
MessageControl* NodeCluster::messages() { return state_->options.links->messages(); }
bool NodeCluster::runs(int node) const {
  return state_->members[node].running && !state_->members[node].stands_still() &&
         !state_->is_out(node);
}
bool NodeCluster::is_joining(int node) const {
  return state_->is_out(node) && state_->members[node].running && state_->changes_of(node).is_being_added(node);
}

bool NodeCluster::votes(int node) const {
  for (const auto& [group, changes] : state_->changes)
    if (const auto votes = changes.vote_of_newcomer(node)) return *votes;
  return state_->options.hooks.votes(node);
}
bool NodeCluster::is_upgraded(int node) const { return state_->members[node].version == state_->next_version; }
void NodeCluster::kill(int node, Callback<Effect> done) { state_->kill(node, std::move(done)); }
void NodeCluster::start(int node, Callback<Effect> done) { state_->start(node, std::move(done)); }
void NodeCluster::shut_down(int node, Callback<Effect> done) {
  std::vector<TargetVariant> variants = state_->options.restarts;
  std::erase_if(variants, [&](const TargetVariant& one) { return one.version != state_->members[node].version; });
  constexpr auto kAfterKill = ClusterState::AfterKill::kDoesNotCount;
  if (variants.empty()) return state_->shut_down(node, kAfterKill, done);
  state_->shut_down_for(variants[state_->changed_restarts++ % variants.size()], "restarting with",
                        node, kAfterKill, done);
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
  state_->look_at_fault(kind, node, std::move(done));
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
int NodeCluster::out_max(int group) const { return state_->changes.at(group).membership().out_max(); }
void NodeCluster::remove_member(int node, Nanos timeout, Callback<Effect> done) {
  state_->changes_of(node).remove(state_, node, timeout, std::move(done));
}
void NodeCluster::propose_removal(int node, int via, Callback<Effect> done) {
  state_->changes_of(node).propose_removal(state_, node, via, std::move(done));
}
void NodeCluster::lose_data(int node, Callback<Effect> done) {
  state_->changes_of(node).lose_data(state_, node, std::move(done));
}
void NodeCluster::rejoin(int node, Nanos timeout, Callback<Effect> done) {
  state_->changes_of(node).rejoin(state_, node, timeout, std::move(done));
}
void NodeCluster::upgrade(int node, Callback<Effect> done) {
  const char* verb = is_upgraded(node) ? "restarting with" : "upgrading to";
  state_->shut_down_for(state_->options.upgrades[state_->next_version - 1], verb, node,
                        ClusterState::AfterKill::kCounts, done);
}

void NodeCluster::aim_at_next_version() {
  if (state_->next_version < std::ssize(state_->options.upgrades)) ++state_->next_version;
}

void NodeCluster::resume_faults() {
  state_->faults_ended = kNever;
  state_->watch_data();
}

void NodeCluster::restore_before_start(const ActionCall& backup, const Callback<Effect>& done) { state_->restore_before_start(backup, done); }

void NodeCluster::restore_after_start(const ActionCall& backup, const Callback<Effect>& done) { state_->restore_after_start(backup, done); }

void NodeCluster::discard_backup(const ActionCall& backup, const Callback<void>& done) { state_->discard_backup(backup.backup, done); }

}  // namespace assay
