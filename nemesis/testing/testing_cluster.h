// For tests: a Cluster without processes.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>

#include "targets/api/cluster.h"

namespace assay {

// Remembers which nodes are down, paused, cut. Answers at once (the nemesis does not care when),
// but for a start, which is due when whoever asked for it has been left.
class FakeCluster : public Cluster,
                    CustomFaultControl,
                    MemberControl,
                    UpgradeControl,
                    MessageControl {
 public:
  explicit FakeCluster(int n, std::vector<NodeGroup> groups = {}) {
    due().clear();
    for (int i = 0; i < n; ++i) nodes_.push_back({.index = i, .name = "n" + std::to_string(i + 1)});
    topology_ = Layout{.nodes = nodes_, .groups = std::move(groups)}.topology();
  }
  const Topology& topology() const override { return topology_; }
  const std::vector<NodeInfo>& nodes() const override { return nodes_; }
  Powers powers() const override {
    Powers all{true, true, true, true, true, {std::begin(kPacketFaults), std::end(kPacketFaults)},
               true};
    all.links.insert(std::begin(kProxyFaults), std::end(kProxyFaults));
    all.messages = true;
    return all;
  }
  int leader(int group) const override { return topology_[group].contains(leader_) ? leader_ : -1; }
  bool runs(int node) const override { return !down.contains(node) && !paused.contains(node); }
  void kill(int node, Callback<Effect> done) override {
    down.insert(node);
    answer(done);
  }
  void shut_down(int node, Callback<Effect> done) override { kill(node, done); }
  void start(int node, Callback<Effect> done) override {
    due().push_back([this, node, done] {
      down.erase(node);
      answer(done);
    });
  }
  static std::deque<std::function<void()>>& due() {
    static std::deque<std::function<void()>> starts;
    return starts;
  }
  void pause(int node, Callback<Effect> done) override {
    paused.insert(node);
    answer(done);
  }
  void resume(int node, Callback<Effect> done) override {
    paused.erase(node);
    answer(done);
  }
  void cut(const std::vector<Cut>& c, Callback<Effect> done) override {
    cuts = c;
    answer(done);
  }
  void heal_cuts(Callback<Effect> done) override {
    cuts.clear();
    if (backoffs.empty()) return answer(done);
    done(Effect{true, true, "", backoffs});
  }
  std::vector<Backoff> backoffs;  // after each heal

  void delay(const std::vector<SlowLink>& links, Callback<Effect> done) override {
    slow = links;
    answer(done);
  }
  void heal_delays(Callback<Effect> done) override {
    slow.clear();
    answer(done);
  }
  void begin_fault(const NodeFault& fault, int node, Callback<Effect> done) override {
    faults[{fault.kind, node}] = fault.settings;
    answer(done);
  }
  void end_fault(const std::string& kind, int node, Callback<Effect> done) override {
    faults.erase({kind, node});
    answer(done);
  }
  void look_at_fault(const std::string&, int, Callback<Effect> done) override { answer(done); }
  void await_election(int, Nanos, Callback<int> done) override { done(elected); }
  void break_links(const LinkFault& fault, const std::vector<Cut>& links,
                   Callback<Effect> done) override {
    broken_links[fault.kind] = {fault, links};
    answer(done);
  }
  void mend_links(const std::string& kind, Callback<Effect> done) override {
    broken_links.erase(kind);
    answer(done);
  }
  void begin_own(const std::string& kind, int node, Callback<Effect> done) override {
    own.emplace(kind, node);
    answer(done);
  }
  void end_own(const std::string& kind, int node, Callback<Effect> done) override {
    own.erase({kind, node});
    answer(done);
  }
  int out_max(int) const override { return members_out_max; }
  int members_out_max = 64;
  void remove_member(int node, Nanos, Callback<Effect> done) override {
    kill(node, std::move(done));
  }
  void propose_removal(int node, int, Callback<Effect> done) override {
    kill(node, std::move(done));
  }
  void lose_data(int node, Callback<Effect> done) override { kill(node, std::move(done)); }
  void rejoin(int node, Nanos, Callback<Effect> done) override { start(node, std::move(done)); }
  void aim_at_next_version() override {}
  void upgrade(int node, Callback<Effect> done) override {
    upgraded.insert(node);
    kill(node, std::move(done));
  }
  bool is_upgraded(int node) const override { return upgraded.contains(node); }
  bool votes(int node) const override { return !non_voters.contains(node); }

  void add_rule(const MessageRule& rule, const std::vector<Cut>& links, bool,
                Callback<Effect> done) override {
    broken_links[kMessagesFault] = {{kMessagesFault, {{"percent", rule.percent}}}, links};
    answer(done);
  }
  void clear_rules(Callback<Effect> done) override { mend_links(kMessagesFault, std::move(done)); }
  CustomFaultControl* custom_faults() override { return this; }
  MemberControl* members() override { return this; }
  UpgradeControl* upgrades() override { return this; }
  MessageControl* messages() override { return this; }

  int leader_ = -1;
  std::set<int> down, paused, upgraded, non_voters;
  std::set<std::pair<std::string, int>> own;
  std::map<std::pair<std::string, int>, std::map<std::string, std::string>> faults;
  int elected = -1;
  std::vector<Cut> cuts;
  std::vector<SlowLink> slow;
  std::map<std::string, std::pair<LinkFault, std::vector<Cut>>> broken_links;
  std::optional<Error> broken;  // every power fails
  bool powerless = false;       // nothing is installed, nothing bites

 private:
  void answer(const Callback<Effect>& done) {
    if (broken) return done(*broken);
    done(Effect{!powerless, !powerless, "seen"});
  }
  std::vector<NodeInfo> nodes_;
  Topology topology_;
};

}  // namespace assay
